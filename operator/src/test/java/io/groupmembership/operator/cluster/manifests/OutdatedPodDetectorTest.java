package io.groupmembership.operator.cluster.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.operator.settings.DefaultImage;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutdatedPodDetectorTest {
    private static final StatefulSet PRESENT = wanted("node:1", false);

    /** The revisions that the StatefulSet's controller keeps. */
    private final Map<String, ControllerRevision> revisions = Map.of(
            "demo-present", revision(PRESENT),
            "demo-relaxed", revision(wanted("node:1", true)),
            "demo-image", revision(wanted("node:0", false)));

    private final OutdatedPodDetector templates = new OutdatedPodDetector(
            Optional.of(PRESENT),
            Optional.of(new ServiceAccountBuilder()
                    .withNewMetadata()
                    .withCreationTimestamp("2026-01-01T00:00:01Z")
                    .endMetadata()
                    .build()),
            name -> Optional.ofNullable(revisions.get(name)));

    @Test
    void anotherSpreadOverMachinesRestartsNoNode() {
        assertThat(templates.isOutdated(pod("demo-relaxed", "machine"))).isFalse();
        assertThat(templates.isOutdated(pod("demo-relaxed", null))).isTrue();
    }

    @Test
    void anyOtherChangeDoes() {
        assertThat(templates.isOutdated(pod("demo-present", "machine"))).isFalse();
        assertThat(templates.isOutdated(pod("demo-image", "machine"))).isTrue();
        assertThat(templates.isOutdated(pod("demo-forgotten", "machine"))).isTrue();
    }

    @Test
    void aPodThatIsOlderThanItsAccountIsOutdated() {
        Pod pod = pod("demo-present", "machine");

        pod.getMetadata().setCreationTimestamp("2026-01-01T00:00:00Z");
        assertThat(templates.isOutdated(pod)).isTrue();
        pod.getMetadata().setCreationTimestamp("2026-01-01T00:00:01Z");
        assertThat(templates.isOutdated(pod)).isFalse();
    }

    private static Pod pod(String revision, @Nullable String machine) {
        return new PodBuilder()
                .withNewMetadata()
                .addToLabels("controller-revision-hash", revision)
                .endMetadata()
                .withNewSpec()
                .withNodeName(machine)
                .endSpec()
                .build();
    }

    private static StatefulSet wanted(String image, boolean relaxed) {
        GroupMembershipCluster cluster = GroupMembershipCluster.of("default", "demo", GroupMembershipClusterSpec.EMPTY);
        return new StatefulSetBuilder(new NodeManifests(cluster, new DefaultImage(image), false)
                        .statefulSet(3, relaxed, Optional.empty()))
                .editMetadata()
                .withGeneration(1L)
                .endMetadata()
                .withNewStatus()
                .withObservedGeneration(1L)
                .withUpdateRevision("demo-present")
                .endStatus()
                .build();
    }

    /** As it is read from the API server. */
    private static ControllerRevision revision(StatefulSet statefulSet) {
        Object data = Map.of("spec", Map.of("template", statefulSet.getSpec().getTemplate()));
        return Serialization.unmarshal(
                Serialization.asJson(
                        new ControllerRevisionBuilder().withData(data).build()),
                ControllerRevision.class);
    }
}
