package io.groupmembership.operator.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JoinMethodTest {
    private static final String POD = """
            metadata: {namespace: shop, labels: {groupmembership.io/group: web}, annotations: {}}
            spec: {hostNetwork: false, containers: [{name: app, ports: [{containerPort: 53, protocol: UDP}, {containerPort: 80}]}]}
            """;

    private static JoinMethod of(String yaml) {
        return JoinMethod.of(Serialization.unmarshal(yaml, Pod.class));
    }

    @Test
    void aPodWithoutASidecarIsCheckedAtItsFirstTcpPortOrTheOneThatItNames() {
        assertThat(of(POD)).isEqualTo(new JoinMethod.Operator(80, Map.of(), Optional.empty()));
        assertThat(of(POD.replace("{}", "{groupmembership.io/port: '81', groupmembership.io/metadata: 'a=b=c, d='}")))
                .isEqualTo(new JoinMethod.Operator(81, Map.of("a", "b=c", "d", ""), Optional.empty()));
    }

    @Test
    void aPriorityIsAnEntryOfTheMetadata() {
        assertThat(of(POD.replace("{}", "{groupmembership.io/priority: ' -3', groupmembership.io/metadata: 'a=b'}")))
                .isEqualTo(new JoinMethod.Operator(
                        80, Map.of("a", "b", "groupmembership.io/priority", "-3"), Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                  | {groupmembership.io/priority: high} | must be a whole number
            hostNetwork: false  | hostNetwork: true            | the host's network
            containerPort: 80   | containerPort: 80, protocol: UDP | no TCP port
            namespace: shop     | namespace: kube-system       | switched off
            group: web          | group: Web                   | label groupmembership.io/group must be
            {}                  | {groupmembership.io/port: x} | must be a port
            """)
    void aPodThatStaysOutIsToldWhy(String usual, String instead, String why) {
        assertThat(of(POD.replace(usual, instead)))
                .isInstanceOfSatisfying(
                        JoinMethod.None.class, none -> assertThat(none.reason()).contains(why));
    }
}
