package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** 50 agents at 100 ms x 4 beside 10,000 members at the default policy: what it costs, and whom it harms. */
@ExtendWith(StartedResources.class)
class SeatsSoak {
    private static final Duration TIME = Duration.ofMinutes(Integer.getInteger("gm.minutes", 30));
    private static final int AGENTS = 50;

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;
    private static Group usual;
    private static Fleet fleet;
    private static final List<AgentProcess> agents = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(
                        directory, "-Xmx512m", "-Dgm.election-timeout=500ms", "-Dgm.node-timeout=2s", "-Dgm.tick=500ms")
                .startAll();
        usual = new Group(cluster, "usual");
        fleet = Fleet.join(usual, 10_000);
        fleet.awaitLeases();
        // the short policy comes last, because 50 starting processes would starve the others
        Group quick = new Group(cluster, "quick");
        for (int i = 0; i < AGENTS; i++) {
            agents.add(AgentProcess.join(directory, cluster.urls(), quick.name(), "m" + i));
            AgentProcess.awaitWave(agents);
        }
        agents.forEach(AgentProcess::incarnation);
        quick.withPolicy(Map.of("intervalMillis", 100, "misses", 4));
        // until the leases of the default policy have expired
        await().pollDelay(Duration.ofSeconds(20)).atMost(Nodes.TIMEOUT).until(() -> true);
    }

    @ParameterizedTest(name = "beside a process that takes a core: {0}")
    @ValueSource(booleans = {false, true})
    void nobodyIsRemoved(boolean withHog) throws Exception {
        Process hog = new ProcessBuilder("sh", "-c", withHog ? "while :; do :; done" : ":").start();
        List<Long> nodes = cluster.nodeIds().stream().map(cluster::pid).toList();
        List<Long> members = agents.stream().map(AgentProcess::pid).toList();
        long view = usual.view().path("view").asLong();
        long fences = count("fenced");
        long removals = count("removed");
        int usualFences = fleet.fencings();
        Duration ofNodes = CpuTime.of(nodes);
        Duration ofAgents = CpuTime.of(members);

        try {
            Thread.sleep(TIME);
        } finally {
            hog.destroyForcibly();
        }

        System.out.printf(
                Locale.ROOT,
                "%d minutes, %s: at 100 ms x 4, %d fences and %d removals; at the default, %d fences; a node takes"
                        + " %.1f %% of a core, an agent %.2f %%%n",
                TIME.toMinutes(),
                withHog ? "beside a process that takes a core" : "quiet",
                count("fenced") - fences,
                count("removed") - removals,
                fleet.fencings() - usualFences,
                100.0 * CpuTime.of(nodes).minus(ofNodes).toMillis() / TIME.toMillis() / nodes.size(),
                100.0 * CpuTime.of(members).minus(ofAgents).toMillis() / TIME.toMillis() / AGENTS);
        assertThat(count("removed")).isEqualTo(removals);
        assertThat(usual.view().path("view").asLong()).isEqualTo(view);
    }

    private static long count(String state) throws IOException {
        long count = 0;
        for (AgentProcess agent : agents) {
            count += agent.states().stream().filter(state::equals).count();
        }
        return count;
    }
}
