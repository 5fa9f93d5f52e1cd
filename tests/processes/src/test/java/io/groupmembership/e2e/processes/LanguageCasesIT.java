package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.processes.ProbeProcess.Kind;
import io.groupmembership.e2e.processes.ProbeProcess.Language;
import io.groupmembership.e2e.processes.ProbeProcess.Manner;
import io.groupmembership.e2e.processes.ProbeProcess.Settings;
import io.groupmembership.protocol.ShardHash;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The libraries for Java, Python and Go pass the same scenarios: faults, keys, the view and bad input. */
@Tag("long")
@Needs({"root", "go", "python"})
class LanguageCasesIT extends Scenarios {
    private static final int MAX_STREAMS = 32;

    @ParameterizedTest
    @EnumSource(names = {"LEAD", "JOB", "SHARDS", "HANDLER"})
    void javaHandsOverAsTheOthersDo(Kind kind) throws Exception {
        handOverAndBack(Language.JAVA, kind);
    }

    @ParameterizedTest
    @MethodSource("languagesAndKinds")
    void workOutlastsRenewalsButNotTheLeaseOfAFrozenAgent(Language language, Kind kind) throws Exception {
        // longer than QUICK, because a busy machine must not end the first term
        createGroup(Map.of("intervalMillis", 500, "misses", 10));
        Application a = join("a", language, kind, Manner.CLEAN);
        long first = a.probe().awaitStart(1);
        await("the term outlasts a lease")
                .during(Duration.ofSeconds(5))
                .atMost(Nodes.TIMEOUT)
                .until(() -> a.probe().token() == first);
        assertThat(a.probe().lines("stopping")).isEmpty();

        a.agent().signal(Signal.STOP);

        a.probe().awaitLine("stopped", 1);
        assertThat(a.probe().token()).isZero();
        group.awaitRemoval("a");
        a.agent().signal(Signal.CONT);
        assertThat(a.probe().awaitStart(2)).isGreaterThan(first);
    }

    @ParameterizedTest
    @MethodSource("languagesAndKinds")
    void aProgramWaitsForItsAgentAndOutlivesIt(Language language, Kind kind) throws Exception {
        createGroup(Group.QUICK);
        int port = FreePorts.next();
        ProbeProcess probe = probe(new Settings(language, kind, Manner.CLEAN), port);
        assertThat(probe.token()).isZero();
        AgentProcess agent = agent("a", port, Map.of());
        long first = probe.awaitStart(1);

        agent.kill();

        probe.awaitLine("stopped", 1);
        agent("a", port, Map.of());
        await("a new token").atMost(Nodes.TIMEOUT).until(() -> probe.token() > first);
    }

    @ParameterizedTest
    @MethodSource("languagesAndKinds")
    void closingWaitsForTheWorkAndThenGivesThePromiseBack(Language language, Kind kind) throws Exception {
        createGroup(ENDLESS);
        ProbeProcess a = join("a", language, kind, Manner.HELD).probe();
        long first = a.awaitStart(1);
        ProbeProcess b = join("b", language, kind, Manner.CLEAN).probe();

        a.tell("close");

        a.awaitLine("stopping", 1);
        assertThat(a.token()).isZero();
        if (kind == Kind.LEAD) {
            drain("a", true);
        }
        assertStandsBy(b);
        assertThat(a.lines("closed")).isEmpty();
        a.tell("release");
        assertThat(a.awaitLine("closed", 1)).isEmpty();
        assertThat(b.awaitStart(1)).isGreaterThan(first);
    }

    @ParameterizedTest
    @MethodSource("languagesAndKinds")
    void aStopThatFailsIsNotAcknowledged(Language language, Kind kind) throws Exception {
        createGroup(ENDLESS);
        ProbeProcess a = join("a", language, kind, Manner.FAILING).probe();
        a.awaitStart(1);
        ProbeProcess b = join("b", language, kind, Manner.CLEAN).probe();

        drain("a", true);

        a.errors().await("can't be stopped");
        assertStandsBy(b);
    }

    @ParameterizedTest
    @MethodSource("languagesAndKinds")
    void aStopThatHangsDelaysTheNextMemberAndClosingOnlyForALease(Language language, Kind kind) throws Exception {
        createGroup(Group.QUICK);
        ProbeProcess a = join("a", language, kind, Manner.HELD).probe();
        long first = a.awaitStart(1);
        ProbeProcess b = join("b", language, kind, Manner.CLEAN).probe();

        drain("a", true);

        assertThat(b.awaitStart(1)).isGreaterThan(first);
        a.tell("close");
        // Java's close() has no error
        assertThat(a.awaitLine("closed", 1)).endsWith(language == Language.JAVA ? "" : "the work has not stopped");
        assertThat(a.lines("stopped")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aProgramThatOnlyAsksForTheTokenKeepsItsPromiseUntilItCloses(Language language) throws Exception {
        createGroup(ENDLESS);
        Application a = join("a", language, Kind.TOKEN, Manner.CLEAN);
        long first = a.agent().incarnation();
        await("a leads").atMost(Nodes.TIMEOUT).until(() -> a.probe().token() == first);
        ProbeProcess b = join("b", language, Kind.LEAD, Manner.CLEAN).probe();

        drain("a", true);

        await("a stands by").atMost(Nodes.TIMEOUT).until(() -> a.probe().token() == 0);
        assertStandsBy(b);
        a.probe().tell("close");
        assertThat(b.awaitStart(1)).isGreaterThan(first);
    }

    @ParameterizedTest
    @EnumSource
    void aProgramLeadsIfItsAgentHasNoRoomForAStream(Language language) throws Exception {
        createGroup(ENDLESS);
        int port = FreePorts.next();
        long token = agent("a", port, Map.of()).incarnation();
        List<Socket> streams = new ArrayList<>();
        try {
            for (int i = 0; i <= MAX_STREAMS; i++) {
                Socket stream = new Socket(InetAddress.getLoopbackAddress(), port);
                streams.add(stream);
                assertThat(watch(stream)).isEqualTo(i < MAX_STREAMS ? "HTTP/1.1 200" : "HTTP/1.1 429");
            }

            ProbeProcess probe = probe(new Settings(language, Kind.LEAD, Manner.CLEAN), port);

            assertThat(probe.awaitStart(1)).isEqualTo(token);
            assertThat(probe(new Settings(language, Kind.JOB, Manner.CLEAN), port)
                            .awaitStart(1))
                    .isEqualTo(token);
        } finally {
            for (Socket stream : streams) {
                stream.close();
            }
        }
    }

    /** Returns the beginning of the answer. */
    private static String watch(Socket stream) throws IOException {
        stream.setSoTimeout((int) Nodes.TIMEOUT.toMillis());
        stream.getOutputStream()
                .write("GET /v1/self?watch=true HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        return new String(stream.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @MethodSource("languagesAndKinds")
    void aContainerThatStartsAfterTheJoinGetsANewMembership(Language language, Kind kind) throws Exception {
        createGroup(Map.of("intervalMillis", 500, "misses", 10));
        int port = FreePorts.next();
        AgentProcess sidecar =
                agent("a", port, Map.of("GM_POD_UID", UUID.randomUUID().toString()));
        long previous = sidecar.incarnation();
        List<String> container = List.of("unshare", "--pid", "--fork", "--kill-child", "--mount-proc");

        ProbeProcess probe = probe(new Settings(language, kind, Manner.CLEAN, 1, container), port);

        assertThat(probe.awaitStart(1)).isGreaterThanOrEqualTo(sidecar.incarnationAfter(previous));
    }

    @ParameterizedTest
    @EnumSource
    void aProgramOwnsTheKeysOfItsShardsAlsoAfterTheCountChanges(Language language) throws Exception {
        createGroup(ENDLESS);
        divide(4);
        int port = FreePorts.next();
        agent("a", port, Map.of());
        ProbeProcess probe = probe(new Settings(language, Kind.SHARDS, Manner.CLEAN, 1, List.of()), port);
        String[] grant = probe.awaitLine("start", 1).split(" ", -1);

        // the table of the manual
        assertThat(probe.ask("hash 256 user-1")).isEqualTo("228");
        assertThat(probe.ask("hash 256 user-2")).isEqualTo("207");
        assertThat(probe.ask("hash 65536 user-1")).isEqualTo("35300");
        assertThat(probe.ask("hash 1000 user-1")).isEqualTo("52");
        assertThat(probe.ask("hash 256 ")).isEqualTo("66");
        assertThat(probe.ask("hash 256 Grüße")).isEqualTo("151");
        assertOwnsOnly(probe, grant, 4);

        divide(3);

        String[] next = probe.awaitLine("start", 2).split(" ", -1);
        assertThat(probe.lines("stopped")).containsExactly(grant[0]);
        assertThat(Long.parseLong(next[1])).isGreaterThan(Long.parseLong(grant[1]));
        assertOwnsOnly(probe, next, 3);
    }

    private static void assertOwnsOnly(ProbeProcess probe, String[] grant, int count) throws IOException {
        for (int i = 0; i < 12; i++) {
            String key = "user-" + i;
            String shard = String.valueOf(ShardHash.shardOf(key, count));
            String token = shard.equals(grant[0]) ? grant[1] : "0";
            assertThat(probe.ask("key " + key)).as(key).isEqualTo(token);
            assertThat(probe.ask("token " + shard)).as("shard " + shard).isEqualTo(token);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSecondMemberGetsItsShareAndTheOtherShardsGoOn(Language language) throws Exception {
        createGroup(ENDLESS);
        divide(8);
        ProbeProcess a = join("a", language, Kind.SHARDS, Manner.CLEAN).probe();
        a.awaitLine("start", 8);

        ProbeProcess b = join("b", language, Kind.SHARDS, Manner.CLEAN).probe();

        b.awaitLine("start", 4);
        assertThat(b.lines("start"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .containsExactlyInAnyOrderElementsOf(a.lines("stopped"));
        assertThat(a.lines("start")).hasSize(8);
    }

    @ParameterizedTest
    @EnumSource
    void aProgramReadsTheView(Language language) throws Exception {
        createGroup(Group.SLOW_HEARTBEATS);
        Application a = join("a", language, Kind.TOKEN, Manner.CLEAN);
        agent("b", FreePorts.next(), Map.of("GM_METADATA", "zone=eu-1"));
        group.join(node(), "c", "127.0.0.1:" + FreePorts.next(), "tcp");
        drain("b", true);
        amend("c", Map.of("ready", false));
        var view = group.view();
        List<String> members = view.get("members")
                .valueStream()
                .map(one -> one.get("address").asText() + "," + one.get("incarnation"))
                .toList();

        assertThat(a.probe().ask("view"))
                .isEqualTo(
                        "default/%s %s a a,%s,0,1, b,%s,1,1,eu-1 c,%s,0,0,",
                        group.name(), view.get("view"), members.get(0), members.get(1), members.get(2));

        a.agent().kill();
        assertThat(a.probe().ask("view")).startsWith("error: ").contains("127.0.0.1");
    }

    @ParameterizedTest
    @EnumSource
    void tooManyShardsAreRefused(Language language) throws Exception {
        ProbeProcess probe =
                probe(new Settings(language, Kind.SHARDS, Manner.CLEAN, 65_537, List.of()), FreePorts.next());

        assertThat(probe.exitStatus()).isNotZero();
        assertThat(probe.errors().afterExit()).contains("must be 1 to 65536", "not 65537");
    }

    @ParameterizedTest
    @EnumSource
    void aProgramWhoseAgentDoesNotListenAsksNoOtherAgent(Language language) throws Exception {
        List<String> environment = List.of("env", "-u", "GM_AGENT", "GM_NO_LISTEN=true");
        ProbeProcess probe = probe(new Settings(language, Kind.LEAD, Manner.CLEAN, 1, environment), FreePorts.next());

        assertThat(probe.exitStatus()).isNotZero();
        assertThat(probe.errors().afterExit()).contains("start gm join with --listen");
    }

    static List<Arguments> functionsThatACallDoesNotRun() {
        return List.of(
                Arguments.of("async def work(term): pass", "work must not be async"),
                Arguments.of("def work(term): yield", "work must not be a generator"),
                Arguments.of("async def work(term): yield", "work must not be a generator"));
    }

    @ParameterizedTest
    @MethodSource("functionsThatACallDoesNotRun")
    void pythonRefusesAFunctionThatACallDoesNotRun(String function, String error) {
        for (String holder : List.of("Lease", "Shards")) {
            String program = """
                import sys; sys.path.insert(0, sys.argv[1]); import groupmembership
                %s
                groupmembership.%s(work, agent="http://127.0.0.1:%d")
                """.formatted(function, holder, FreePorts.next());

            assertThatThrownBy(() ->
                            Toolchains.run(directory, "python3", "-B", "-c", program, Toolchains.PYTHON.toString()))
                    .hasMessageContaining(error);
        }
    }

    @ParameterizedTest
    @MethodSource("functionsThatACallDoesNotRun")
    void pythonReportsSuchAFunctionBehindAWrapper(String function, String error) throws Exception {
        createGroup(ENDLESS);
        int port = FreePorts.next();
        agent("a", port, Map.of());
        String program = """
                import logging, os, sys; sys.path.insert(0, sys.argv[1]); import groupmembership
                class FirstError(logging.StreamHandler):
                    def emit(self, record): super().emit(record); os._exit(0)
                logging.basicConfig(level=logging.ERROR, handlers=[FirstError()])
                %s
                groupmembership.Lease(lambda term: work(term), job="j", agent="http://127.0.0.1:%d").wait()
                """.formatted(function, port);

        assertThat(Toolchains.run(directory, "python3", "-B", "-c", program, Toolchains.PYTHON.toString()))
                .contains(error);
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "GO"})
    void anInvalidUrlIsRefused(Language language) throws Exception {
        String address = "127.0.0.1:" + FreePorts.next();
        for (String url :
                List.of(address, "https://" + address, "http://" + address + "/v1", "http://127.0.0.1:70000")) {
            ProbeProcess probe = probe(new Settings(language, Kind.LEAD, Manner.CLEAN), url);

            assertThat(probe.exitStatus()).isNotZero();
            assertThat(probe.errors().afterExit()).contains("the agent's URL must look like", url);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFunctionThatCrashesIsCalledAgainWithItsToken(Language language) throws Exception {
        createGroup(ENDLESS);
        ProbeProcess probe = join("a", language, Kind.JOB, Manner.CRASHING).probe();

        assertThat(probe.awaitStart(2)).isEqualTo(probe.awaitStart(1));
        probe.errors().await("the work has crashed");
    }
}
