package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.processes.ProbeProcess.Kind;
import io.groupmembership.e2e.processes.ProbeProcess.Language;
import io.groupmembership.e2e.processes.ProbeProcess.Manner;
import io.groupmembership.e2e.processes.ProbeProcess.Settings;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The libraries for Java, Python and Go pass the same scenarios: other clocks, failing work, jobs, watches and fakes. */
@Tag("long")
@Needs({"root", "go", "python"})
class LanguageWorkIT extends Scenarios {
    /** A lease of 5 s. A busy machine must not end a term. */
    private static final Map<String, Integer> SHORT = Map.of("intervalMillis", 500, "misses", 10, "seats", 1);

    static Stream<Arguments> languagesAndFunctions() {
        return withShards(Kind.JOB);
    }

    private ProbeProcess withClockOffset(int seconds, Language language, Kind kind, int port) throws Exception {
        List<String> container = List.of("unshare", "--time", "--boottime=" + seconds, "--fork", "--kill-child");
        return probe(new Settings(language, kind, Manner.CLEAN, 1, container), port);
    }

    @ParameterizedTest
    @MethodSource("languagesAndKinds")
    void aTermEndsInTimeWithAnotherClockAlsoIfAnswersAreReadLate(Language language, Kind kind) throws Exception {
        createGroup(SHORT);
        int portOfA = FreePorts.next();
        int portOfB = FreePorts.next();
        AgentProcess agent = agent("a", portOfA, Map.of());
        ProbeProcess a = withClockOffset(-60, language, kind, portOfA);
        a.awaitStart(1);

        // renewals pile up unread while the other member starts
        a.signal(Signal.STOP);
        agent("b", portOfB, Map.of());
        ProbeProcess b = withClockOffset(10_000_000, language, kind, portOfB);
        b.awaitLine("ready", 1);
        agent.signal(Signal.STOP);
        b.awaitStart(1);
        a.signal(Signal.CONT);

        await("a has no token")
                .during(Duration.ofSeconds(1))
                .failFast(() -> a.token() != 0)
                .until(() -> a.lines("stopped").size() == 1);
        assertThat(a.lines("start")).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("languagesAndFunctions")
    void workThatKeepsFailingMovesOnAndShows(Language language, Kind kind) throws Exception {
        createGroup(ENDLESS);
        ProbeProcess a = join("a", language, kind, Manner.CRASHING).probe();
        long first = a.awaitStart(1);
        ProbeProcess b = join("b", language, kind, Manner.CLEAN).probe();

        assertThat(a.awaitStart(3)).isEqualTo(first);
        assertThat(b.awaitStart(1)).isGreaterThan(first);
        if (kind == Kind.JOB) {
            awaitOutput("members", "the leader's work has failed in the application of a");
        } else {
            awaitOutput("shards", "shard 0 on a");
        }
    }

    private void awaitOutput(String command, String text) {
        await(text)
                .atMost(Nodes.TIMEOUT)
                .untilAsserted(() -> assertThat(
                                GmRun.of(directory, Map.of(), command, group.name(), "--server", cluster.urls())
                                        .toString())
                        .contains(text));
    }

    @Test
    void aJavaListenerThatFailsKeepsTheLeadButShows() throws Exception {
        createGroup(ENDLESS);
        ProbeProcess a = join("a", Language.JAVA, Kind.LEAD, Manner.CRASHING).probe();
        long token = a.awaitStart(1);

        awaitOutput("members", "with token " + token);

        assertThat(a.token()).isEqualTo(token);
        assertThat(a.lines("start")).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void resigningHandsOverOnlyOnceTheWorkHasStopped(Language language) throws Exception {
        createGroup(ENDLESS);
        ProbeProcess a = join("a", language, Kind.JOB, Manner.HELD).probe();
        long first = a.awaitStart(1);
        ProbeProcess b = join("b", language, Kind.JOB, Manner.CLEAN).probe();

        assertThat(a.ask("resign")).isEqualTo("0");
        assertStandsBy(b);
        a.tell("release");

        assertThat(b.awaitStart(1)).isGreaterThan(first);
    }

    @ParameterizedTest
    @EnumSource
    void aNamedJobRunsInOneProcessOfAMember(Language language) throws Exception {
        createGroup(SHORT);
        int port = FreePorts.next();
        long token = agent("a", port, Map.of("GM_STOP_GRACE", "1m")).incarnation();
        Settings worker = new Settings(language, Kind.JOB, Manner.HELD);
        ProbeProcess first = probe(worker, port);
        first.awaitStart(1);
        ProbeProcess second = probe(worker, port);
        assertThat(probe(new Settings(language, Kind.LEAD, Manner.CLEAN), port).awaitStart(1))
                .as("another job")
                .isEqualTo(token);

        first.tell("close");
        assertStandsByForALease(second);
        first.tell("release");
        assertThat(second.awaitStart(1)).isEqualTo(token);

        ProbeProcess third = probe(worker, port);
        assertStandsBy(third);
        second.end();
        assertThat(third.awaitStart(1)).isEqualTo(token);
    }

    private static void assertStandsByForALease(ProbeProcess probe) {
        await("it stands by")
                .during(Duration.ofSeconds(6))
                .atMost(Nodes.TIMEOUT)
                .failFast(() -> !probe.lines("start").isEmpty())
                .until(() -> probe.token() == 0);
    }

    /** The server answers as every released agent does: it ignores the job. */
    @ParameterizedTest
    @EnumSource
    void aNamedJobDoesNotRunWithoutAnExplicitGrant(Language language) throws Exception {
        HttpServer agent = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        agent.createContext("/v1/self", exchange -> {
            byte[] body = """
     {"state":"member","incarnation":17,"token":17,"leader":true,"leaseRemainingMillis":60000,\
     "leaseEndsBoottimeNanos":70000000000,"clock":"boottime"}""".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        agent.start();
        try {
            int port = agent.getAddress().getPort();
            ProbeProcess named = probe(new Settings(language, Kind.JOB, Manner.CLEAN), port);
            ProbeProcess asking = probe(new Settings(language, Kind.TOKEN, Manner.CLEAN), port);
            await("a process without a job leads").atMost(Nodes.TIMEOUT).until(() -> asking.token() == 17);

            named.errors().await("the job report can't run: upgrade the agent");
            assertStandsBy(named);
        } finally {
            agent.stop(0);
        }
    }

    @ParameterizedTest
    @MethodSource("languagesAndFunctions")
    void aHandoverWaitsForTheGraceTimeButNoLonger(Language language, Kind kind) throws Exception {
        createGroup(SHORT);
        int port = FreePorts.next();
        agent("a", port, Map.of("GM_STOP_GRACE", "8s"));
        ProbeProcess a = probe(new Settings(language, kind, Manner.HELD), port);
        a.awaitStart(1);
        ProbeProcess b = join("b", language, kind, Manner.CLEAN).probe();

        long begunNanos = System.nanoTime();
        drain("a", true);
        b.awaitStart(1);

        assertThat(Duration.ofNanos(System.nanoTime() - begunNanos)).isGreaterThan(Duration.ofMillis(7_900));
        assertThat(a.lines("stopped")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aStopThatFailsCostsALeaseAndNotTheGraceTime(Language language) throws Exception {
        createGroup(SHORT);
        int port = FreePorts.next();
        agent("a", port, Map.of("GM_STOP_GRACE", "1h"));
        long first =
                probe(new Settings(language, Kind.JOB, Manner.FAILING), port).awaitStart(1);
        ProbeProcess b = join("b", language, Kind.JOB, Manner.CLEAN).probe();

        drain("a", true);

        assertThat(b.awaitStart(1)).isGreaterThan(first);
    }

    @ParameterizedTest
    @EnumSource
    void aMemberThatShutsDownGetsNoTrafficAndLeadsUntilItsWorkHasStopped(Language language) throws Exception {
        createGroup(ENDLESS);
        int port = FreePorts.next();
        // its check fails from the signal on, as when a server closes its port
        Path closed = directory.resolve(group.name());
        AgentProcess agent = AgentProcess.join(
                directory,
                cluster.urls(),
                group.name(),
                "a",
                "--listen",
                "127.0.0.1:" + port,
                "--address",
                "127.0.0.1:" + FreePorts.next(),
                "--check",
                "test ! -e " + closed,
                "--stop-grace",
                "10m",
                "--check-interval",
                "100ms",
                "--",
                "sh",
                "-c",
                "trap 'touch " + closed + "; echo signalled' TERM; echo running; while sleep 0.1; do :; done");
        ProbeProcess a = probe(new Settings(language, Kind.JOB, Manner.CLEAN), port);
        long first = a.awaitStart(1);
        ProbeProcess b = join("b", language, Kind.JOB, Manner.CLEAN).probe();
        agent.awaitOutput("running");

        agent.terminate();
        agent.awaitOutput("signalled");
        JsonNode view = group.awaitView(
                "a is not ready", one -> !one.at("/members/0/ready").asBoolean(true));
        assertThat(view.at("/members/0/drained").asBoolean()).isFalse();
        assertStandsBy(b);
        assertThat(a.token()).isEqualTo(first);
        a.tell("close");

        assertThat(b.awaitStart(1)).isGreaterThan(first);
        assertThat(agent.isAlive()).isTrue();
        agent.end();
    }

    @Test
    void aShutdownThatHangsKeepsTheLeadOnlyForTheGraceTimeIfItsCheckFails() throws Exception {
        createGroup(ENDLESS);
        int port = FreePorts.next();
        Path open = directory.resolve(group.name());
        AgentProcess agent = AgentProcess.join(
                directory,
                cluster.urls(),
                group.name(),
                "a",
                "--listen",
                "127.0.0.1:" + port,
                "--check",
                "test -e " + open,
                "--stop-grace",
                "5s",
                "--",
                "sh",
                "-c",
                "trap 'rm $0' TERM; touch $0; while sleep 0.1; do :; done",
                open.toString());
        long first =
                probe(new Settings(Language.GO, Kind.JOB, Manner.CLEAN), port).awaitStart(1);
        ProbeProcess b = join("b", Language.GO, Kind.JOB, Manner.CLEAN).probe();

        agent.terminate();

        assertThat(b.awaitStart(1)).isGreaterThan(first);
        agent.end();
    }

    @ParameterizedTest
    @EnumSource
    void aPodThatIsBeingDeletedGetsNoTrafficAndLeadsUntilItsWorkHasStopped(Language language) throws Exception {
        createGroup(ENDLESS);
        int port = FreePorts.next();
        String uid = UUID.randomUUID().toString();
        agent("a", port, Map.of("GM_POD_UID", uid));
        ProbeProcess a = probe(new Settings(language, Kind.JOB, Manner.CLEAN), port);
        long first = a.awaitStart(1);
        ProbeProcess b = join("b", language, Kind.JOB, Manner.CLEAN).probe();
        assertThat(a.ask("serving")).isEqualTo("a b");

        amend(
                "a",
                Map.of(
                        "metadata",
                        group.view().withObject("/members/0/metadata").put(PodRun.TERMINATING, "true")));

        assertThat(b.ask("serving")).isEqualTo("b");
        assertStandsBy(b);
        assertThat(a.token()).isEqualTo(first);
        a.tell("close");
        assertThat(b.awaitStart(1)).isGreaterThan(first);
    }

    @ParameterizedTest
    @EnumSource
    void aWatchHasEveryViewInOrderAlsoAfterABreak(Language language) throws Exception {
        createGroup(Group.SLOW_HEARTBEATS);
        int port = FreePorts.next();
        AgentProcess agent = agent("a", port, Map.of());
        ProbeProcess probe = probe(new Settings(language, Kind.SHARDS, Manner.CLEAN), port);
        probe.tell("watch");
        probe.awaitLine("view", 1);

        agent.kill();
        group.join(node(), "b", "127.0.0.1:" + FreePorts.next(), "tcp");
        group.join(node(), "c", "127.0.0.1:" + FreePorts.next(), "tcp");
        drain("c", true);
        assertThat(node().delete(group.member("b")).status()).isEqualTo(200);
        agent("d", port, Map.of("GM_METADATA", "zone=eu-1"));

        assertThat(probe.awaitLine("view", 6)).isEqualTo(probe.ask("view"));
        assertThat(probe.lines("view"))
                .map(line -> Long.valueOf(line.split(" ", -1)[1]))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("languagesAndFunctions")
    void aTestGivesAndTakesWorkWithoutAnAgent(Language language, Kind kind) throws Exception {
        group = new Group(cluster, "fake");
        ProbeProcess probe = probe(new Settings(language, kind, Manner.CLEAN), FreePorts.next());
        assertThat(probe.token()).isZero();

        long first = Long.parseLong(probe.ask("give"));
        assertThat(probe.token()).isEqualTo(first).isEqualTo(probe.awaitStart(1));
        probe.ask("take");

        assertThat(probe.lines("stopped")).hasSize(1);
        assertThat(probe.token()).isZero();
        assertThat(Long.parseLong(probe.ask("give"))).isGreaterThan(first);
        probe.tell("close");
        assertThat(probe.awaitLine("closed", 1)).isEmpty();
    }
}
