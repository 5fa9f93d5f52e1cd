package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * A platform shares a cluster with two teams. One team has a cluster of its own too, which is paused and has no nodes.
 * The other has only members, and the operator runs as with the chart's {@code clusterNamespaces}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class SharingIT {
    private static final String SYSTEM = "groupmembership-system";
    private static final String HOSTING = "groupmembership-operator-hosting";
    private static final String OPERATOR = "--as=system:serviceaccount:" + SYSTEM + ":groupmembership-operator";
    private static final String ADMIN = "--as=admin-of-the-namespace";
    private static final String DRY = "--dry-run=server";
    private static final String CLUSTER = "groupmembership.io/cluster";
    private static final String GROUP = "groupmembership.io/group";
    private static final String SHARED = "sharing-platform/shared";
    private static final String TRUST = "trust.groupmembership.io/sharing-platform";
    private static final String AGREED = "{from: Selector, selector: {matchLabels: {" + TRUST + ": 'true'}}}";

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace platform = new Namespace("sharing-platform");
    private final Namespace team = new Namespace("sharing-team");
    private final Namespace guests = new Namespace("sharing-guests");
    private final List<SystemDeployment> system = List.of(SystemDeployment.operator(), SystemDeployment.webhook());

    @BeforeAll
    void aSharedClusterAndAnOwnOne() {
        String account = "--serviceaccount=" + SYSTEM + ":groupmembership-operator";
        for (Namespace host : List.of(platform, team)) {
            host.kubectl("create", "rolebinding", HOSTING, "--clusterrole=" + HOSTING, account);
        }
        system.forEach(one -> one.set("GM_CLUSTER_NAMESPACES=" + platform.name() + "," + team.name()));
        kubernetes.kubectl("patch", "clusterrolebinding", HOSTING, "-p", "{\"subjects\": null}");
        platform.kubectl("create", "rolebinding", "admin", "--clusterrole=admin", "--user=admin-of-the-namespace");
        kubernetes.kubectl("label", "namespace", team.name(), guests.name(), TRUST + "=true", "sharing-test=yes");
        team.apply(Manifests.cluster("own", 1)
                .replace("{name: own}", "{name: own, annotations: {groupmembership.io/paused: 'true'}}"));
        platform.apply(Manifests.cluster(
                "shared", 1, "allowedNamespaces: {from: Selector, selector: {matchLabels: {sharing-test: 'yes'}}}"));
        platform.awaitReady("shared", 1);
    }

    @AfterAll
    void close() {
        kubernetes.kubectl(
                "set",
                "subject",
                "clusterrolebinding",
                HOSTING,
                "--serviceaccount=" + SYSTEM + ":groupmembership-operator");
        system.forEach(one -> one.set("GM_CLUSTER_NAMESPACES-"));
        Stream.of(guests, team, platform).forEach(Namespace::close);
    }

    @Test
    void anAdminSharesAClusterOnlyWithNamespacesThatAgree() {
        assertThat(createAsAdmin("{from: Same}")).contains("created");
        assertThat(createAsAdmin(AGREED)).contains("created");
        for (String unasked : List.of(
                "{from: All}",
                "{from: Selector, selector: {}}",
                AGREED.replace("/sharing-platform", "/sharing-team"),
                "{from: Selector, selector: {matchExpressions: [{key: " + TRUST + ", operator: DoesNotExist}]}}")) {
            assertThatThrownBy(() -> createAsAdmin(unasked)).hasMessageContaining("groupmembership-share");
        }
    }

    @Test
    void anAdminScalesAndDeletesASharedClusterButChangesItOnlyWithTheRightToShare() {
        String image = "{\"sidecar\": {\"image\": \"other\"}}";
        assertThatThrownBy(() -> patchAsAdmin(image)).hasMessageContaining("groupmembership-share");
        assertThatThrownBy(() -> patchAsAdmin("{\"allowedNamespaces\": {\"from\": \"All\", \"selector\": null}}"))
                .hasMessageContaining("groupmembership-share");

        patchAsAdmin("{\"replicas\": 3}");
        platform.kubectl("scale", "gmc/shared", "--replicas=3", ADMIN, DRY);
        platform.kubectl("annotate", "gmc/shared", "a=b", OPERATOR, DRY);
        platform.kubectl("delete", "gmc/shared", ADMIN, DRY);

        kubernetes.kubectl(
                "create",
                "clusterrolebinding",
                "sharing-test",
                "--clusterrole=groupmembership-share",
                "--group=sharers");
        try {
            platform.await("the right counts", () -> {
                try {
                    return patchAsAdmin(image, "--as-group=sharers").contains("patched");
                } catch (IllegalStateException e) {
                    return false;
                }
            });
        } finally {
            kubernetes.kubectl("delete", "clusterrolebinding", "sharing-test");
        }
    }

    @Test
    void theOwnClusterWinsUnlessTheGroupNamesAnother() {
        assertThat(clusterOf(create("first", "first", ""))).isEqualTo("own");

        team.apply(Manifests.groupWithMisses("named", "shared, namespace: " + platform.name(), 3));

        team.await(
                "the webhook knows the Group",
                () -> kubernetes
                        .feedKubectl(
                                pod("named", "named", ""), "-n", team.name(), "create", "-f", "-", DRY, "-o", "yaml")
                        .contains(CLUSTER + ": " + SHARED));
        assertThat(claims()).as("after dry runs").doesNotContain(".named");
    }

    @Test
    void aPodGetsItsLabelBackOnlyIfItsGroupHasNotMoved() {
        create("returns", "returns", SHARED);
        team.kubectl("label", "pod/returns", GROUP + "-");
        team.kubectl("label", "pod/returns", GROUP + "=returns");
        team.kubectl("label", "pod/returns", GROUP + "-");
        deleteClaim("returns");
        create("successor", "returns", "own");

        assertThatThrownBy(() -> team.kubectl("label", "pod/returns", GROUP + "=returns"))
                .hasMessageContaining("the group has pods in cluster sharing-team/own");
    }

    @Test
    void aSidecarOfAnotherGroupDoesNotOpenAGroupToItsCluster() {
        create("resident", "closed", "own");
        // they fill the first page of the group's pods
        IntStream.range(0, 100).forEach(i -> create("guest-" + i, "open", SHARED));
        team.client()
                .pods()
                .inNamespace(team.name())
                .withLabel(GROUP, "open")
                .resources()
                .forEach(pod -> pod.patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\": {\"labels\": {\"" + GROUP + "\": \"closed\"}}}"));
        deleteClaim("closed");

        assertThatThrownBy(() -> create("follower", "closed", SHARED))
                .hasMessageContaining("the group has pods in cluster sharing-team/own");
    }

    @Test
    void withoutTheWebhookAPodCanStillChangeAndLoseItsLabel() {
        create("edited", "edited", SHARED);
        SystemDeployment webhook = SystemDeployment.webhook();
        webhook.scale(0);
        try {
            team.kubectl("label", "pod/edited", "version=2");
            team.kubectl("label", "pod/edited", GROUP + "-", "version-");
            assertThatThrownBy(() -> team.kubectl("label", "pod/edited", GROUP + "=edited"))
                    .hasMessageContaining("failed calling webhook");
        } finally {
            webhook.restore();
        }
        Awaitility.await("the webhook answers again")
                .ignoreExceptions()
                .until(() ->
                        team.kubectl("label", "pod/edited", GROUP + "=edited").contains("labeled"));
    }

    @Test
    void aGroupStaysWithItsPodsUntilTheyHaveEnded() {
        create("old", "stays", SHARED);
        team.kubectl("annotate", "pod/old", "--overwrite", CLUSTER + "=own");
        team.await("the operator has deleted the claim", () -> !claims().contains(".stays"));

        assertThatThrownBy(() -> create("moved", "stays", "own"))
                .hasMessageContaining("the group has pods in cluster " + SHARED);
        assertThat(clusterOf(create("new", "stays", ""))).isEqualTo(SHARED);

        for (String pod : List.of("old", "new")) {
            team.kubectl("patch", "pod", pod, "--subresource=status", "-p", "{\"status\": {\"phase\": \"Failed\"}}");
        }
        deleteClaim("stays");
        assertThat(clusterOf(create("moved", "stays", "own"))).isEqualTo("own");
    }

    @Test
    void podsThatAreCreatedTogetherGetOneCluster() {
        for (int round = 0; round < 10; round++) {
            String group = "race-" + round;
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (String cluster : List.of("own", SHARED)) {
                    threads.execute(() -> {
                        try {
                            create(group + "-" + cluster.length(), group, cluster);
                        } catch (KubernetesClientException e) {
                            System.out.println(e.getStatus().getMessage());
                        }
                    });
                }
            }

            assertThat(team.pods("groupmembership.io/group", group)).hasSize(1);
        }
    }

    @Test
    void aPodThatIsLabelledLateFollowsItsGroup() {
        create("early", "late", SHARED);
        team.apply(Manifests.plainServer("late"));

        team.kubectl("label", "pod/late", "groupmembership.io/group=late");

        team.awaitEvent("late", "JoinedWithoutSidecar");
        assertThat(team.kubectl("get", "pod/late", "-o", "yaml")).contains(CLUSTER + ": " + SHARED);
    }

    @Test
    void aNamespaceWithOnlyMembersKeepsItsSecrets() {
        guests.apply(Manifests.groupWithService("web")).apply(Manifests.deployment("web", "web", 1));

        guests.await(
                "the leader gets traffic", () -> guests.endpoints("web-leader").size() == 1);
        guests.await(
                "it has its label",
                () -> guests.pods("groupmembership.io/leader", "web").size() == 1);
        assertThat(guests.kubectl("auth", "can-i", "--list", OPERATOR))
                .contains("endpointslices")
                .doesNotContain("secrets", "statefulsets", "serviceaccounts");
        String pod = guests.pods("app", "web").getFirst().getMetadata().getName();
        assertThatThrownBy(() -> guests.kubectl("set", "image", "pod/" + pod, "app=other", OPERATOR, DRY))
                .hasMessageContaining("may not change the spec of a pod");
    }

    @Test
    void aTeamsObjectsThatAreInTheWayAreNamedAndStopNobodyElse() {
        String map = "groupmembership-ca." + SHARED.replace('/', '.');
        String binding = "groupmembership-node-pods." + SHARED.replace('/', '.');
        try (Namespace copier = new Namespace("sharing-copier")) {
            kubernetes.kubectl("label", "namespace", copier.name(), "sharing-test=yes");
            String ca = platform.kubectl("get", "configmap", map, "-o", "jsonpath={.data.ca\\.crt}");
            copier.kubectl("create", "configmap", map, "--from-literal=ca.crt=" + ca);
            copier.kubectl("create", "rolebinding", binding, "--clusterrole=view", "--user=somebody");
            String versions = "jsonpath={.items[*].metadata.resourceVersion}";
            String before = copier.kubectl("get", "configmap/" + map, "rolebinding/" + binding, "-o", versions);

            copier.apply(Manifests.deployment("web", "web", 1));

            platform.awaitClusterCondition(
                    "shared", "Refused", "^True .*sharing-copier.*ConfigMap " + map + ".*RoleBinding " + binding);
            assertThat(platform.kubectl("get", "events")).contains("CaNotPublished", "PodsNotReadable");
            platform.awaitReady("shared", 1);
            platform.kubectl("delete", "secret", "shared-node-tls");
            platform.await(
                    "the certificate is renewed",
                    () -> platform.kubectl("get", "secrets").contains("shared-node-tls"));
            assertThat(copier.kubectl("get", "configmap/" + map, "rolebinding/" + binding, "-o", versions))
                    .isEqualTo(before);
        }
        platform.awaitClusterCondition("shared", "Refused", "^False");
    }

    @Test
    void theOperatorDeletesOnlyTheBindingsOfItsNodes() {
        String own = "clusterrolebinding/groupmembership-node-reviews:" + SHARED.replace('/', ':');

        assertThat(kubernetes.kubectl("delete", own, OPERATOR, DRY)).contains("deleted");
        assertThatThrownBy(() -> kubernetes.kubectl("delete", "clusterrolebinding/system:basic-user", OPERATOR, DRY))
                .hasMessageContaining("only the ClusterRoleBindings of its nodes");
        assertThatThrownBy(() -> platform.kubectl("delete", "rolebinding/admin", OPERATOR, DRY))
                .hasMessageContaining("only RoleBindings of groupmembership-node-pods");
    }

    @Test
    void theCheckListsSharedClusters(@TempDir Path directory) throws IOException {
        Workstation workstation = Workstation.of(kubernetes, directory);

        // it fails because of the paused cluster
        assertThatThrownBy(() -> workstation.gm("check", "kubernetes"))
                .hasMessageContaining("cluster " + SHARED + " is shared with the namespaces with sharing-test=yes")
                .hasMessageNotContainingAny("/own is shared", "can put an image", "any ClusterRoleBinding");
    }

    private String createAsAdmin(String allowed) {
        String cluster = Manifests.cluster("other", 1, "allowedNamespaces: " + allowed);
        return kubernetes.feedKubectl(cluster, "-n", platform.name(), "create", "-f", "-", ADMIN, DRY);
    }

    private String patchAsAdmin(String spec, String... more) {
        return platform.kubectl(Stream.concat(
                        Stream.of("patch", "gmc/shared", "--type=merge", "-p", "{\"spec\": " + spec + "}", ADMIN, DRY),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    /** No scheduler takes it. */
    private static String pod(String name, String group, String cluster) {
        return """
                apiVersion: v1
                kind: Pod
                metadata: {name: %s, labels: {groupmembership.io/group: %s}, annotations: {%s}}
                spec: {schedulerName: none, containers: [{name: app, image: none}]}
                """.formatted(name, group, cluster.isEmpty() ? "" : CLUSTER + ": " + cluster);
    }

    private Pod create(String name, String group, String cluster) {
        Pod pod = team.client().getKubernetesSerialization().unmarshal(pod(name, group, cluster), Pod.class);
        return team.client().pods().inNamespace(team.name()).resource(pod).create();
    }

    private static String clusterOf(Pod pod) {
        return pod.getMetadata().getAnnotations().getOrDefault(CLUSTER, "");
    }

    private void deleteClaim(String group) {
        kubernetes.kubectl("-n", SYSTEM, "delete", "lease", "group." + team.name() + "." + group, "--ignore-not-found");
    }

    private String claims() {
        return kubernetes.kubectl("-n", SYSTEM, "get", "leases", "-o", "name");
    }
}
