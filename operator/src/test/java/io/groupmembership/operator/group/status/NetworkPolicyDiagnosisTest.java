package io.groupmembership.operator.group.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.groupmembership.operator.group.cache.NetworkPolicyInfo;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.JoinMethod;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkPolicyDiagnosisTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();
    private static final NetworkPolicyDiagnosis DIAGNOSIS =
            new NetworkPolicyDiagnosis(new ClusterKey("gm", "demo"), Map.of("kubernetes.io/metadata.name", "gm"));
    private static final PodInfo POD = new PodInfo(
            "shop",
            "web-1",
            new UUID(0, 1),
            "1",
            "web",
            Map.of("app", "web", MemberPod.GROUP_LABEL, "web"),
            Optional.empty(),
            new JoinMethod.Sidecar("web", true, true),
            new PodInfo.Location(List.of(), "", "", "", ""),
            new PodInfo.Status("Running", true, false, false, Optional.empty(), Instant.EPOCH, Optional.empty()),
            new PodInfo.Containers(List.of(), List.of(), Optional.empty()),
            false,
            PodInfo.LeadInfo.NONE);

    private static NetworkPolicyInfo policy(String manifest) {
        return NetworkPolicyInfo.of(YAML.unmarshal(manifest, NetworkPolicy.class));
    }

    @ParameterizedTest
    @CsvSource({"true, podSelector: {}", "false, namespaceSelector: {matchLabels: {team: shop}}"})
    void aPolicyOfTheNodesIsNamed(boolean blocks, String peer) {
        NetworkPolicyInfo policy = policy(
                "metadata: {namespace: gm, name: own, resourceVersion: '1'}\nspec: {policyTypes: [Ingress], ingress: [{from: [{"
                        + peer + "}]}]}");

        assertThat(DIAGNOSIS
                        .atNodes(POD, Map.of("team", "shop"), List.of(policy))
                        .isPresent())
                .isEqualTo(blocks);
    }

    @Test
    void oneRemedyOpensBothDirections() {
        List<NetworkPolicyInfo> policies = new ArrayList<>(
                List.of(policy("metadata: {namespace: shop, name: deny}\nspec: {policyTypes: [Ingress, Egress]}")));
        String message = DIAGNOSIS.of(POD, false, true, policies).orElseThrow().message();

        Pattern.compile("echo '([^']*)'")
                .matcher(message)
                .results()
                .forEach(found -> policies.add(policy(found.group(1))));

        assertThat(DIAGNOSIS.of(POD, true, true, policies)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        true  | Ingress | ingress: []
        false | Ingress | ingress: [{}]
        false | Ingress | podSelector: {matchLabels: {app: other}}
        true  | Ingress | ingress: [{ports: [{port: 8080}]}]
        false | Ingress | ingress: [{ports: [{port: 7000, endPort: 7200}]}]
        false | Ingress | ingress: [{ports: [{port: gm-heartbeat, protocol: UDP}]}]
        true  | Ingress | ingress: [{ports: [{port: gm-heartbeat}]}]
        true  | Ingress | ingress: [{from: [{podSelector: {}}]}]
        false | Ingress | ingress: [{from: [{namespaceSelector: {}}]}]
        true  | Ingress | ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: proxy}}}]}]
        true  | Ingress | ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8}}]}]
        true  | Egress  | egress: [{ports: [{port: 53, protocol: UDP}]}]
        true  | Egress  | egress: [{ports: [{protocol: TCP}]}]
        false | Egress  | egress: [{ports: [{protocol: TCP}, {port: 5353, protocol: UDP}]}]
        true  | Egress  | egress: [{to: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}}]}]
        """)
    void aPolicyThatBlocksIsNamedAndItsRemedyWorks(boolean blocks, String type, String spec) {
        NetworkPolicyInfo policy =
                policy("metadata: {namespace: shop, name: strict, resourceVersion: '1'}\nspec: {policyTypes: [" + type
                        + "], " + spec + "}");

        Optional<String> message =
                DIAGNOSIS.of(POD, true, true, List.of(policy)).map(finding -> finding.message());

        assertThat(message.isPresent()).isEqualTo(blocks);
        assertThat(DIAGNOSIS.of(POD, false, false, List.of(policy)))
                .as("a pod that works")
                .isEmpty();
        message.ifPresent(text -> {
            assertThat(text).startsWith("NetworkPolicy strict ");
            NetworkPolicyInfo remedy = policy(text.substring(text.indexOf('{'), text.lastIndexOf('}') + 1));
            assertThat(remedy.spec().getPolicyTypes()).containsExactly(type);
            assertThat(DIAGNOSIS.of(POD, true, true, List.of(policy, remedy))).isEmpty();
        });
    }
}
