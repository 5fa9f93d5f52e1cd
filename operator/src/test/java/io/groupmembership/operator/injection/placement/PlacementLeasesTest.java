package io.groupmembership.operator.injection.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodBuilder;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlacementLeasesTest {
    private static final ClusterKey DEMO = new ClusterKey("shop", "demo");
    private static final ClusterKey OTHER = new ClusterKey("shop", "other");

    private final ApiServerInMemory server = new ApiServerInMemory();
    private final PlacementLeases placements = new PlacementLeases(server.client(), "system", InstantSource.system());

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aMembersPodSavesTheSearchOfTheNamespace() {
        create(podWithSidecar("web-1", "web", DEMO));

        assertThat(clusters("web-1")).containsExactly(DEMO);
        assertThat(server.reads())
                .filteredOn(path -> path.contains("/pods"))
                .singleElement()
                .asString()
                .contains("metadata.name%3Dweb-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "of-another-group", "relabelled", "without-sidecar", "a,b"})
    void onlyAPodOfTheGroupWithASidecarDecidesAlone(String memberId) {
        create(podWithSidecar("web-1", "web", DEMO));
        create(podWithSidecar("of-another-group", "jobs", OTHER));
        create(podWithSidecar("relabelled", "jobs", OTHER)
                .editMetadata()
                .addToLabels(MemberPod.GROUP_LABEL, "web")
                .endMetadata());
        create(pod("without-sidecar", "web", OTHER));

        assertThat(clusters(memberId)).containsExactly(DEMO);
    }

    @Test
    void aPodThatIsBeingCreatedDecidesFirst() {
        assertThat(placements.read("shop", "web", Optional.empty()).tryReserve())
                .accepts(DEMO);
        create(podWithSidecar("web-1", "web", OTHER));

        assertThat(clusters("web-1")).containsExactly(DEMO);
    }

    private Set<ClusterKey> clusters(String memberId) {
        return placements.read("shop", "web", Optional.of(memberId)).clusters();
    }

    private void create(PodBuilder pod) {
        server.client().resource(pod.build()).create();
    }

    private static PodBuilder pod(String name, String group, ClusterKey cluster) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(name)
                .addToLabels(MemberPod.GROUP_LABEL, group)
                .addToAnnotations(MemberPod.CLUSTER_ANNOTATION, cluster.name())
                .endMetadata();
    }

    private static PodBuilder podWithSidecar(String name, String group, ClusterKey cluster) {
        return pod(name, group, cluster)
                .editMetadata()
                .addToAnnotations(MemberPod.INJECTED_ANNOTATION, "sidecar:1")
                .endMetadata()
                .withNewSpec()
                .addNewInitContainer()
                .withName(MemberPod.SIDECAR_NAME)
                .withRestartPolicy("Always")
                .addNewEnv()
                .withName(MemberPod.SERVER_VARIABLE)
                .withValue("https://" + cluster.name() + ".shop.svc:7700")
                .endEnv()
                .addNewEnv()
                .withName(MemberPod.GROUP_VARIABLE)
                .withValue(group)
                .endEnv()
                .endInitContainer()
                .endSpec();
    }
}
