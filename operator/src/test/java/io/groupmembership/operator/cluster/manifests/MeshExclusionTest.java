package io.groupmembership.operator.cluster.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.Security;
import io.groupmembership.operator.ClusterSpecBuilder;
import io.groupmembership.operator.settings.DefaultImage;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MeshExclusionTest {
    private static final String ISTIO = "sidecar.istio.io/inject";
    private static final String AMBIENT = "istio.io/dataplane-mode";
    private static final String LINKERD = "linkerd.io/inject";

    private static NodeManifests manifests(ClusterSpecBuilder spec) {
        GroupMembershipCluster cluster = GroupMembershipCluster.of("shop", "main", spec.build());
        return new NodeManifests(cluster, new DefaultImage("node:1"), false);
    }

    private static ObjectMeta pod(ClusterSpecBuilder spec) {
        return manifests(spec).statefulSet(3).getSpec().getTemplate().getMetadata();
    }

    private static List<String> declaredProtocols(ClusterSpecBuilder spec) {
        return Stream.of(manifests(spec).clientService(), manifests(spec).nodesService())
                .flatMap(service -> service.getSpec().getPorts().stream())
                .filter(port -> port.getAppProtocol() != null)
                .map(port -> port.getName() + "=" + port.getAppProtocol())
                .toList();
    }

    @Test
    void nodesWithTlsStayOutOfMeshesAndBothServicesDeclareTls() {
        ClusterSpecBuilder spec = new ClusterSpecBuilder();

        assertThat(pod(spec).getLabels()).containsEntry(ISTIO, "false").containsEntry(AMBIENT, "none");
        assertThat(pod(spec).getAnnotations()).containsEntry(LINKERD, "disabled");
        assertThat(declaredProtocols(spec)).containsExactly("http=tls", "http=tls");
    }

    @Test
    void nodesWithoutTlsStayInTheMesh() {
        ClusterSpecBuilder spec = new ClusterSpecBuilder()
                .security(new Security(Security.Transport.PLAIN, Security.Access.OPEN, null, null));

        assertThat(pod(spec).getLabels()).doesNotContainKeys(ISTIO, AMBIENT);
        assertThat(pod(spec).getAnnotations()).doesNotContainKey(LINKERD);
        assertThat(declaredProtocols(spec)).isEmpty();
    }

    @Test
    void theSpecOverridesTheExclusion() {
        Map<String, String> labels = Map.of(ISTIO, "true", AMBIENT, "ambient");
        ObjectMeta pod = pod(new ClusterSpecBuilder().podLabels(labels).podAnnotations(Map.of(LINKERD, "enabled")));

        assertThat(pod.getLabels()).containsAllEntriesOf(labels);
        assertThat(pod.getAnnotations()).containsEntry(LINKERD, "enabled");
    }

    @Test
    void noLabelOverridesIstiosOlderAnnotation() {
        ObjectMeta pod = pod(new ClusterSpecBuilder().podAnnotations(Map.of(ISTIO, "true")));

        assertThat(pod.getLabels()).doesNotContainKey(ISTIO);
    }
}
