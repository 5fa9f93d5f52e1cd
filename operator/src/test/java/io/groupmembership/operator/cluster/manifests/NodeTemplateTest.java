package io.groupmembership.operator.cluster.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.Scheduling;
import io.groupmembership.operator.ClusterSpecBuilder;
import io.groupmembership.operator.settings.DefaultImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeTemplateTest {
    private static final Map<String, String> TEAM = Map.of("team", "payments");

    private static final Affinity NOT_ON_SPOT_MACHINES = new AffinityBuilder()
            .withNewNodeAffinity()
            .withNewRequiredDuringSchedulingIgnoredDuringExecution()
            .addNewNodeSelectorTerm()
            .addNewMatchExpression()
            .withKey("example.com/spot")
            .withOperator("DoesNotExist")
            .endMatchExpression()
            .endNodeSelectorTerm()
            .endRequiredDuringSchedulingIgnoredDuringExecution()
            .endNodeAffinity()
            .build();

    private final NodeManifests resources = new NodeManifests(
            GroupMembershipCluster.of(
                    "shop",
                    "demo",
                    new ClusterSpecBuilder()
                            .podLabels(Map.of("team", "payments", "app.kubernetes.io/name", "mine"))
                            .serviceLabels(TEAM)
                            .serviceAnnotations(Map.of("example.com/dns", "groups"))
                            .env(List.of(new EnvVar("GM_TRACES", "http://collector:4318", null)))
                            .scheduling(new Scheduling(null, NOT_ON_SPOT_MACHINES, null, null, null))
                            .build()),
            new DefaultImage("node:1"),
            false);

    @Test
    void podsGetMoreLabelsAndSettingsButKeepTheOperators() {
        PodTemplateSpec template = resources.statefulSet(3).getSpec().getTemplate();

        assertThat(template.getMetadata().getLabels())
                .containsAllEntriesOf(TEAM)
                .containsAllEntriesOf(
                        resources.statefulSet(3).getSpec().getSelector().getMatchLabels());
        assertThat(template.getSpec().getContainers().getFirst().getEnv())
                .extracting(EnvVar::getName)
                .contains("GM_NODE_ID", "GM_TRACES");
    }

    @Test
    void affinityReachesThePodsBesideTheOperatorsSpread() {
        PodSpec pod = resources.statefulSet(3).getSpec().getTemplate().getSpec();

        assertThat(pod.getAffinity()).isEqualTo(NOT_ON_SPOT_MACHINES);
        assertThat(pod.getTopologySpreadConstraints()).isNotEmpty();
    }

    @Test
    void theServiceForClientsGetsLabelsAndAnnotations() {
        Service service = resources.clientService();

        assertThat(service.getMetadata().getLabels()).containsAllEntriesOf(TEAM).hasSizeGreaterThan(TEAM.size());
        assertThat(service.getMetadata().getAnnotations()).containsEntry("example.com/dns", "groups");
        assertThat(service.getMetadata().getOwnerReferences()).isNotEmpty();
    }

    @Test
    void theServicesSelectTheSamePodsByDifferentSelectors() {
        Map<String, String> selector = resources.clientService().getSpec().getSelector();

        assertThat(selector).isNotEqualTo(resources.nodesService().getSpec().getSelector());
        assertThat(resources
                        .statefulSet(3)
                        .getSpec()
                        .getTemplate()
                        .getMetadata()
                        .getLabels())
                .containsAllEntriesOf(selector);
    }

    @Test
    void podsAskForLinuxAndForNoJavaAgentUnlessTheSpecDoes() {
        String inject = "instrumentation.opentelemetry.io/inject-java";
        var spec = new ClusterSpecBuilder()
                .podAnnotations(Map.of(inject, "true"))
                .scheduling(new Scheduling(Map.of("pool", "system"), null, null, null, null))
                .build();
        PodTemplateSpec chosen = new NodeManifests(
                        GroupMembershipCluster.of("shop", "demo", spec), new DefaultImage("node:1"), false)
                .statefulSet(3)
                .getSpec()
                .getTemplate();

        assertThat(resources
                        .statefulSet(3)
                        .getSpec()
                        .getTemplate()
                        .getMetadata()
                        .getAnnotations())
                .containsEntry(inject, "false");
        assertThat(chosen.getMetadata().getAnnotations()).containsEntry(inject, "true");
        assertThat(chosen.getSpec().getNodeSelector()).isEqualTo(Map.of("kubernetes.io/os", "linux", "pool", "system"));
    }
}
