package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A group that outlasts 100 s, with real agents and commands. Prints how long each handover takes. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"root", "iptables", "cc"})
class OutlastIT {
    private static final Duration OUTAGE = Duration.ofSeconds(90);
    private static final Duration LEASE = Duration.ofSeconds(150);

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    private interface Fault {
        void strike() throws Exception;
    }

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    private static GmRun gm(String... arguments) throws IOException, InterruptedException {
        GmRun run = GmRun.of(directory, Map.of("GM_SERVER", cluster.urls()), arguments);
        assertThat(run.status()).as("%s", run).isZero();
        return run;
    }

    private static Writers group(String name) throws IOException, InterruptedException {
        assertThat(gm("policy", name, "--outlast", "100s").out()).contains("replaced after about 150 s");
        return Writers.of(cluster, new Group(cluster, name), directory);
    }

    /** Returns the run of the first one. */
    private static Writers.Run twoWriters(Writers writers) throws IOException {
        writers.join("a", "plain").agent().incarnation();
        writers.join("b", "plain").agent().incarnation();
        return writers.awaitRun(0, 1);
    }

    @Test
    void commandsKeepTheirProcessesAndTokensWhileAllNodesAreDown() throws Exception {
        // the policy comes after the members, as it does for most users
        Writers writers = Writers.of(cluster, new Group(cluster, "outage"), directory);
        Writers.Run leader = twoWriters(writers);
        gm("policy", "outage", "--outlast", "100s");
        Writers owners = group("owners");
        gm("shards", "owners", "--count", "2");
        AgentProcess owner =
                owners.join("a", List.of("--per-shard", "--", "sleep", "600")).agent();
        await().atMost(Nodes.TIMEOUT).until(() -> count(owner, "started ") == 2);
        await("the next heartbeats bring the long lease")
                .during(Duration.ofSeconds(6))
                .atMost(Nodes.TIMEOUT)
                .until(leader.agent()::isAlive);
        JsonNode before = writers.group().view();

        cluster.killAll();
        await().during(OUTAGE).atMost(OUTAGE.multipliedBy(2)).until(() -> count(leader.agent(), "stopped ") == 0);
        cluster.startAll();

        // until the lease from before the outage is over
        await().during(Duration.ofSeconds(35))
                .atMost(OUTAGE)
                .until(() -> leader.agent().linesWith("stopp", "fenced").isEmpty()
                        && owner.linesWith("stopp", "fenced").isEmpty());
        assertThat(writers.journal().tokens()).containsExactly(leader.token());
        assertThat(writers.journal().alive(leader.token())).hasSize(1);
        assertThat(Group.incarnations(writers.group().view())).isEqualTo(Group.incarnations(before));
        assertThat(count(owner, "started ")).isEqualTo(2);
    }

    private static long count(AgentProcess agent, String beginning) {
        return agent.linesWith(beginning).stream()
                .filter(line -> line.startsWith(beginning))
                .count();
    }

    /** Each wait is limited to less than half of the lease. */
    @Test
    void onlyALostMachineCostsTheLease() throws Exception {
        Writers lost = group("lost");
        Writers.Run ofLost = twoWriters(lost);
        long lostMicros = nowMicros();
        ofLost.agent().kill();

        timeCommand("drain", (writers, run) -> () -> writers.drain(run.member()));
        timeCommand("eviction", (writers, _) -> () -> evict(writers));
        timeCommand(
                "move of the lead",
                (writers, _) -> () ->
                        cluster.apis().getFirst().post(writers.group().path() + "/leaders", Map.of("memberId", "b")));
        timeCommand("crash of the command", (writers, run) -> () -> Signal.KILL.to(writers.commandOf(run)));
        timeCommand("kill of the agent", (_, run) -> () -> run.agent().signal(Signal.KILL));
        timePolling("drain", (writers, member) -> () -> writers.drain(member));
        timePolling("eviction", (writers, _) -> () -> evict(writers));
        timePolling("stop of the agent", (_, member) -> member.agent()::terminate);

        await().atMost(LEASE.multipliedBy(2))
                .until(() -> lost.journal().tokens().size() > 1);
        print("lost machine", lostMicros, lost, lost.awaitSuccessor(ofLost));
    }

    private static void evict(Writers writers) throws IOException, InterruptedException {
        assertThat(cluster.apis().getFirst().delete(writers.group().member("a")).status())
                .isEqualTo(202);
    }

    private static void timeCommand(String what, BiFunction<Writers, Writers.Run, Fault> fault) throws Exception {
        Writers writers = group(what.replace(' ', '-'));
        Writers.Run first = twoWriters(writers);
        long begunMicros = nowMicros();

        fault.apply(writers, first).strike();

        print(what, begunMicros, writers, writers.awaitSuccessor(first));
        if (what.equals("eviction")) {
            first.agent().incarnationAfter(first.token());
            assertThat(writers.group().awaitRemoval("a").path("reason").asText())
                    .isEqualTo("evicted");
        }
        writers.end();
    }

    private static void timePolling(String what, BiFunction<Writers, Writers.Member, Fault> fault) throws Exception {
        Writers writers = group("polls-" + what.replace(' ', '-'));
        Writers.Member a = writers.join("a", List.of());
        a.agent().incarnation();
        Writers.Member b = writers.join("b", List.of());
        b.agent().incarnation();
        long promisedNanos = a.api()
                .get("/v1/self?wait=leader")
                .json()
                .required("leaseEndsBoottimeNanos")
                .asLong();
        long begunNanos = BootClock.system().nanos();

        fault.apply(writers, a).strike();

        await().atMost(Nodes.TIMEOUT)
                .until(() -> b.api().get("/v1/self").json().path("leader").asBoolean());
        long nowNanos = BootClock.system().nanos();
        assertThat(nowNanos).as("the promise is over").isGreaterThan(promisedNanos);
        System.out.printf(
                Locale.ROOT,
                "outlast: %s beside an application that polls: %.1f s%n",
                what,
                (nowNanos - begunNanos) / 1e9);
        if (!what.equals("drain")) {
            assertThat(writers.group().awaitRemoval("a").path("reason").asText())
                    .isEqualTo("evicted");
        }
        writers.end();
    }

    private static long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    private static void print(String what, long begunMicros, Writers writers, Writers.Run next) throws IOException {
        long micros = writers.journal().lines().stream()
                .filter(line -> line.token() == next.token())
                .findFirst()
                .orElseThrow()
                .micros();
        System.out.printf(Locale.ROOT, "outlast: %s: %.2f s%n", what, (micros - begunMicros) / 1e6);
    }
}
