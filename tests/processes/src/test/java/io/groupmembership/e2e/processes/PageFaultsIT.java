package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The page says nothing false while nodes and members fail. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs("chromium")
class PageFaultsIT {
    private ProcessCluster cluster;
    private Chromium page;
    private String follower;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
        follower = cluster.followers().getFirst();
        page = Chromium.start(directory);
        page.resize(1280, 800);
    }

    @AfterEach
    void stop() {
        page.end();
        cluster.end();
    }

    @Test
    void itIsLiveAgainAfterItsNodeRestartsThoughNothingHasChanged() throws Exception {
        new Group(cluster, "quiet")
                .withPolicy(Group.SLOW_HEARTBEATS)
                .join(cluster.api(follower), "m", "127.0.0.1:9", "tcp");
        page.open(cluster.url(follower));
        page.shows("#freshness", "Live");

        cluster.kill(follower);
        page.shows("#decides", follower + " does not answer");
        page.shows("#members .list", "unknown");
        assertThat(page.text("body")).contains("Not live").doesNotContain("Failed to fetch", "follower");
        page.screenshot("node-down");
        cluster.restart(follower);

        page.shows("#freshness", "Live");
    }

    @Test
    void itSaysNothingAboutGroupsBeforeItHasConnected() throws Exception {
        page.open(cluster.url(follower));
        page.shows("#groups", "No groups yet");
        new Group(cluster, "one")
                .withPolicy(Group.SLOW_HEARTBEATS)
                .join(cluster.api(follower), "m", "127.0.0.1:9", "tcp");

        page.block("*/v1/*");
        page.evaluate("location.reload()");

        page.shows("#groups", "the node does not answer");
        assertThat(page.text("body")).doesNotContain("No groups yet", "Nobody", "No members");
    }

    @Test
    void allOfThousandsOfDeadMembersAreSilent() throws Exception {
        Group group = new Group(cluster, "fleet").withPolicy(Map.of("intervalMillis", 5_000, "misses", 10));
        new Group(cluster, "healthy")
                .withPolicy(Group.SLOW_HEARTBEATS)
                .join(cluster.api(follower), "m", cluster.url(follower).getAuthority(), "tcp");
        Fleet fleet = Fleet.join(group, 2_500);
        fleet.awaitLeases();
        page.open(cluster.url(follower).resolve("/#state=silent"));
        page.shows("#members .note", "0 of 2,501");

        fleet.killFirst(2_250);

        page.shows("#members .note", "2,250 of 2,501");
        page.shows("#silent .note", "2,250; 1,000 are listed here");
        page.screenshot("silent");
        page.click("#groups .row", "healthy");
        page.shows("#silent .list", "Nobody");
        assertThat(page.text("#silent .note")).isEmpty();
    }

    @Test
    void theListFollowsMembersToTheirNewMonitors() throws Exception {
        Fleet.join(new Group(cluster, "fleet"), 300).awaitLeases();
        String frozen = cluster.otherThan(follower, cluster.leader());
        page.open(cluster.url(follower).resolve("/#node=" + frozen));
        page.shows("#members .list", frozen);

        cluster.pause(frozen);
        page.shows("#members .list", "No member matches");
        cluster.resume(frozen);

        page.shows("#members .list", frozen);
    }

    @Test
    void onlyTheDeadLeaderIsSaidNotToAnswer() throws Exception {
        String leader = cluster.leader();
        String running = cluster.otherThan(follower, leader);
        page.open(cluster.url(follower));
        page.shows("#why", "all 3 nodes answer");

        cluster.kill(leader);

        await("the page has noticed").until(() -> !page.text("#why").contains("all 3 nodes answer"));
        await().during(Duration.ofSeconds(15))
                .failFast(() -> assertThat(page.text("#verdict"))
                        .doesNotContain(running + "does not answer", "all 3 nodes answer"))
                .until(() -> true);
        page.shows("#why", "No answer from " + leader + ".");
    }

    @Test
    void evidenceOpensWithoutAMajorityAndSaysIfItsGroupIsGone() throws Exception {
        NodeApi node = cluster.api(follower);
        for (String name : List.of("kept", "deleted")) {
            Group group = new Group(cluster, name).withPolicy(Group.SLOW_HEARTBEATS);
            group.join(node, name + "-member", "127.0.0.1:9", "tcp");
            assertThat(node.delete(group.member(name + "-member")).status()).isEqualTo(200);
        }
        assertThat(node.delete(new Group(cluster, "deleted").path()).status()).isEqualTo(204);
        page.open(cluster.url(follower));
        page.click("#changes .row", "deleted-member");
        page.shows("#evidence", "its group was deleted");
        page.click("#evidence .close", "Close");

        cluster.kill(
                cluster.nodeIds().stream().filter(id -> !id.equals(follower)).toArray(String[]::new));
        page.shows("#decides", "The cluster can’t make changes");
        page.click("#changes .row", "kept-member");

        page.shows("#evidence dl", "Removed at");
    }
}
