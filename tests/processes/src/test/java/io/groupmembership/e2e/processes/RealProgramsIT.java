package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each {@link RealProgram}, started in three ways, against five faults: never two copies, and no planned stop loses work.
 * It prints the table, with the seconds until the next copy started.
 */
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs({"root", "iptables", "cc", "curl", "sudo", "celery", "busybox", "docker", "postgres", "nginx"})
class RealProgramsIT {
    private static final String IMAGE = "local/real-programs:" + UUID.randomUUID();
    private static final Map<String, Integer> POLICY = Map.of("intervalMillis", 1_000, "misses", 10);

    /** Looks for an earlier copy, and then marks this one with a limit that Linux shows but does not enforce. */
    private static final String BEGIN = """
            #!/bin/bash
            cd DIRECTORY
            GM_MEMBER_ID=$1
            if [ "$(id -u)" = 0 ]; then exec setpriv --reuid nobody --regid docker --clear-groups "$0" "$1"; fi
            export HOME=$PWD
            if grep -qs MARK /proc/[0-9]*/limits || [ -n "$(docker ps -q --filter label=CELL)" ]; then echo "two copies" >>starts; fi
            ulimit -x MARK
            echo "$1" >>starts
            """;

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    private enum Start {
        DIRECTLY(""),
        BY_A_SCRIPT("sh|-c|\"$0\" \"$1\"; true|"),
        AS_ANOTHER_USER("sudo|-u|nobody|-g|docker|sh|-c|\"$0\" \"$1\"; true|");

        private final String words;

        Start(String words) {
            this.words = words;
        }
    }

    private enum Fault {
        DRAIN,
        SIGTERM,
        KILLED,
        FROZEN,
        PARTITION
    }

    @BeforeAll
    static void start() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(Tool.status("sh", "-c", "tar -C /bin -c busybox | docker import - " + IMAGE))
                .isZero();
        cluster = ProcessCluster.create(directory).startAll();
    }

    @AfterAll
    static void removeImage() throws InterruptedException {
        Tool.status("sh", "-c", "docker ps -q --filter ancestor=$0 | xargs -r docker rm -f; docker rmi -f $0", IMAGE);
    }

    @ParameterizedTest
    @EnumSource
    void noCellHasTwoCopiesAndNoPlannedStopLosesWork(RealProgram program) throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Callable<String>> rows = Stream.of(Start.values())
                    .<Callable<String>>map(start -> () -> new Row(program, start).run())
                    .toList();
            for (Future<String> row : threads.invokeAll(rows)) {
                System.out.println(row.get());
            }
        }
    }

    private record Agent(String id, AgentProcess process, int heartbeatPort, int relayPort) {}

    /** The leader of one group meets each fault in turn, and a new member stands by for each. */
    private static final class Row {
        private final RealProgram program;
        private final Start start;
        private final String cell = "cell-" + UUID.randomUUID().toString().substring(0, 8);
        private final Path home = directory.resolve(cell);
        private final Group group = new Group(cluster, cell);

        /** The lines of work up to the last "working". */
        private int busyLines;

        Row(RealProgram program, Start start) {
            this.program = program;
            this.start = start;
        }

        String run() throws Exception {
            prepare();
            StringBuilder row = new StringBuilder(String.format(Locale.ROOT, "%-11s %-16s", program, start));
            Agent leader = join("first");
            awaitStart(leader);
            for (Fault fault : Fault.values()) {
                Agent next = join("after-" + fault);
                makeBusy();
                long begunNanos = System.nanoTime();
                List<PacketFilter> filters = meet(leader, fault);
                awaitStart(next);
                row.append(String.format(Locale.ROOT, " %s %.1f s ", fault, (System.nanoTime() - begunNanos) / 1e9));
                if (fault == Fault.DRAIN || fault == Fault.SIGTERM) {
                    await(row + " has lost no work")
                            .atMost(ProcessCluster.TIMEOUT)
                            .until(() -> read("work").size() > busyLines);
                    assertThat(read("work").get(busyLines))
                            .as("%s: %s", row, leader.process.lastWords())
                            .isEqualTo("done");
                }
                leader.process.kill();
                filters.forEach(PacketFilter::end);
                leader = next;
            }
            makeBusy();
            leader.process.terminate();
            leader.process.exitStatus();
            assertThat(read("starts")).as("%s", row).hasSize(Fault.values().length + 1);
            return row.toString();
        }

        private void prepare() throws IOException, InterruptedException {
            group.withPolicy(POLICY);
            Files.setPosixFilePermissions(Files.createDirectory(home), PosixFilePermissions.fromString("rwxrwxrwx"));
            Files.setPosixFilePermissions(
                    Files.createFile(home.resolve("work")), PosixFilePermissions.fromString("rw-rw-rw-"));
            String script = (BEGIN + program.script)
                    .replace("DIRECTORY", home.toString())
                    .replace("MARK", Long.toString(ThreadLocalRandom.current().nextLong(1L << 50, 1L << 60)))
                    .replace("CELL", cell)
                    .replace("IMAGE", IMAGE)
                    .replace("JAVA", NodeLaunch.currentJava().toString());
            Files.setPosixFilePermissions(
                    Files.writeString(home.resolve("run"), script), PosixFilePermissions.fromString("rwxr-xr-x"));
        }

        private Agent join(String id) throws IOException {
            int port = FreePorts.next();
            NodeRelay relay = NodeRelay.to(cluster.url("node-1"));
            List<String> arguments =
                    new ArrayList<>(List.of("--while-leader", "--heartbeat-address=127.0.0.1:" + port));
            arguments.addAll(program.options(cell));
            arguments.addAll(List.of(("--|" + start.words + home.resolve("run") + "|" + id).split("\\|", -1)));
            AgentProcess process =
                    AgentProcess.join(directory, relay.url(), cell, id, arguments.toArray(String[]::new));
            process.incarnation();
            return new Agent(id, process, port, URI.create(relay.url()).getPort());
        }

        private void makeBusy() throws IOException {
            if (program == RealProgram.NGINX) {
                // the download counts as work only once its first byte has arrived
                String download = """
                        until curl -sfI --unix-socket socket http://a/file; do sleep 0.1; done
                        { curl -sfN --unix-socket socket http://a/file && echo done >>work; } |
                          { head -c 1; echo working >>work; cat; }
                        """;
                Process client = new ProcessBuilder("timeout", "60", "sh", "-c", download)
                        .directory(home.toFile())
                        .redirectOutput(new File("/dev/null"))
                        .start();
                await("a download")
                        .atMost(ProcessCluster.TIMEOUT)
                        .until(() -> read("work").lastIndexOf("working") >= busyLines && client.isAlive());
            }
            busyLines = 1
                    + await(program + " works")
                            .atMost(ProcessCluster.TIMEOUT)
                            .until(() -> read("work").lastIndexOf("working"), last -> last >= busyLines);
        }

        private List<PacketFilter> meet(Agent leader, Fault fault) throws IOException, InterruptedException {
            switch (fault) {
                case DRAIN -> cluster.apis().getFirst().post(group.member(leader.id), Map.of("drained", true));
                case SIGTERM -> leader.process.terminate();
                case KILLED -> leader.process.signal(Signal.KILL);
                case FROZEN -> leader.process.signal(Signal.STOP);
                case PARTITION -> {
                    return List.of(
                            PacketFilter.udp("--dport", Integer.toString(leader.heartbeatPort)),
                            PacketFilter.tcpTo(List.of(leader.heartbeatPort, leader.relayPort)));
                }
            }
            return List.of();
        }

        private void awaitStart(Agent agent) throws IOException {
            await(program + " starts on " + agent.id)
                    .atMost(ProcessCluster.TIMEOUT)
                    .until(() -> read("starts").contains(agent.id));
            assertThat(read("starts")).as("%s %s", program, start).doesNotContain("two copies");
        }

        private List<String> read(String file) throws IOException {
            return Files.exists(home.resolve(file)) ? Files.readAllLines(home.resolve(file)) : List.of();
        }
    }
}
