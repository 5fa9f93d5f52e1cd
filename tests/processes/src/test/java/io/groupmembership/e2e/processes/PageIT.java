package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The page of a node in a real browser. */
@ExtendWith(StartedResources.class)
@Needs("chromium")
class PageIT {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    @Test
    void aMemberThatIsKilledTurnsUpAsRemovedWithItsEvidence() throws Exception {
        // given
        Group group = new Group(cluster, "payments").withPolicy(Group.QUICK);
        try (Listener listener = new Listener()) {
            Map<String, Object> stays = Group.joiner("stays", listener.address(), "tcp");
            stays.put("metadata", Map.of("note", MARKUP));
            NodeApi node = cluster.apis().getFirst();
            assertThat(node.post(group.members(), stays).status()).isEqualTo(201);
            // comes first by name, but has no trouble
            new Group(cluster, "archive").withPolicy(Group.SLOW_HEARTBEATS).join(node, "m", listener.address(), "tcp");
            AgentProcess agent = AgentProcess.join(directory, cluster.urls(), group.name(), "worker-1");
            assertThat(node.put(group.path() + "/shards", Map.of("count", 8)).status())
                    .isEqualTo(200);
            Chromium page = Chromium.start(directory);

            // when
            page.open(cluster.url("node-1"));

            // then
            page.shows("#decides", "The cluster is working");
            page.shows("#changes .row", "worker-1 joined");
            page.shows("#groups", "archive");
            page.shows("#groups .row", "payments 0/8 shards");
            page.shows("#groups .note", "with waiting shards");
            page.shows("#problems", "nobody owns 8 of 8 shards");
            page.shows("#members .list", MARKUP);
            assertThat(page.evaluate("document.images.length")).isEqualTo("0");

            // when
            agent.kill();

            // then
            page.shows("#changes .row", "worker-1 crashed");
            page.evaluate("document.querySelector('#changes .row').click()");
            page.shows("#evidence dl", "crashed");
            page.shows("#evidence table", "no answer");
            assertThat(page.errors()).isEmpty();
            page.end();
        }
    }

    @Test
    void aDeletedGroupLeavesThePageAndAnEmptyOneStays() throws Exception {
        // given
        NodeApi node = cluster.apis().getFirst();
        new Group(cluster, "only-a-policy").withPolicy(Group.SLOW_HEARTBEATS);
        Chromium page = Chromium.start(directory);
        page.open(node.base());
        page.shows("#decides", "The cluster is working");
        for (String name : List.of("deleted", "emptied")) {
            Group group = new Group(cluster, name).withPolicy(Group.SLOW_HEARTBEATS);
            group.join(node, "m", "127.0.0.1:9", "tcp");
            assertThat(node.delete(group.member("m")).status()).isEqualTo(200);
            page.shows("#groups", name);
        }

        // when
        assertThat(node.delete(new Group(cluster, "deleted").path()).status()).isEqualTo(204);

        // then
        await().atMost(ProcessCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(page.evaluate("document.querySelector('#groups').textContent"))
                        .contains("emptied")
                        .doesNotContain("deleted"));
        assertThat(page.errors()).isEmpty();
        page.end();
    }

    @Test
    void aDrainShowsInTheChangesAndInTheTimelineOfLeaders() throws Exception {
        // given
        NodeApi node = cluster.apis().getFirst();
        Group group = new Group(cluster, "draining").withPolicy(Group.SLOW_HEARTBEATS);
        group.join(node, "tired", "127.0.0.1:9", "tcp");
        Chromium page = Chromium.start(directory);
        page.open(node.base());
        assertThat(node.post(group.member("tired"), Map.of("drained", true)).status())
                .isEqualTo(200);
        page.shows("#changes", "tired was drained; nobody leads");
        page.shows("#members .list", "drained");

        // when; the members of other tests may be removed meanwhile, so it need not be the first row
        page.evaluate("[...document.querySelectorAll('#changes .row')]"
                + ".find((row) => row.textContent.includes('tired was drained')).click()");

        // then
        page.shows("#evidence dl", "drained");

        // when
        page.click("#evidence .close", "Close");
        page.evaluate("[...document.querySelectorAll('#groups .row')]"
                + ".find((row) => row.textContent.includes('draining')).click()");
        page.shows("#leaders .term", "tired was drained");
        page.evaluate("document.querySelector('#leaders .row').click()");

        // then
        page.shows("#terms table", "was drained");
        assertThat(page.errors()).isEmpty();
        assertThat(node.delete(group.member("tired")).status()).isEqualTo(200);
        page.end();
    }
}
