package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Teams share a cluster: each within its limits, none without being allowed, and none unnoticed after its deletion. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class NamespacesIT {
    private static final String LIMITS = "namespaceLimits: {defaults: {keyBytes: 1Mi, shards: 64}, namespaces: [{name:"
            + " teams-greedy, limits: {keyBytes: 1Ki, groups: 3, members: 1, heartbeats: 5}}]}";

    @TempDir
    static Path directory;

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace platform = new Namespace("teams");
    private final Namespace modest = team("teams-modest");
    private final Namespace outsider = team("teams-outsider");
    private Namespace greedy = team("teams-greedy");
    private Workstation workstation;
    private OutsideClient nodes;

    @BeforeAll
    void aSharedCluster() throws Exception {
        workstation = Workstation.of(kubernetes, directory);
        allow(modest);
        allow(greedy);
        platform.apply(Manifests.cluster(
                "shared",
                1,
                "allowedNamespaces: {from: Selector, selector: {matchLabels: {teams-test: 'yes'}}}",
                LIMITS));
        platform.kubectl(
                "create",
                "rolebinding",
                "gm",
                "--clusterrole=groupmembership-namespaces",
                "--serviceaccount=teams:default");
        platform.awaitReady("shared", 1);
        Path ca = Files.writeString(
                directory.resolve("ca.crt"),
                platform.kubectl(
                        "get", "configmap", "groupmembership-ca.teams.shared", "-o", "jsonpath={.data.ca\\.crt}"));
        nodes = OutsideClient.open(platform, "shared", ca, "http");
        awaitCondition("LimitsApplied", "True Applied");
    }

    @AfterAll
    void close() {
        if (nodes != null) {
            nodes.close();
        }
        Stream.of(platform, modest, outsider, greedy).parallel().forEach(Namespace::close);
    }

    @Test
    @Order(1)
    void aNamespaceWritesOnlyOnceItIsAllowedAndIsReportedIfItNoLongerIs() throws IOException {
        assertThat(put(outsider, "kv/x", "1")).startsWith("403").contains("does not allow namespace teams-outsider");
        assertThat(put(outsider, "groups/g/policy", "{\"misses\":4}")).startsWith("403");
        assertThat(put(outsider, "groups/g/shards", "{\"count\":4}")).startsWith("403");

        allow(outsider);
        outsider.await("it may write", () -> put(outsider, "kv/x", "1").startsWith("201"));
        kubernetes.kubectl("label", "namespace", outsider.name(), "teams-test-");
        awaitCondition("StrayData", "True NamespaceNotAllowed: .*teams-outsider");
        assertThat(put(outsider, "kv/y", "1")).startsWith("201");

        gm("namespaces", "delete", outsider.name());
        awaitCondition("StrayData", "False");
        assertThat(put(outsider, "kv/x", "1")).startsWith("403");
    }

    @Test
    @Order(2)
    void aTeamThatExceedsEachLimitIsToldWhich() throws IOException {
        assertThat(put(greedy, "kv/old", "secret")).startsWith("201");
        assertThat(put(greedy, "kv/large", "x".repeat(1_024))).startsWith("507").contains("(keyBytes: 1024)");

        greedy.apply(group("crawlers", "shards: {count: 65536}"));
        greedy.awaitCondition("crawlers", "ShardsOwned", "\\(shards: 64\\)");
        greedy.apply(group("crawlers", "shards: {count: 64}"));
        greedy.awaitCondition("crawlers", "ShardsOwned", "NoTakers");

        greedy.apply(group("fast", "heartbeat: {intervalMillis: 500, misses: 3}"));
        greedy.awaitCondition("fast", "Ready", "True");
        greedy.apply(Manifests.deployment("fast", "fast", 1));
        awaitAgentLog("fast", "(heartbeats: 5)");
        greedy.kubectl("delete", "deployment", "fast");

        greedy.apply(Manifests.deployment("web", "web", 2));
        greedy.awaitMembers("web", 1);
        awaitAgentLog("web", "(members: 1)");

        greedy.apply(group("fourth", "heartbeat: {misses: 4}"));
        greedy.awaitCondition("fourth", "Ready", "False PolicyRefused: .*\\(groups: 3\\)");

        assertThat(gm("namespaces")).containsPattern("teams-greedy +86/1Ki +3/3 +1/1 +64/64 +0/5");
    }

    @Test
    @Order(3)
    void theOtherTeamJoinsWritesAndHandsOverMeanwhile() throws IOException {
        assertThat(put(modest, "kv/large", "x".repeat(4_096))).startsWith("201");
        modest.apply(group("web", "shards: {count: 12}")).apply(Manifests.deployment("web", "web", 2));
        modest.awaitMembers("web", 2);
        modest.awaitCondition("web", "ShardsOwned", "NoTakers");
        modest.await("a pod leads", () -> !leader().isEmpty());
        String first = leader();

        modest.kubectl("annotate", "pod", first, "groupmembership.io/drain=true");

        modest.await("the other pod leads", () -> !leader().isEmpty() && !leader().equals(first));
    }

    @Test
    @Order(4)
    void gmSetsLimitsOnlyWhileTheResourceSetsNone() {
        assertThatThrownBy(() -> gm("limits", greedy.name(), "--members", "2"))
                .hasMessageContaining("change spec.namespaceLimits");

        platform.kubectl("patch", "gmc", "shared", "--type=merge", "-p", "{\"spec\":{\"namespaceLimits\":null}}");

        awaitCondition("LimitsApplied", "True NotSet");
        greedy.awaitMembers("web", 2);
        greedy.awaitCondition("fourth", "Ready", "True");
        assertThat(gm("limits", greedy.name(), "--groups", "9")).containsPattern("teams-greedy +- +9 +- +- +-");
    }

    @Test
    @Order(5)
    void theDataOfADeletedNamespaceIsReportedUntilOneCommandRemovesIt() throws IOException {
        greedy.close();

        awaitCondition("StrayData", "True NamespaceDeleted: .*teams-greedy");
        // shards that nobody takes would fail the check
        modest.kubectl("delete", "deployment", "web", "--cascade=foreground");
        modest.await(
                "the group is empty",
                () -> modest.group("web").at("/status/state").asText().equals("Empty"));
        assertThat(shown(workstation.gm("check", "kubernetes")))
                .contains("deleted namespaces still have data: teams-greedy");
        assertThat(gm("namespaces")).containsPattern("teams-greedy +86 ");

        greedy = team("teams-greedy");
        allow(greedy);
        platform.await(
                "the new use of the name is reported",
                () -> platform.kubectl("get", "events").contains("NamespaceReused"));

        gm("namespaces", "delete", greedy.name(), "--evict");
        assertThat(gm("namespaces")).doesNotContain("teams-greedy").contains("teams-modest");
        assertThat(send(greedy, nodes.get("/v1/namespaces/teams-greedy/kv/old")))
                .startsWith("404");
    }

    /** Its default account has the role edit there, and no other. */
    private static Namespace team(String name) {
        Namespace team = new Namespace(name);
        team.kubectl("create", "rolebinding", "edit", "--clusterrole=edit", "--serviceaccount=" + name + ":default");
        return team;
    }

    private void allow(Namespace team) {
        kubernetes.kubectl("label", "namespace", team.name(), "teams-test=yes");
    }

    private static String group(String name, String spec) {
        return """
            apiVersion: groupmembership.io/v1alpha1
            kind: Group
            metadata: {name: %s}
            spec: {clusterRef: {namespace: teams, name: shared}, %s}
            """.formatted(name, spec);
    }

    private String leader() {
        return modest.group("web").at("/status/leader").asText();
    }

    private String put(Namespace team, String path, String body) throws IOException {
        return send(
                team,
                nodes.get("/v1/namespaces/" + team.name() + "/" + path)
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** The status and the body. */
    private String send(Namespace team, HttpRequest.Builder request) throws IOException {
        team.await(
                "it has its account",
                () -> team.client()
                                .serviceAccounts()
                                .inNamespace(team.name())
                                .withName("default")
                                .get()
                        != null);
        String token = team.kubectl("create", "token", "default", "--audience", "groupmembership.io")
                .strip();
        HttpResponse<String> answer = nodes.send(OutsideClient.as(token, request));
        return shown(answer.statusCode() + " " + answer.body());
    }

    private String gm(String... arguments) {
        return shown(workstation.gm(Stream.concat(
                        Stream.of(arguments),
                        Stream.of("--kubernetes", "teams/shared", "--service-account", "default", "--timeout", "60s"))
                .toArray(String[]::new)));
    }

    /** @param pattern of the start of "True Reason: message" */
    private void awaitCondition(String type, String pattern) {
        platform.awaitClusterCondition("shared", type, "^" + pattern);
    }

    private void awaitAgentLog(String application, String text) {
        greedy.await(
                "an agent of " + application + " logs " + text,
                () -> greedy.kubectl("logs", "-l", "app=" + application, "-c", "groupmembership", "--ignore-errors")
                        .lines()
                        .filter(line -> line.contains(text))
                        .findFirst()
                        .map(NamespacesIT::shown)
                        .isPresent());
    }

    private static String shown(String text) {
        System.out.println(text);
        return text;
    }
}
