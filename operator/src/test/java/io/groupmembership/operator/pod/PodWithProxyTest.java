package io.groupmembership.operator.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.groupmembership.operator.group.follow.MemberRun;
import io.groupmembership.operator.group.follow.MirroredMember;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A pod with a mesh's proxy as its first container, and without an annotation that names the application. */
final class PodWithProxyTest {
    private static final String POD = """
            metadata:
              namespace: shop
              name: orders-0
              uid: 6a0f7f0e-3c1d-4f0a-8a30-0d6f8f1b2c3d
              labels: {groupmembership.io/group: orders}
            spec:
              containers:
                - {name: linkerd-proxy, ports: [{containerPort: 4143}]}
                - {name: app, ports: [{containerPort: 8080}]}
            status:
              containerStatuses:
                - {name: linkerd-proxy, containerID: "c://p1", state: {running: {}}}
                - {name: app, containerID: "c://a2", state: {STATE: {}}}
            """;

    private static PodInfo pod(String state) {
        return PodInfoReader.read(Serialization.unmarshal(POD.replace("STATE", state), Pod.class), _ -> "");
    }

    private static boolean isCurrent(String run, String state) {
        var lead = new MirroredMember.LeadStatus(true, true, 0, false);
        var member = new MirroredMember("orders-0", 1, Optional.empty(), MirroredMember.fingerprint(run), "", lead);
        return MemberRun.isCurrent(member, pod(state));
    }

    @Test
    void withoutASidecarItJoinsWithThePortAndTheRunOfItsApplication() {
        assertThat(pod("running").joinMethod()).isEqualTo(new JoinMethod.Operator(8080, Map.of(), Optional.empty()));
        assertThat(pod("running").run()).contains("app=a2");
    }

    @Test
    void anEarlierRunOfTheApplicationIsNotCurrent() {
        assertThat(isCurrent("app=a2", "running")).isTrue();
        assertThat(isCurrent("app=a1", "running")).isFalse();
    }

    @Test
    void aMemberThatAnOlderNodeBoundToTheProxyIsCurrentWhileTheApplicationRuns() {
        assertThat(isCurrent("linkerd-proxy=p1", "running")).isTrue();
        assertThat(isCurrent("linkerd-proxy=p1", "waiting")).isFalse();
    }
}
