package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Short cases of the guarantee that one copy of a command runs at a time, on a machine and in a pod. */
@ExtendWith(StartedResources.class)
@Needs("cc")
@Tag("essential")
class OneCopyIT {
    /** The processes of one run of a writer of the kind runaways. */
    private static final int RUNAWAYS = 6;

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    private final List<Runnable> endings = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    @AfterEach
    void end() {
        endings.forEach(Runnable::run);
    }

    @Test
    void noProcessOfACommandOutlivesTheLeadOfItsFrozenAgent() throws Exception {
        Group group = new Group(cluster, "commands").withPolicy(Group.QUICK);
        Journal journal = Journal.create(directory.resolve("commands.journal"));
        List<String> options = new ArrayList<>(List.of("--while-leader", "--"));
        options.addAll(journal.writer("runaways"));

        assertOneRunAtATime(journal, id -> join(group, id, Map.of(), options));
    }

    @Test
    void noProcessOfAPodOutlivesTheLeadOfItsFrozenSidecar() throws Exception {
        Group group = new Group(cluster, "pods").withPolicy(Group.QUICK);
        Journal journal = Journal.create(directory.resolve("pods.journal"));
        Path launcher = Launcher.install(directory);

        assertOneRunAtATime(journal, id -> {
            int port = FreePorts.next();
            List<String> command = new ArrayList<>(List.of(launcher.toString(), "--port", String.valueOf(port), "--"));
            command.addAll(journal.writer("runaways"));
            Process container = new ProcessBuilder(command)
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
            endings.add(() -> {
                container.descendants().forEach(ProcessHandle::destroyForcibly);
                container.destroyForcibly();
            });
            Map<String, String> sidecar = Map.of(
                    "GM_WHILE_LEADER", "true",
                    "GM_STOP_TIME", "1s",
                    "GM_POD_UID", UUID.randomUUID().toString());
            return join(group, id, sidecar, List.of("--listen", "127.0.0.1:" + port));
        });
    }

    private AgentProcess join(Group group, String id, Map<String, String> environment, List<String> options)
            throws IOException {
        AgentProcess agent = AgentProcess.join(
                directory, environment, cluster.urls(), group.name(), id, options.toArray(String[]::new));
        endings.add(agent::kill);
        agent.incarnation();
        return agent;
    }

    private interface Member {
        AgentProcess start(String id) throws IOException;
    }

    /** All processes of a run hold a lock, so the next run gets it only if none of them is left. */
    private static void assertOneRunAtATime(Journal journal, Member member) throws Exception {
        AgentProcess first = member.start("a");
        await("a writes")
                .atMost(Nodes.TIMEOUT)
                .until(() -> !journal.tokens().isEmpty()
                        && journal.pids(journal.tokens().getLast()).size() >= RUNAWAYS);
        long successor = member.start("b").incarnation();

        first.signal(Signal.STOP);

        await("b writes, and has tried the lock")
                .atMost(Nodes.TIMEOUT)
                .until(() -> journal.lines().stream()
                                .filter(line -> line.token() >= successor)
                                .count()
                        > 1);
        assertThat(journal.crowdedRuns()).as("runs that began beside another").isEmpty();
        assertThat(journal.alive(journal.tokens().getFirst()))
                .as("processes of the old run")
                .isEmpty();
        assertThat(journal.lateLines()).as("lines after the next writer's").isEmpty();
    }
}
