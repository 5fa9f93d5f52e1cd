package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What gm says about members and leaders, with real agents. */
@ExtendWith(StartedResources.class)
@Needs("cc")
@Tag("long")
class WhoLedIT {
    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    private static GmRun gm(String... arguments) throws IOException, InterruptedException {
        return start(arguments).await();
    }

    private static GmRun.Running start(String... arguments) throws IOException {
        return GmRun.start(directory, Map.of("GM_SERVER", cluster.url("node-1").toString(), "TZ", "UTC"), arguments);
    }

    @Test
    void aDrainAndACrashAreToldAndStayOnRecord() throws Exception {
        // given
        new Group(cluster, "jobs").withPolicy(Group.QUICK);
        GmRun.Running watch = start("watch", "jobs");
        watch.awaitOutput("0 members");
        start("join", "jobs", "--id", "a", "--while-leader", "--", "tail", "-f", "/dev/null");
        watch.awaitOutput("a joined; a leads");
        GmRun.Running second = start("join", "jobs", "--id", "b", "--while-leader", "--", "tail", "-f", "/dev/null");
        watch.awaitOutput("b joined");
        assertThat(gm("members", "jobs").out()).containsPattern("a .* leading").containsPattern("b .* standing by");
        Instant whileALed = Instant.now();

        // when
        gm("drain", "jobs", "a");
        watch.awaitOutput("a was drained");
        watch.awaitOutput("a gave up the lead; b leads");
        second.end();
        watch.awaitOutput("b crashed; nobody leads");

        // then
        GmRun leaders = gm("history", "jobs", "--leaders");
        assertThat(leaders.out().lines().skip(1))
                .satisfiesExactly(
                        line -> assertThat(line).matches("b .* crashed: no answer to node-.*"),
                        line -> assertThat(line).matches("a .* was drained"));
        assertThat(gm("history", "jobs", "--at", whileALed.toString())
                        .out()
                        .lines()
                        .skip(1))
                .singleElement()
                .asString()
                .startsWith("a ");
        assertThat(gm("history", "jobs", "--at", Instant.now().toString()).err())
                .containsPattern("nobody led default/jobs at .*, b crashed");
        assertThat(gm("history", "jobs", "--at", "2020-01-01T03:00").err()).contains("the record begins at");
        String path = "/v1/namespaces/default/groups/jobs/leaders?at=";
        NodeApi other = cluster.apis().getLast();
        assertThat(other.get(path + whileALed).json().findValuesAsText("reason"))
                .containsExactly("drained");
        assertThat(other.get(path + "03:00").json().path("field").asText()).isEqualTo("at");
    }

    @Test
    void everyCommandSaysThatAGroupDoesNotExist() throws Exception {
        for (String line : List.of(
                "members none",
                "history none",
                "history none --leaders",
                "explain none m",
                "drain none m",
                "leave none m",
                "shards none",
                "groups delete none")) {
            GmRun run = gm(line.split(" ", -1));
            assertThat(run.status() + " " + run.err())
                    .as(line)
                    .isEqualTo("3 error: the group default/none does not exist\n");
        }
        assertThat(gm("policy", "none").err()).contains("the group default/none does not exist");
        GmRun.Running watch = start("watch", "none");
        await().atMost(ProcessCluster.TIMEOUT)
                .until(() -> watch.lastWords().contains("the group default/none does not exist"));
    }
}
