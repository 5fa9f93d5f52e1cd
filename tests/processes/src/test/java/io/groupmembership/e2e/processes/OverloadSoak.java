package io.groupmembership.e2e.processes;

import static io.groupmembership.e2e.processes.OverloadRig.TIMEOUT;
import static io.groupmembership.e2e.processes.OverloadRig.secondsSince;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Measures what other people's load does to leaders, with this build, with 0.6.0 and with etcd. It prints the figures.
 * It fails if two copies of a command overlap, or if this build does not recover.
 */
@ExtendWith(StartedResources.class)
@Needs({"root", "cc"})
class OverloadSoak {
    private static final int LOAD_SECONDS = 35;
    private static final int MILLICORES = 300;

    /** Nodes that have just started compile for a while. */
    private static final Duration SETTLING = Duration.ofSeconds(5);

    enum Versions {
        RELEASED,
        RELEASED_AGENTS,
        CURRENT
    }

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"RELEASED, 100, 5", "CURRENT, 100, 5", "CURRENT, 100, 50", "RELEASED, 300, 50", "CURRENT, 300, 50"})
    void rollOut(Versions versions, int millicores, int perSecond) throws Exception {
        try (OverloadRig rig = startPods(versions, 1_000, millicores)) {
            measure(
                    versions,
                    rig,
                    millicores + "m, a roll-out of " + perSecond + " a second",
                    () -> rig.crowd.replace(perSecond, LOAD_SECONDS));
            if (versions == Versions.CURRENT) {
                measureRest(rig.pids(), 10);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RELEASED", "CURRENT"})
    void joins(Versions versions) throws Exception {
        try (OverloadRig rig = start(versions, launch(versions), 1_000, MILLICORES)) {
            // about what the nodes can take, and five times that
            for (int perSecond : List.of(40, 200)) {
                measure(versions, rig, perSecond + " joins a second", () -> rig.crowd.add(perSecond, 15));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RELEASED", "CURRENT"})
    void largeWrites(Versions versions) throws Exception {
        byte[] value = new byte[512 * 1024];
        try (OverloadRig rig = start(versions, launch(versions), 1_000, MILLICORES)) {
            measure(versions, rig, "32 writers of 512 KiB", () -> {
                Instant begun = Instant.now();
                LongAdder written = new LongAdder();
                try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
                    IntStream.range(0, 32).forEach(writer -> {
                        var _ = writers.submit(() -> {
                            while (secondsSince(begun) < LOAD_SECONDS) {
                                written.add(rig.send(writer % 3, "PUT", "kv/" + writer, value) ? 1 : 0);
                            }
                            return writer;
                        });
                    });
                }
                print("%d values were written", written.sum());
                return rig.crowd.counts();
            });
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RELEASED", "CURRENT"})
    void slowDisks(Versions versions) throws Exception {
        NodeLaunch usual = launch(versions);
        Path disk = directory.resolve("disk");
        Path java = Files.writeString(
                directory.resolve("java"),
                "#!/bin/sh%nLD_PRELOAD='%s' DISK='%s' exec '%s' \"$@\"%n"
                        .formatted(CLibrary.compile(directory, "disk"), disk, usual.java()));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        NodeLaunch launch = new NodeLaunch(
                java, usual.nodeJar(), usual.jvmArguments(), usual.aotCache(), usual.extraJvmArguments());
        try (OverloadRig rig = start(versions, launch, 1_000, MILLICORES)) {
            Files.writeString(disk, "100");
            measure(
                    versions,
                    rig,
                    "syncs of 100 ms, a roll-out of 50 a second",
                    () -> rig.crowd.replace(50, LOAD_SECONDS));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RELEASED", "CURRENT"})
    void slowTokenReviews(Versions versions) throws Exception {
        Path credentials = directory.resolve("credentials");
        try (FakeApiServer server = new FakeApiServer(credentials)) {
            server.allowAllAfter(Duration.ZERO);
            NodeLaunch launch = launch(versions)
                    .with(
                            "-Dgm.access=kubernetes",
                            "-Dgm.kubernetes-url=" + server.url(),
                            "-Dgm.kubernetes-credentials=" + credentials);
            try (OverloadRig rig = start(versions, launch, 1_000, MILLICORES)) {
                server.allowAllAfter(Duration.ofSeconds(1));
                measure(
                        versions,
                        rig,
                        "token reviews of 1 s, a roll-out of 50 a second",
                        () -> rig.crowd.replace(50, LOAD_SECONDS));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RELEASED", "RELEASED_AGENTS"})
    void pause(Versions versions) throws Exception {
        try (OverloadRig rig = start(versions, launch(versions), 5_000, MILLICORES)) {
            pause(rig.pids());
            measureRecovery(versions, rig, "a pause of 15 s");
        }
    }

    /** These share a cluster, because its members take minutes to join. */
    @Test
    void rollOutThenPauseThenRestart() throws Exception {
        Versions versions = Versions.CURRENT;
        try (OverloadRig rig = startPods(versions, 5_000, MILLICORES)) {
            measure(
                    versions,
                    rig,
                    "5,000 agents, a roll-out of 50 a second",
                    () -> rig.crowd.replace(50, LOAD_SECONDS));
            measureRest(rig.pids(), 10);
            pause(rig.pids());
            measureRecovery(versions, rig, "a pause of 15 s");
            pause(rig.pids());
            Instant killed = Instant.now();
            rig.restart(MILLICORES);
            measureRecovery(
                    versions, rig, "a pause of 15 s and a restart of " + Math.round(secondsSince(killed)) + " s");
        }
    }

    @ParameterizedTest
    @CsvSource({"RELEASED_AGENTS, 10000", "CURRENT, 10000", "CURRENT, 90000"})
    void idleMembers(Versions versions, int members) throws Throwable {
        try (OverloadRig rig = rig(versions, launch(versions), members)) {
            for (int joined = 0; joined < members; joined += 10_000) {
                join(versions.name(), rig.crowd, 10_000, rig.pids());
            }
            hold(rig, members == 10_000 ? 300 : 600);
            if (members == 10_000) {
                rig.limit(300);
            }
            measureFault(rig, "a pause of 15 s", () -> pause(rig.pids()));
            measureFault(rig, "a node's death", () -> rig.kill(2));
            freezeCrowd(rig);
            assertRecovers(versions, rig);
        }
    }

    /** As when a zone fails, but leaves the nodes and the leaders alone. */
    private static void freezeCrowd(OverloadRig rig) throws Exception {
        Instant begun = Instant.now();
        Signal.STOP.to(List.of(rig.crowd.process().pid()));
        Thread.sleep(TIMEOUT);
        print(
                "the crowd freezes: leaders ran nothing for up to %.1f s; then %s",
                rig.bystanders.idleSeconds(begun), rig.metrics("gm_members .*"));
    }

    private static void hold(OverloadRig rig, int seconds) throws Exception {
        print("after the joins: %s", rig.crowd.counts());
        measureRest(rig.pids(), seconds);
        print(
                "then: %s, %s",
                rig.crowd.counts(), rig.metrics("gm_(members|watchers) .*|jvm_memory_used_bytes.area=.heap.*"));
    }

    @Test
    void etcdAtRest() throws Exception {
        try (EtcdRig rig = new EtcdRig(directory, System.getProperty("gm.peers"))) {
            // two cores are full at about 4,500 sessions
            join("etcd", rig.crowd, Integer.getInteger("gm.sessions", 2_500), rig.pids());
            measureRest(rig.pids(), 90);
            print("then: %s", rig.crowd.counts());
        }
    }

    @ParameterizedTest
    @CsvSource({"100, 5", "100, 50", "300, 50"})
    void etcdRollOut(int millicores, int perSecond) throws Exception {
        try (EtcdRig rig = new EtcdRig(directory, System.getProperty("gm.peers"))) {
            join("etcd", rig.crowd, 1_000, rig.pids());
            rig.limit(millicores);
            CrowdProcess.Counts counts = rig.crowd.replace(perSecond, LOAD_SECONDS);
            print(
                    "etcd, %dm, a roll-out of %d a second: %.1f joins a second, all are in %s later, %d sessions lost",
                    millicores,
                    perSecond,
                    (counts.joins() - 1_000.0) / LOAD_SECONDS,
                    timeUntilComplete(rig.crowd),
                    rig.crowd.counts().lostLeases());
        }
    }

    @Test
    void etcdPause() throws Exception {
        try (EtcdRig rig = new EtcdRig(directory, System.getProperty("gm.peers"))) {
            join("etcd", rig.crowd, 5_000, rig.pids());
            rig.limit(MILLICORES);
            pause(rig.pids());
            print(
                    "etcd, a pause of 15 s: all are back after %s, %d sessions lost",
                    timeUntilComplete(rig.crowd), rig.crowd.counts().lostLeases());
        }
    }

    /** With an AOT cache that was trained with TLS, as in the image. It is kept until the node is built again. */
    private NodeLaunch launch(Versions versions) throws Exception {
        NodeLaunch pod =
                DefaultPod.launch(versions == Versions.RELEASED ? BuildHome.ofRelease("bbe56507") : BuildHome.PATH);
        Path cache = pod.nodeJar().resolveSibling("pod.aot");
        if (cache.toFile().lastModified() < pod.nodeJar().toFile().lastModified()) {
            Path arguments = Files.write(directory.resolve("node.args"), pod.extraJvmArguments());
            String java = pod.java().toString();
            Process training = new ProcessBuilder(
                            java,
                            "-Dgm.home=" + BuildHome.PATH,
                            "-jar",
                            BuildHome.PATH
                                    .resolve("cli/bench/target/groupmembership-bench.jar")
                                    .toString(),
                            "train",
                            "cluster",
                            "--pods",
                            "--node",
                            java,
                            arguments.toString(),
                            pod.nodeJar().toString(),
                            cache.toString())
                    .redirectErrorStream(true)
                    .start();
            String output = training.inputReader().readAllAsString();
            assertThat(training.waitFor()).as(output).isZero();
        }
        return new NodeLaunch(
                        pod.java(), pod.nodeJar(), pod.jvmArguments(), Optional.of(cache), pod.extraJvmArguments())
                .with("-Dgm.access=open");
    }

    private OverloadRig rig(Versions versions, NodeLaunch launch, int members) throws Exception {
        return new OverloadRig(
                directory,
                launch,
                versions == Versions.CURRENT ? BuildHome.PATH : BuildHome.ofRelease("bbe56507"),
                members);
    }

    private OverloadRig start(Versions versions, NodeLaunch launch, int members, int millicores) throws Exception {
        return settle(versions, rig(versions, launch, members), members, millicores);
    }

    /**
     * Starts this build's agents with one URL each, as in pods. With three URLs, a join takes four TLS handshakes, and
     * the load tool needs more CPU time for a fast rollout than the nodes do.
     */
    private OverloadRig startPods(Versions nodes, int members, int millicores) throws Exception {
        return settle(
                nodes, new OverloadRig(directory, launch(nodes), BuildHome.PATH, members, "pods"), members, millicores);
    }

    private static OverloadRig settle(Versions versions, OverloadRig rig, int members, int millicores)
            throws Exception {
        join(versions.name(), rig.crowd, members, rig.pids());
        rig.handOver();
        Thread.sleep(SETTLING);
        rig.limit(millicores);
        return rig;
    }

    private static void join(String name, CrowdProcess crowd, int members, List<Long> nodes) throws IOException {
        int first = crowd.join(1).joins();
        Instant begun = Instant.now();
        Duration cpu = CpuTime.of(nodes);
        assertThat(crowd.join(members - 1).joins()).isEqualTo(first + members - 1);
        print(
                "%s, no quota: %d join in %.1f s, and each costs the nodes %.1f ms",
                name, members, secondsSince(begun), CpuTime.of(nodes).minus(cpu).toMillis() / (double) members);
    }

    private static void pause(List<Long> pids) throws InterruptedException {
        Signal.STOP.to(pids);
        Thread.sleep(Duration.ofSeconds(15));
        Signal.CONT.to(pids);
    }

    /** Prints the average of the nodes, for each ten seconds and as the median of those. */
    private static void measureRest(List<Long> nodes, int seconds) throws InterruptedException {
        List<Long> millicores = new ArrayList<>();
        Thread.sleep(SETTLING);
        while (millicores.size() < seconds / 10) {
            Duration before = CpuTime.of(nodes);
            Thread.sleep(Duration.ofSeconds(10));
            millicores.add(CpuTime.of(nodes).minus(before).toMillis() / 10 / nodes.size());
        }
        print(
                "at rest, a node uses %dm: %s",
                millicores.stream().sorted().toList().get(millicores.size() / 2), millicores);
    }

    /** Also counts the TCP connections that this machine accepts from the fault until 20 s after the recovery. */
    private static void measureFault(OverloadRig rig, String title, Executable fault) throws Throwable {
        long connections = acceptedConnections();
        int lostLeases = rig.crowd.counts().lostLeases();
        Instant begun = Instant.now();
        fault.execute();
        String recovery = timeUntilComplete(rig.crowd);
        Thread.sleep(Duration.ofSeconds(20));
        print(
                "%s: all are back after %s; %d leases lost; %d new connections; leaders ran nothing for up to %.1f s",
                title,
                recovery,
                rig.crowd.counts().lostLeases() - lostLeases,
                acceptedConnections() - connections,
                rig.bystanders.idleSeconds(begun));
    }

    private static long acceptedConnections() throws IOException {
        List<List<String>> table = Files.readAllLines(Path.of("/proc/net/snmp")).stream()
                .filter(line -> line.startsWith("Tcp:"))
                .map(line -> List.of(line.split(" ")))
                .toList();
        return Long.parseLong(table.getLast().get(table.getFirst().indexOf("PassiveOpens")));
    }

    private static void measureRecovery(Versions versions, OverloadRig rig, String title) throws Exception {
        try (KubeletProbes probes = rig.probe()) {
            FutureTask<String> leaders = inBackground(() -> timeUntil(rig.bystanders::allRun));
            String streams = timeUntilComplete(rig.crowd);
            print(
                    "%s, %s: leaders run after %s, streams are back after %s; %s",
                    versions, title, leaders.get(), streams, failures(probes));
        }
        assertRecovers(versions, rig);
    }

    /** Hands the lead over again and again while the load runs. */
    private static void measure(Versions versions, OverloadRig rig, String title, Callable<CrowdProcess.Counts> load)
            throws Exception {
        Instant begun = Instant.now();
        CrowdProcess.Counts before = rig.crowd.counts();
        AtomicBoolean isOver = new AtomicBoolean();
        try (KubeletProbes probes = rig.probe()) {
            FutureTask<List<Double>> handovers = inBackground(() -> {
                List<Double> seconds = new ArrayList<>();
                for (Thread.sleep(SETTLING); !isOver.get(); Thread.sleep(SETTLING)) {
                    seconds.add(rig.handOver());
                }
                return seconds.stream().sorted().toList();
            });
            double rate = (load.call().joins() - before.joins()) / secondsSince(begun);
            isOver.set(true);
            String complete = timeUntilComplete(rig.crowd);
            print(
                    "%s, %s: %d of 4 leaders stopped, for up to %.1f s; %d leases lost; handovers %s s; %.1f joins a second, all are in %s later; %s",
                    versions,
                    title,
                    rig.bystanders.stopped(),
                    rig.bystanders.idleSeconds(begun),
                    rig.crowd.counts().lostLeases() - before.lostLeases(),
                    handovers.get(),
                    rate,
                    complete,
                    failures(probes));
        }
        assertRecovers(versions, rig);
    }

    private static void assertRecovers(Versions versions, OverloadRig rig) throws IOException {
        assertThat(rig.bystanders.pair().crowdedRuns()).isEmpty();
        if (versions == Versions.CURRENT) {
            await("all leaders run").atMost(TIMEOUT).until(rig.bystanders::allRun);
        }
    }

    private static String failures(KubeletProbes probes) {
        return "failed probes: " + probes.notLive + " of liveness, " + probes.notReady + " of readiness";
    }

    private static String timeUntilComplete(CrowdProcess crowd) throws Exception {
        String time = timeUntil(() -> crowd.counts().absent() == 0);
        int absent = crowd.counts().absent();
        return absent == 0 ? time : time + " (" + absent + " are missing)";
    }

    private static String timeUntil(Callable<Boolean> condition) throws Exception {
        for (Instant begun = Instant.now(); secondsSince(begun) < TIMEOUT.toSeconds(); Thread.sleep(500)) {
            if (condition.call()) {
                return Math.round(secondsSince(begun)) + " s";
            }
        }
        return "over " + TIMEOUT.toSeconds() + " s";
    }

    private static <T> FutureTask<T> inBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private static void print(String format, Object... arguments) {
        System.out.println(String.format(Locale.ROOT, format, arguments));
    }
}
