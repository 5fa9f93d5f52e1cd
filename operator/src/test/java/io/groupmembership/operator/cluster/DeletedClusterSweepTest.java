package io.groupmembership.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.operator.cluster.manifests.NodeManifests;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.pod.JoinMethod;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.operator.pod.PodList;
import io.groupmembership.operator.settings.DefaultImage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeletedClusterSweepTest {
    private final ApiServerInMemory server = new ApiServerInMemory();
    private final KubernetesClient kubernetes = server.client();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void objectsOutsideItsNamespaceAreDeletedWithACluster() {
        GroupMembershipCluster there = cluster("there");
        GroupMembershipCluster gone = cluster("gone");
        kubernetes.resource(there).create();
        for (GroupMembershipCluster cluster : List.of(there, gone)) {
            kubernetes
                    .resource(new NodeManifests(cluster, new DefaultImage("node:1"), false).reviewerBinding())
                    .create();
            kubernetes.resource(bundle(cluster)).create();
        }
        List<ClusterKey> forgotten = new ArrayList<>();

        new DeletedClusterSweep(
                        kubernetes,
                        WatchedNamespaces.ALL,
                        () -> Set.of(ClusterKey.of(there), ClusterKey.of(gone)),
                        forgotten::add)
                .sweep();

        assertThat(forgotten).containsExactly(ClusterKey.of(gone));
        assertThat(names(ClusterRoleBinding.class)).containsExactly("groupmembership-node-reviews:shop:there");
        assertThat(names(ConfigMap.class)).containsExactly("groupmembership-ca.shop.there");
    }

    @Test
    void aUsersCopyOfTheCasAndAUsersBindingStay() {
        ConfigMap copy = bundle(cluster("gone"));
        copy.getMetadata().getLabels().put("app.kubernetes.io/managed-by", "Helm");
        kubernetes.resource(copy).create();
        RoleBinding binding = kubernetes
                .resource(new RoleBindingBuilder()
                        .withNewMetadata()
                        .withNamespace("orders")
                        .withName("groupmembership-node-pods.shop.demo")
                        .endMetadata()
                        .build())
                .create();

        new PodReaderBindings(kubernetes, new PodList(List.of(pod("orders", "shop/demo")))).sweep(_ -> true);
        new DeletedClusterSweep(kubernetes, WatchedNamespaces.ALL, Set::of, _ -> {}).sweep();

        assertThat(names(ConfigMap.class)).hasSize(1);
        assertThat(kubernetes.resource(binding).get()).isEqualTo(binding);
    }

    @Test
    void anOperatorOfChosenNamespacesLeavesTheClustersOfOthersAlone() {
        GroupMembershipCluster gone = cluster("gone");
        kubernetes
                .resource(new NodeManifests(gone, new DefaultImage("node:1"), false).reviewerBinding())
                .create();
        kubernetes.resource(bundle(gone)).create();

        new DeletedClusterSweep(kubernetes, new WatchedNamespaces(Set.of("elsewhere")), Set::of, _ -> {}).sweep();

        assertThat(names(ClusterRoleBinding.class)).hasSize(1);
        assertThat(names(ConfigMap.class)).hasSize(1);
    }

    @Test
    void anOlderOperatorsRoleBindingIsDeletedOnceItsReplacementExists() {
        GroupMembershipCluster moved = cluster("moved");
        GroupMembershipCluster waiting = cluster("waiting");
        for (GroupMembershipCluster cluster : List.of(moved, waiting)) {
            kubernetes.resource(cluster).create();
            ClusterRoleBinding now = new NodeManifests(cluster, new DefaultImage("node:1"), false).reviewerBinding();
            String name = now.getMetadata().getName().replace("groupmembership-node-reviews", "groupmembership-node");
            kubernetes
                    .resource(new ClusterRoleBindingBuilder(now)
                            .editMetadata()
                            .withName(name)
                            .endMetadata()
                            .build())
                    .create();
        }
        kubernetes
                .resource(new NodeManifests(moved, new DefaultImage("node:1"), false).reviewerBinding())
                .create();

        new DeletedClusterSweep(kubernetes, WatchedNamespaces.ALL, Set::of, _ -> {}).sweep();

        assertThat(names(ClusterRoleBinding.class))
                .containsExactlyInAnyOrder(
                        "groupmembership-node-reviews:shop:moved", "groupmembership-node:shop:waiting");
    }

    @Test
    void nodesMayLookAtPodsWhereTheirMembersAreUntilTheClusterIsGone() {
        GroupMembershipCluster cluster = cluster("demo");
        kubernetes.resource(cluster).create();
        PodList pods = new PodList(List.of(
                pod("orders", "shop/demo"),
                pod("billing", "shop/demo"),
                pod("shop", "shop/demo"),
                pod("other", "x/y")));

        new PodReaderBindings(kubernetes, pods).sweep(ClusterKey.of(cluster)::equals);

        assertThat(kubernetes
                        .resources(RoleBinding.class)
                        .inAnyNamespace()
                        .list()
                        .getItems())
                .extracting(binding -> binding.getMetadata().getNamespace())
                .containsExactlyInAnyOrder("orders", "billing");
        new DeletedClusterSweep(kubernetes, WatchedNamespaces.ALL, Set::of, _ -> {}).sweep();
        assertThat(names(RoleBinding.class)).hasSize(2);

        kubernetes.resource(cluster).delete();
        new DeletedClusterSweep(kubernetes, WatchedNamespaces.ALL, Set::of, _ -> {}).sweep();
        assertThat(names(RoleBinding.class)).isEmpty();
    }

    private <T extends HasMetadata> List<String> names(Class<T> kind) {
        return kubernetes.resources(kind).inAnyNamespace().list().getItems().stream()
                .map(object -> object.getMetadata().getName())
                .toList();
    }

    private static GroupMembershipCluster cluster(String name) {
        return GroupMembershipCluster.of("shop", name, GroupMembershipClusterSpec.EMPTY);
    }

    private static PodInfo pod(String namespace, String cluster) {
        return new PodInfo(
                namespace,
                "app",
                UUID.randomUUID(),
                "1",
                "payments",
                Map.of(),
                ClusterKey.parse(cluster, namespace),
                new JoinMethod.Sidecar("payments", true, true),
                new PodInfo.Location(List.of(), "", "", "", ""),
                new PodInfo.Status("Running", true, false, false, Optional.empty(), Instant.EPOCH, Optional.empty()),
                new PodInfo.Containers(List.of("app"), List.of(), Optional.empty()),
                false,
                PodInfo.LeadInfo.NONE);
    }

    /** Where one of the cluster's members is. */
    private static ConfigMap bundle(GroupMembershipCluster cluster) {
        String name = cluster.getMetadata().getName();
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace("elsewhere")
                .withName("groupmembership-ca.shop." + name)
                .addToLabels("groupmembership.io/ca-of", "shop." + name)
                .addToLabels("app.kubernetes.io/managed-by", "operator.groupmembership.io")
                .endMetadata()
                .build();
    }
}
