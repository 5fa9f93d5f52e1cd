package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.leaders.ShardOwners;
import io.groupmembership.e2e.leaders.ShardOwners.Owner;
import io.groupmembership.protocol.client.Shards;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Real agents divide shards among Java applications, and among commands. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs("cc")
class ShardsIT {
    private static final Map<String, Integer> POLICY = Map.of("intervalMillis", 1_000, "misses", 6);

    /** Logs its start, its end, and an overlap: the lock lives as long as any of its processes. */
    private static final String WORKER = """
        exec 9>"$0/lock-$GM_SHARD"
        flock -n 9 || echo "overlap $GM_SHARD" >>"$0/log"
        echo "start $GM_SHARD $GM_FENCING_TOKEN $GM_MEMBER_ID $$" >>"$0/log"
        (trap '' TERM; setsid sleep 600 &)
        exec sleep 600
        """;

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;
    private final Map<String, AgentProcess> agents = new HashMap<>();
    private final ShardOwners owners = new ShardOwners();

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    @AfterEach
    void end() throws InterruptedException {
        owners.end();
        for (AgentProcess agent : agents.values()) {
            // not by force, which would leave the commands' daemons behind
            agent.terminate();
            agent.exitStatus();
        }
        assertThat(owners.newViolations()).isEmpty();
    }

    private static GmRun gm(String... arguments) throws Exception {
        return GmRun.of(directory, Map.of("GM_SERVER", cluster.urls()), arguments);
    }

    private static Group group(String name, int shards) throws Exception {
        assertThat(gm("shards", name, "--count", Integer.toString(shards)).status())
                .isZero();
        return new Group(cluster, name).withPolicy(POLICY);
    }

    private AgentProcess agent(String id) {
        return Objects.requireNonNull(agents.get(id));
    }

    private Owner application(Group group, String id) throws IOException {
        return owners.add(id, localApi(group, id));
    }

    private URI localApi(Group group, String id) throws IOException {
        String address = "127.0.0.1:" + FreePorts.next();
        agents.put(id, AgentProcess.join(directory, cluster.urls(), group.name(), id, "--listen", address));
        agent(id).incarnation();
        return URI.create("http://" + address);
    }

    private static void awaitShards(Owner owner, int count) {
        await().atMost(Nodes.TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> owner.started().size(), size -> size == count);
    }

    private static void drain(Group group, String id, boolean drained) throws Exception {
        assertThat(cluster.apis()
                        .getFirst()
                        .post(group.member(id), Map.of("drained", drained))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void shardsFollowTheApplicationsThatWork() throws Exception {
        Group group = group("java", 256);
        Owner a = application(group, "a");
        Owner b = application(group, "b");
        awaitShards(a, 128);
        awaitShards(b, 128);
        assertThat(gm("shards", "java").out())
                .contains("256 of 256 shards owned")
                .containsPattern("\\na .* 128 ");
        String owner = a.shards().tokenOf("user-1").isPresent() ? "a" : "b";
        assertThat(gm("shards", "java", "--key", "user-1").out()).containsPattern("user-1 +228 +" + owner);

        int shard = a.started().iterator().next();
        String token = "java:" + shard + ":" + a.shards().token(shard).orElseThrow();
        assertThat(gm("kv", "put", "offset", "1", "--if-owner", token).status()).isZero();
        agent("a").signal(Signal.STOP);
        awaitShards(b, 256);
        assertThat(a.started()).isEmpty();
        assertThat(gm("kv", "put", "offset", "2", "--if-owner", token).status()).isEqualTo(6);

        agent("a").signal(Signal.CONT);
        b.shards().close();
        awaitShards(a, 256);

        assertThat(gm("shards", "java", "--count", "3").status()).isZero();
        awaitShards(a, 3);
        agent("a").terminate();
        assertThat(group.awaitRemoval("a").path("reason").asText()).isEqualTo("left");
        assertThat(gm("shards", "java").out()).contains("0 of 3 shards owned: no member");
        assertThat(gm("shards", "java", "--key", "user-1").err()).contains("has no owner: no member");
    }

    @Test
    void anErrorOfTheHandlerDoesNotEndItsCalls() throws Exception {
        List<String> calls = new CopyOnWriteArrayList<>();
        Shards.Handler broken = new Shards.Handler() {
            @Override
            public void start(int shard, long token) {
                calls.add("start " + shard);
                throw new NoClassDefFoundError("Worker");
            }

            @Override
            public void stop(int shard) {
                calls.add("stop " + shard);
            }
        };

        try (Shards _ = Shards.of(localApi(group("broken", 2), "a"), broken)) {
            await().atMost(Nodes.TIMEOUT).until(() -> calls.contains("start 1"));
        }

        assertThat(calls).startsWith("start 0", "stop 0", "start 1", "stop 1");
    }

    /** Prints the time from the old owner's stop to the new owner's start. */
    @Test
    void aDrainHandsOverAtOnceWhicheverNodeLeads() throws Exception {
        Group group = group("drains", 1);
        List<Owner> both = List.of(application(group, "0"), application(group, "1"));
        int rounds = Boolean.getBoolean("gm.soak") ? 1_000 : 20;
        for (int round = 0; round <= rounds; round++) {
            drain(group, Integer.toString(round % 2), false);
            drain(group, Integer.toString(1 - round % 2), true);
            awaitShards(both.get(round % 2), 1);
        }
        List<Duration> gaps = owners.newGaps();
        assertThat(gaps).hasSizeGreaterThanOrEqualTo(rounds);
        print("handovers", gaps);

        String leader = cluster.leader();
        cluster.kill(leader);
        cluster.restart(leader);
        both.getFirst().shards().close();
        await().atMost(Nodes.TIMEOUT).ignoreExceptions().untilAsserted(() -> drain(group, "1", false));
        awaitShards(both.getLast(), 1);
    }

    /** Prints the time from the removal to the start of the last shard. */
    @Test
    void theShardsOfACrashedMemberStartAfterItsRemoval() throws Exception {
        Group group = group("crashes", 100).withPolicy(Group.QUICK);
        Owner successor = application(group, "heir");
        List<Duration> times = new ArrayList<>();
        for (int left = Boolean.getBoolean("gm.soak") ? 21 : 1; left > 0; left--) {
            String id = "owner-" + left;
            Owner owner = application(group, id);
            drain(group, "heir", true);
            awaitShards(owner, 100);
            drain(group, "heir", false);

            agent(id).signal(Signal.KILL);

            awaitShards(successor, 100);
            times.add(Duration.between(group.awaitRemovalTime(id), successor.startedAt()));
            owner.shards().close();
        }
        assertThat(times).allMatch(Duration::isPositive);
        print("crashes", times);
    }

    private static void print(String what, List<Duration> times) {
        List<Duration> sorted = times.stream().sorted().toList();
        System.out.printf(
                Locale.ROOT,
                "%d %s: median %.1f ms, p99 %.1f ms%n",
                sorted.size(),
                what,
                sorted.get(sorted.size() / 2).toNanos() / 1e6,
                sorted.get(sorted.size() * 99 / 100).toNanos() / 1e6);
    }

    private Path commands(Group group, String id) throws IOException {
        Path files = Files.createDirectories(directory.resolve(group.name()));
        String[] options = {
            "--per-shard", "--stop-time", "300ms", "--stop-grace", "300ms", "--", "sh", "-c", WORKER, files.toString()
        };
        agents.put(id, AgentProcess.join(directory, cluster.urls(), group.name(), id, options));
        return files.resolve("log");
    }

    /** The latest start of each shard: its token, member and process. */
    private static Map<String, List<String>> starts(Path log) throws IOException {
        Map<String, List<String>> starts = new TreeMap<>();
        for (String line : Files.exists(log) ? Files.readAllLines(log) : List.<String>of()) {
            List<String> words = List.of(line.split(" ", -1));
            assertThat(words.getFirst()).as(line).isEqualTo("start");
            List<String> before = starts.put(words.get(1), words.subList(2, 5));
            assertThat(Long.parseLong(words.get(2)))
                    .isGreaterThanOrEqualTo(before == null ? 1 : Long.parseLong(before.getFirst()));
        }
        return starts;
    }

    private static void awaitCommands(Path log, String member, long count) {
        await(member + " runs " + count)
                .atMost(Nodes.TIMEOUT)
                .until(() -> starts(log).values().stream()
                                .filter(start -> start.get(1).equals(member))
                                .count()
                        == count);
    }

    @Test
    void aCommandRunsOnceForEachShardWhateverHappensToItsAgent() throws Exception {
        Group group = group("commands", 4);
        Path log = commands(group, "a");
        commands(group, "b");
        awaitCommands(log, "a", 2);
        awaitCommands(log, "b", 2);

        Map<String, List<String>> before = starts(log);
        ProcessHandle.of(Long.parseLong(Objects.requireNonNull(before.get("0")).get(2)))
                .orElseThrow()
                .destroyForcibly();
        await("it starts again").atMost(Nodes.TIMEOUT).until(() -> !starts(log).equals(before));
        assertThat(starts(log)).containsEntry("1", before.get("1")).containsEntry("3", before.get("3"));

        agent("a").signal(Signal.STOP);
        awaitCommands(log, "b", 4);
        agent("a").signal(Signal.CONT);
        agent("b").signal(Signal.KILL);
        awaitCommands(log, "a", 4);

        commands(group, "c");
        agent("c").incarnation();
        agent("a").terminate();
        assertThat(agent("a").exitStatus()).isZero();
        awaitCommands(log, "c", 4);
        agent("c").terminate();
        assertThat(agent("c").exitStatus()).isZero();
    }

    @Test
    void aShardThatKeepsFailingIsNamedAndMovesOnRequest() throws Exception {
        Group group = group("failing", 2);
        agents.put(
                "bad",
                AgentProcess.join(
                        directory, cluster.urls(), "failing", "bad", "--per-shard", "--", "sh", "-c", "exit 7"));
        String named = "2 shards keep failing, such as shard 0 on bad with exit code 7";
        await().atMost(Nodes.TIMEOUT).until(() -> gm("shards", "failing").out(), out -> out.contains(named));
        assertThat(gm("check").out()).contains("in default/failing, " + named);
        agent("bad").terminate();
        assertThat(agent("bad").exitStatus()).isZero();

        agents.put(
                "bad",
                AgentProcess.join(
                        directory, cluster.urls(), "failing", "bad", "--per-shard", "--move-failing", "--", "false"));
        await().atMost(Nodes.TIMEOUT)
                .until(() -> gm("shards", "failing").out(), out -> out.contains("2 shards keep failing"));
        awaitCommands(commands(group, "good"), "good", 2);

        assertThat(gm("shards", "failing").out())
                .contains("2 of 2 shards owned\n", "2 shards have failed and moved", "FAILED HERE")
                .containsPattern("\\nbad .* 0 .*0-1\\n");
    }

    @Test
    void anAgentSaysThatItsGroupHasNoShardsAndWaitsForThem() throws Exception {
        Path log = commands(new Group(cluster, "late"), "a");
        agent("a").awaitOutput("the group has no shards");

        assertThat(gm("shards", "late", "--count", "2").status()).isZero();

        awaitCommands(log, "a", 2);
        assertThat(agent("a").linesWith("the group has no shards")).hasSize(1);
    }

    @Test
    void aMemberRunsAtMost256Commands() throws Exception {
        Path log = commands(group("many", 300), "a");

        awaitCommands(log, "a", 256);

        assertThat(gm("shards", "many").out()).contains("256 of 300 shards owned", "add members");
        agent("a").terminate();
        assertThat(agent("a").exitStatus()).isZero();
        assertThat(starts(log).values())
                .noneMatch(
                        start -> ProcessHandle.of(Long.parseLong(start.get(2))).isPresent());
    }
}
