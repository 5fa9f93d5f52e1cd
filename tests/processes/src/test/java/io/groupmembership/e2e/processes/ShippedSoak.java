package io.groupmembership.e2e.processes;

import static io.groupmembership.e2e.processes.OverloadRig.secondsSince;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.local.LocalCluster;
import io.groupmembership.cli.local.LocalPorts;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures nodes as they are shipped: cold, with the contents of their images, TLS and Kubernetes access. This build,
 * 0.6.0 and etcd take turns, and the medians are printed. It fails if two copies of a command overlap, or if leaders
 * don't run again with this build.
 */
@ExtendWith(StartedResources.class)
@Needs({"root", "cc"})
class ShippedSoak {
    private static final int ROUNDS = Integer.getInteger("gm.rounds", 3);
    private static final String PEERS = System.getProperty("gm.peers", "");
    /** As many as the load tool writes at the end. */
    private static final int LATER_PUTS = 600;

    private static final int MILLICORES = 300;
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();
    private static final Duration LEASE = Duration.ofSeconds(15);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** @param replayedEntries how many log entries follow the last snapshot of an old, idle cluster, on average */
    private record Build(String name, ShippedImages images, int replayedEntries) {}

    private interface GmTrial {
        void run(Build build) throws Exception;
    }

    private interface EtcdTrial {
        void run(EtcdRig rig) throws Exception;
    }

    private final Map<String, List<Double>> figures = new LinkedHashMap<>();

    @TempDir
    Path directory;

    @Test
    void start() throws Exception {
        takeTurns(build -> {
            for (int processors : List.of(2, 32)) {
                try (LocalCluster node = LocalCluster.create(
                        newDirectory(), LocalPorts.fromBase(FreePorts.clusterBase(), 1), launch(build, processors))) {
                    node.useTls();
                    node.startAll();
                    node.awaitReady(TIMEOUT);
                    record(
                            build.name,
                            "CPU seconds until ready, on " + processors + " processors",
                            cpuMillis(List.copyOf(node.pids().values())) / 1e3);
                }
            }
        });
    }

    @Test
    void firstPodsThenRestart() throws Exception {
        takeTurns(
                build -> {
                    try (OverloadRig rig = rig(build, 1_000)) {
                        join(build.name, rig.crowd, 1_000, rig.pids());
                        rig.killWithOldLog(build.replayedEntries);
                        Instant killed = Instant.now();
                        rig.restart(MILLICORES);
                        // until their leases expire, leaders may run without the nodes
                        Thread.sleep(LEASE.minus(Duration.between(killed, Instant.now())));
                        while (!rig.bystanders.allRun() && secondsSince(killed) < TIMEOUT.toSeconds()) {
                            Thread.sleep(100);
                        }
                        record(build.name, "seconds without a leader's work", rig.bystanders.idleSeconds(killed));
                        record(
                                build.name,
                                "seconds until leaders run after a restart, from 15 to 300",
                                secondsSince(killed));
                        record(build.name, "CPU seconds of a node until then", cpuMillis(rig.pids()) / 3e3);
                        assertRecovers(build, rig);
                    }
                },
                rig -> join("etcd", rig.crowd, 1_000, rig.pids()));
    }

    @Test
    void sidecar() throws Exception {
        try (OverloadRig rig = rig(builds().getLast(), 0)) {
            takeTurns(build -> {
                int port = FreePorts.next();
                URI ports = URI.create("http://127.0.0.1:" + port + "/healthz?ports=open");
                SSLContext unused = SSLContext.getDefault();
                Process sidecar = rig.startSidecar(build.images.sidecar(), newDirectory(), port);
                try {
                    // the request of the sidecar's postStart hook
                    await().pollInterval(Duration.ofMillis(5)).until(() -> KubeletProbes.passes(ports, unused));
                    record(build.name, "CPU ms of a sidecar until it answers", cpuMillis(List.of(sidecar.pid())));
                    assertThat(sidecar.inputReader()
                                    .lines()
                                    .filter(line -> line.startsWith("member "))
                                    .findFirst())
                            .isPresent();
                    record(build.name, "CPU ms of a sidecar until it is a member", cpuMillis(List.of(sidecar.pid())));
                } finally {
                    sidecar.destroyForcibly();
                }
            });
        }
    }

    @Test
    void manyPods() throws Exception {
        takeTurns(
                build -> {
                    try (OverloadRig rig = rig(build, 5_000)) {
                        joinMany(build.name, rig.crowd, rig.pids());
                        recordRest(build.name, rig.pids());
                        assertRecovers(build, rig);
                    }
                },
                rig -> joinMany("etcd", rig.crowd, rig.pids()));
    }

    @Test
    void rollOutAt100m() throws Exception {
        takeTurns(
                build -> {
                    try (OverloadRig rig = rig(build, 1_000)) {
                        rig.crowd.join(1_000);
                        rig.limit(100);
                        Instant begun = Instant.now();
                        rollOut(build.name, rig.crowd);
                        record(build.name, "seconds without a leader's work", rig.bystanders.idleSeconds(begun));
                        assertThat(rig.bystanders.pair().crowdedRuns()).isEmpty();
                    }
                },
                rig -> {
                    rig.crowd.join(1_000);
                    rig.limit(100);
                    rollOut("etcd", rig.crowd);
                });
    }

    @Test
    void lonePut() throws Exception {
        takeTurns(
                build -> {
                    try (OverloadRig rig = rig(build, 0)) {
                        rig.limit(MILLICORES);
                        putAlone(build.name, rig.ca(), rig.urls(), rig.pids());
                    }
                },
                rig -> {
                    rig.limit(MILLICORES);
                    putAlone("etcd", rig.ca(), rig.urls(), rig.pids());
                });
    }

    @Test
    void catchUp() throws Exception {
        takeTurns(build -> {
            try (OverloadRig rig = rig(build, 0)) {
                rig.kill(2);
                for (int i = 0; i < 160; i++) {
                    String key = "kv/" + i;
                    await().atMost(TIMEOUT).until(() -> rig.send(0, "PUT", key, new byte[512 * 1024]));
                }
                Instant begun = Instant.now();
                rig.start(2);
                rig.limit(MILLICORES);
                rig.awaitReady(TIMEOUT);
                record(build.name, "seconds until a node has fetched 80 MiB", secondsSince(begun));
            }
        });
    }

    private void joinMany(String system, CrowdProcess crowd, List<Long> nodes) throws IOException {
        join(system, crowd, 1_000, nodes);
        join(system, crowd, 4_000, nodes);
    }

    private void join(String system, CrowdProcess crowd, int pods, List<Long> nodes) throws IOException {
        Instant begun = Instant.now();
        double before = cpuMillis(nodes);
        List<Long> loadTool = List.of(crowd.process().pid());
        double loadToolBefore = cpuMillis(loadTool);
        int earlier = crowd.counts().joins();
        assertThat(crowd.join(pods).joins()).isEqualTo(earlier + pods);
        record(system, "seconds until " + pods + " have joined", secondsSince(begun));
        record(system, "CPU ms of all nodes for each of " + pods, (cpuMillis(nodes) - before) / pods);
        record(system, "CPU ms of the load tool for each of " + pods, (cpuMillis(loadTool) - loadToolBefore) / pods);
    }

    private void recordRest(String system, List<Long> nodes) throws InterruptedException {
        Thread.sleep(Duration.ofSeconds(10));
        double before = cpuMillis(nodes);
        Thread.sleep(Duration.ofSeconds(20));
        record(system, "millicores of a node at rest", (cpuMillis(nodes) - before) / 20.0 / nodes.size());
    }

    private void rollOut(String system, CrowdProcess crowd) throws Exception {
        CrowdProcess.Counts before = crowd.counts();
        int joins = crowd.replace(5, 35).joins() - before.joins();
        Thread.sleep(LEASE);
        record(system, "joins of 175 during the rollout", joins);
        record(system, "leases lost", crowd.counts().lostLeases() - before.lostLeases());
    }

    private void putAlone(String system, Path ca, List<String> urls, List<Long> nodes) throws Exception {
        Process writer = new ProcessBuilder(
                        Stream.concat(Stream.of(PEERS, "lone-puts", system, ca.toString()), urls.stream())
                                .toList())
                .redirectErrorStream(true)
                .start();
        String first = writer.inputReader().readLine();
        double before = cpuMillis(nodes);
        String later = writer.inputReader().readAllAsString();
        assertThat(writer.waitFor()).as(first + later).isZero();
        record(system, "CPU ms of all nodes for a lone put after 20 s", (cpuMillis(nodes) - before) / LATER_PUTS);
        record(system, "ms for each of the first lone puts", Double.parseDouble(first));
        record(system, "ms for a lone put after 20 s", Double.parseDouble(later));
    }

    private static void assertRecovers(Build build, OverloadRig rig) throws IOException {
        if (build.images.home().equals(BuildHome.PATH)) {
            await("all leaders run").atMost(TIMEOUT).until(rig.bystanders::allRun);
        }
        assertThat(rig.bystanders.pair().crowdedRuns()).isEmpty();
    }

    private void takeTurns(GmTrial gm, EtcdTrial... etcd) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            for (Build build : builds()) {
                gm.run(build);
            }
            for (EtcdTrial trial : isChosen("etcd") ? List.of(etcd) : List.<EtcdTrial>of()) {
                try (EtcdRig rig = new EtcdRig(newDirectory(), PEERS)) {
                    trial.run(rig);
                }
            }
        }
    }

    private static List<Build> builds() {
        return Stream.of(
                        new Build("0.6.0", new ShippedImages(BuildHome.ofRelease("bbe56507")), 3_600),
                        new Build("current", new ShippedImages(BuildHome.PATH), 3_600))
                .filter(build -> isChosen(build.name))
                .toList();
    }

    private static boolean isChosen(String system) {
        return System.getProperty("gm.systems", system).contains(system);
    }

    private OverloadRig rig(Build build, int pods) throws Exception {
        return new OverloadRig(newDirectory(), launch(build, PROCESSORS), BuildHome.PATH, pods, "pods");
    }

    private NodeLaunch launch(Build build, int processors) throws Exception {
        return new ApiServerProcess(newDirectory(), PEERS).accessFor(build.images.node(processors));
    }

    private Path newDirectory() throws IOException {
        return Files.createTempDirectory(directory, "trial");
    }

    private static double cpuMillis(List<Long> pids) {
        return CpuTime.of(pids).toNanos() / 1e6;
    }

    private void record(String system, String what, double figure) {
        figures.computeIfAbsent(what + ", " + system, _ -> new ArrayList<>()).add(Math.round(figure * 10) / 10.0);
    }

    @AfterEach
    void printMedians() {
        figures.forEach((what, all) -> System.out.println(String.format(
                Locale.ROOT,
                "%s: %s, of %s",
                what,
                all.stream().sorted().toList().get(all.size() / 2),
                all)));
    }
}
