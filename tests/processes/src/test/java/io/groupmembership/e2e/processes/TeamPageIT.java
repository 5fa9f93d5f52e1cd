package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A team that may see one namespace uses the page, with names as Kubernetes makes them. */
@ExtendWith(StartedResources.class)
@Needs("chromium")
@Tag("long")
class TeamPageIT {
    private static final String NAMESPACE = "production-europe";
    private static final String GROUP = "checkout-service-workers";
    private static final String POD = "checkout-service-worker-797458447d-";
    private static final String[] AS_ADMIN = {"Authorization", "Bearer admin"};
    private static final String RULES = """
            rules:
              - {users: [admin], verbs: ['*'], resources: ['*'], namespaces: ['*']}
              - {users: [team, revoked], verbs: [get, list, watch], resources: [groups, removals], namespaces: [production-europe]}
            """;

    @TempDir
    static Path directory;

    private static NodeApi node;
    private static Path policy;
    private Chromium page;

    @BeforeAll
    static void start() throws Exception {
        policy = Files.writeString(
                directory.resolve("policy.yaml"), TokenPolicy.tokens("admin", "team", "nobody", "revoked") + RULES);
        ProcessCluster cluster = ProcessCluster.ofOneNode(
                        directory.resolve("cluster"), "-Dgm.policy-file=" + policy, "-Dgm.probe-networks=127.0.0.0/8")
                .startAll();
        node = cluster.apis().getFirst();
        join(NAMESPACE, GROUP, POD + "ndg95", Map.of("zone", "eu-1"));
        join(NAMESPACE, GROUP, POD + "x7k2p", Map.of("zone", "eu-10", "backup-zone", "eu-1"));
        join(NAMESPACE, "ledger", "gone", Map.of());
        assertThat(node.delete(path(NAMESPACE, "ledger") + "/members/gone", AS_ADMIN)
                        .status())
                .isEqualTo(200);
        join("other", "secret-group", "secret-member", Map.of());
    }

    private static String path(String namespace, String group) {
        return "/v1/namespaces/" + namespace + "/groups/" + group;
    }

    private static void join(String namespace, String group, String id, Map<String, String> metadata) throws Exception {
        assertThat(node.put(path(namespace, group) + "/policy", Group.SLOW_HEARTBEATS, AS_ADMIN)
                        .status())
                .isEqualTo(200);
        Map<String, Object> joiner = Group.joiner(id, node.base().getAuthority(), "tcp");
        joiner.put("metadata", metadata);
        assertThat(node.post(path(namespace, group) + "/members", joiner, AS_ADMIN)
                        .status())
                .isEqualTo(201);
    }

    @BeforeEach
    void startBrowser() throws Exception {
        page = Chromium.start(directory);
        page.resize(1280, 800);
    }

    @AfterEach
    void endBrowser() {
        page.end();
        assertThat(page.errors()).as("errors of scripts").noneMatch(error -> error.contains("exceptionDetails"));
    }

    private void openAs(String token) throws Exception {
        page.open(node.base().resolve("/#token=" + token));
        page.shows("#members .list", POD + "ndg95");
    }

    private void submitToken(String token) throws Exception {
        page.enter("#token", token);
        page.click("#access button", "Continue");
    }

    @Test
    void aTokenForOneNamespaceShowsItAndNothingElse() throws Exception {
        page.open(node.base());
        page.shows("#access", "This cluster requires a token");
        submitToken("\u201cteam\u201d");
        page.shows("#access", "U+201C");
        submitToken("nobody");
        page.shows("#access", "nobody may not watch groups");
        page.screenshot("refused");

        submitToken("team");

        page.shows("#members .list", POD + "x7k2p");
        page.shows("#why", "the right to get raft");
        page.shows("#leaders .list", "ndg95");
        join("other", "secret-group", "secret-latecomer", Map.of());
        join(NAMESPACE, "latecomers", "latecomer", Map.of());
        page.shows("#changes", "latecomer joined");
        assertThat(page.text("body")).doesNotContain("secret");
        page.screenshot("team");

        page.click("#sign-out", "Sign out");

        page.shows("#access", "This cluster requires a token");
        assertThat(page.text("body")).doesNotContain(POD);
    }

    @Test
    void aViewerCanChangeTheTokenAndARevokedOneLeavesNoData() throws Exception {
        openAs("admin");
        page.shows("#groups", "secret-group");

        page.click("#change-access", "Change");
        submitToken("revoked");

        page.shows("#session", "Namespace " + NAMESPACE);
        page.shows("#members .list", POD);
        assertThat(page.text("body")).doesNotContain("secret");

        Files.writeString(policy, TokenPolicy.tokens("admin", "team", "nobody") + RULES.replace(", revoked", ""));

        page.shows("#access", "This token was not accepted");
        assertThat(page.text("body")).doesNotContain(POD);
    }

    @Test
    void aViewHasAUrlWithoutTheToken() throws Exception {
        page.open(node.base().resolve("/#namespace=" + NAMESPACE + "&token=team"));
        page.click("#groups .row", GROUP);
        page.enter("#filter-text", "zone=eu-1");
        page.shows("#members .note", "1 of 2");
        assertThat(page.text("#members .list")).contains("ndg95").doesNotContain("x7k2p");
        assertThat(page.evaluate("location.hash"))
                .isEqualTo("#namespace=" + NAMESPACE + "&group=" + NAMESPACE + "/" + GROUP + "&search=zone%3Deu-1");

        reload();
        page.shows("#members .note", "1 of 2");
        page.evaluate("history.back()");
        page.shows("#members .list", "x7k2p");
        page.evaluate("history.back()");
        page.click("#changes .row", "gone");
        page.shows("#evidence dl", "Removed at");
        reload();
        page.shows("#evidence dl", "Removed at");
        page.screenshot("removal");
        page.evaluate("history.back()");

        await("the removal closes")
                .until(() -> page.evaluate("document.querySelector('#evidence').open")
                        .equals("false"));
    }

    private void reload() throws Exception {
        page.evaluate("window.isOld = true; location.reload()");
        await("the new page")
                .ignoreExceptions()
                .until(() -> page.evaluate("window.isOld ?? false").equals("false"));
    }

    @ParameterizedTest
    @CsvSource({"1280, 800", "360, 1900"})
    void twoPodsOfOneDeploymentCanBeToldApart(int width, int height) throws Exception {
        page.resize(width, height);
        openAs("admin");
        page.shows("#leaders .list", "ndg95");
        page.screenshot("names-" + width);

        assertThat(page.evaluate("""
                [...document.querySelectorAll('#members .name .parts > :last-child')]
                  .filter((end) => end.getBoundingClientRect().right <= end.closest('.name').getBoundingClientRect().right + 1)
                  .map((end) => end.textContent).join()""")).contains("ndg95", "x7k2p");
        assertThat(page.evaluate("document.documentElement.scrollWidth <= innerWidth"))
                .isEqualTo("true");

        page.click("#members .row", "x7k2p");

        page.shows("#member", POD + "x7k2p");
        assertThat(page.text("#member")).contains(NAMESPACE + "/" + GROUP, "backup-zone", "node-1");
        page.screenshot("member-" + width);
    }
}
