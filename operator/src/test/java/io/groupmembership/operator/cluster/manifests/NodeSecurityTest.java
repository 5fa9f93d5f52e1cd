package io.groupmembership.operator.cluster.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.groupmembership.crds.AllowedNamespaces;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.Security;
import io.groupmembership.operator.ClusterSpecBuilder;
import io.groupmembership.operator.settings.DefaultImage;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class NodeSecurityTest {
    private static final LabelSelector SELECTOR = new LabelSelectorBuilder()
            .addToMatchLabels("team", "a")
            .addToMatchExpressions(
                    new LabelSelectorRequirement("tier", "In", List.of("x", "y")),
                    new LabelSelectorRequirement("old", "DoesNotExist", List.of()))
            .build();

    private static PodSpec pod(ClusterSpecBuilder spec) {
        GroupMembershipCluster cluster = GroupMembershipCluster.of("shop", "main", spec.build());
        return new NodeManifests(cluster, new DefaultImage("image"), false)
                .statefulSet(3)
                .getSpec()
                .getTemplate()
                .getSpec();
    }

    private static Map<String, String> settings(PodSpec pod) {
        return pod.getContainers().getFirst().getEnv().stream()
                .filter(variable -> variable.getValue() != null)
                .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));
    }

    @Test
    void byDefaultANodeUsesTlsAndKubernetesAuthentication() {
        PodSpec pod = pod(new ClusterSpecBuilder());

        assertThat(settings(pod))
                .containsEntry("GM_TLS_DIR", "/tls")
                .containsEntry("GM_ACCESS", "kubernetes")
                .containsEntry("GM_ALLOWED_NAMESPACES", "kubernetes.io/metadata.name=shop")
                .doesNotContainKey("GM_INSECURE");
        assertThat(pod.getVolumes())
                .filteredOn(volume -> volume.getName().equals("tls"))
                .singleElement()
                .satisfies(
                        volume -> assertThat(volume.getSecret().getSecretName()).isEqualTo("main-node-tls"));
        assertThat(pod.getServiceAccountName()).isEqualTo("main-node");
        assertThat(pod.getContainers().getFirst().getVolumeMounts())
                .extracting(VolumeMount::getName)
                .containsAll(pod.getVolumes().stream().map(Volume::getName).toList());
    }

    @Test
    void plainTextIsSetExplicitlyAndOpenNodesUseKubernetesOnlyForPods() {
        PodSpec pod = pod(new ClusterSpecBuilder()
                .security(new Security(Security.Transport.PLAIN, Security.Access.OPEN, null, null)));

        assertThat(settings(pod))
                .containsEntry("GM_INSECURE", "true")
                .containsEntry("GM_ACCESS", "open")
                .doesNotContainKeys("GM_TLS_DIR", "GM_ALLOWED_NAMESPACES");
        assertThat(pod.getVolumes())
                .extracting(Volume::getName)
                .contains("kubernetes")
                .doesNotContain("tls");
    }

    @Test
    void theAccessOfAPodIsReadFromTheValueAndIsOpenWithoutOne() {
        PodSpec open = pod(new ClusterSpecBuilder().security(new Security(null, Security.Access.OPEN, null, null)));
        assertThat(settings(open)).containsEntry("GM_ACCESS", "open").containsKey("GM_TLS_DIR");
        assertThat(NodeSecurity.usesKubernetesAuth(open)).isFalse();
        assertThat(NodeSecurity.usesKubernetesAuth(pod(new ClusterSpecBuilder())))
                .isTrue();

        // as the operator of 0.6.0 has left it
        open.getContainers().getFirst().getEnv().removeIf(one -> one.getName().equals("GM_ACCESS"));
        assertThat(NodeSecurity.usesKubernetesAuth(open)).isFalse();
    }

    @Test
    void withoutAHealthPortTheProbesUseTheTransportOfTheClients() {
        Security plain = new Security(Security.Transport.PLAIN, Security.Access.OPEN, null, null);

        assertThat(schemeWithoutHealthPort(new ClusterSpecBuilder())).isEqualTo("HTTPS");
        assertThat(schemeWithoutHealthPort(new ClusterSpecBuilder().security(plain)))
                .isEqualTo("HTTP");
    }

    private String schemeWithoutHealthPort(ClusterSpecBuilder spec) {
        PodSpec pod = pod(spec.env(List.of(new EnvVar("GM_HEALTH_PORT", "", null))));
        return pod.getContainers().getFirst().getReadinessProbe().getHttpGet().getScheme();
    }

    @Test
    void aSecretOfSomebodyElseIsMountedInsteadOfOurs() {
        PodSpec pod = pod(new ClusterSpecBuilder().security(new Security(null, null, "nodes", "operator")));

        assertThat(pod.getVolumes())
                .filteredOn(volume -> volume.getName().equals("tls"))
                .singleElement()
                .satisfies(
                        volume -> assertThat(volume.getSecret().getSecretName()).isEqualTo("nodes"));
    }

    @Test
    void allowedNamespacesArePassedAsALabelSelector() {
        assertThat(settings(pod(new ClusterSpecBuilder()
                        .allowedNamespaces(new AllowedNamespaces(AllowedNamespaces.From.ALL, null)))))
                .containsEntry("GM_ALLOWED_NAMESPACES", "");
        assertThat(settings(pod(new ClusterSpecBuilder()
                        .allowedNamespaces(new AllowedNamespaces(AllowedNamespaces.From.SELECTOR, SELECTOR)))))
                .containsEntry("GM_ALLOWED_NAMESPACES", "team=a,tier in (x,y),!old");
    }
}
