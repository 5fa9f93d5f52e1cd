package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.heartbeat.RequestProof;
import io.groupmembership.protocol.lease.Candidacy.Role;
import io.groupmembership.protocol.lease.Promises;
import io.groupmembership.sidecar.FakeMonitor;
import io.groupmembership.sidecar.FakeNode;
import io.groupmembership.sidecar.FakeNode.Answer;
import io.groupmembership.sidecar.FakeNode.Seen;
import io.groupmembership.sidecar.cluster.NodeList;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an agent that leads with token 17 asks of a scripted node. */
@Tag("slow")
class LeadTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final String GIVE_UP = "{\"lead\":false,\"token\":17}";

    private final StatusBoard board = StatusBoard.withLease("payments/a", _ -> {}, BootClock.system());
    private final StopRequest stop = new StopRequest();
    private final List<String> said = new CopyOnWriteArrayList<>();
    private FakeNode node;
    private Membership membership;
    private CompletableFuture<Membership.Ending> ending;

    @BeforeEach
    void join() throws IOException {
        node = new FakeNode().onJoinAdmit(17, 3);
        NodeList nodes = new NodeList(List.of(node.address()), new Random(1));
        GroupPath path = new GroupPath("default", "payments", "a");
        ErrorLines errors = new ErrorLines(said::add);
        JoinLoop.Addresses place = new JoinLoop.Addresses("10.0.0.1:7000", "udp", "10.0.0.1:7118");
        JoinLoop joinLoop = new JoinLoop(
                nodes,
                path,
                _ -> place,
                new JoinLoop.Manner(Role.UNCHECKED, false, true, Optional.of(Duration.ZERO)),
                Map.of(),
                stop,
                errors,
                new Random(2));
        membership =
                new Membership(nodes, path, joinLoop, board, stop, errors, new Random(3), new Heartbeats() {}, false);
        ending = CompletableFuture.supplyAsync(membership::live, Thread.ofVirtual()::start);
        await().until(() -> node.watchesSeen().size() == 1);
    }

    @AfterEach
    void close() {
        stop.request(Duration.ZERO);
        node.close();
    }

    private void lead(Duration lease) {
        node.event(
                "snapshot",
                3,
                FakeNode.view(3, "a", "a", 17).replace("\"memberId\":\"x\"", '"' + PodRun.METADATA + "\":\"app=1\""));
        await().until(() -> board.now().view() == 3);
        confirm(lease);
    }

    private void confirm(Duration lease) {
        board.confirmed(17, board.nanos() + lease.toNanos(), DatagramPath.UDP);
    }

    /** A reader that has been told that the member leads. */
    private Readers.Reader promised(String name) {
        Readers.Reader reader = board.readers().open(name, OptionalLong.empty());
        assertThat(reader.answer().orElseThrow().self().leads()).isTrue();
        return reader;
    }

    private void acknowledge(Readers.Reader reader) {
        board.readers()
                .acknowledge("app", reader.answer().orElseThrow().receipt().orElseThrow());
    }

    private void drained(long view, boolean drained) {
        node.event("view", view, """
                {"view":%d,"leader":"a","joined":[],"left":[],"amended":[{"memberId":"a","incarnation":17,"drained":%s,\
                "ready":true,"leadOrder":17}]}""".formatted(view, drained));
        await().until(() -> board.now().view() == view);
    }

    private List<String> amendments() {
        return node.amendments().stream().map(Seen::body).toList();
    }

    private List<String> goodbyes() throws Exception {
        stop.request(Duration.ofSeconds(5));
        ending.get(10, TimeUnit.SECONDS);
        return node.seen("DELETE").stream()
                .map(seen -> seen.path().substring(seen.path().indexOf('?')))
                .toList();
    }

    @Test
    void changesOfADrainedLeaderDoNotPostponeTheHandover() {
        lead(Duration.ofSeconds(3));
        long promisedUntil = board.nanos() + Duration.ofSeconds(2).toNanos();
        promised(Promises.UNNAMED);
        drained(4, true);
        confirm(LONG);
        drained(5, true);

        await().until(() -> amendments().contains(GIVE_UP));
        assertThat(board.nanos()).isGreaterThan(promisedUntil);
    }

    @Test
    void aRepeatedJoinLosesNeitherAViewNorTheHandover() {
        lead(LONG);
        Readers.Reader reader = promised("app");
        drained(4, true);
        node.onJoin(Answer.of(200, FakeNode.joined(17, 9, FakeMonitor.key(2))));
        membership.askForKey();
        await().until(() -> node.watchesSeen().size() == 2);
        assertThat(node.watchesSeen().getLast().lastEventId()).isEqualTo("4");
        assertThat(amendments()).isEmpty();

        acknowledge(reader);

        await().until(() -> amendments().contains(GIVE_UP));
    }

    @Test
    void requestsProveTheHeartbeatKeyAndARefusalKeepsItsReason() {
        node.onAmend(Answer.of(503, FakeNode.problem(503, "the API server is away", null, null)));
        lead(LONG);
        drained(4, true);
        await().until(() -> amendments().size() == 2);

        for (Seen seen :
                List.of(node.watchesSeen().getFirst(), node.amendments().getFirst())) {
            byte[] body = seen.body().getBytes(StandardCharsets.UTF_8);
            assertThat(seen.proof())
                    .isEqualTo(RequestProof.of(FakeMonitor.KEY, "a", 17, seen.method(), seen.path(), body)
                            .text());
        }
        assertThat(said).anyMatch(line -> line.matches(".*can't give up the lead: .*: the API server is away"));
    }

    @Test
    void aMemberFollowsItsGroupWhileNoNodeCanDecideOnItsRepeatedJoin() {
        node.onJoin(Answer.of(503, "{}"));
        membership.askForKey();

        await().until(() -> node.watchesSeen().size() == 2);
        lead(LONG);
        assertThat(board.now().leads()).isTrue();
    }

    @Test
    void aTokenThatWasOfferedIsGivenUpEvenIfTheDrainIsUndone() {
        lead(LONG);
        promised("app");
        drained(4, true);
        drained(5, false);
        assertThat(board.now().leads()).isFalse();

        board.readers().close("app");

        await().until(() -> amendments().contains(GIVE_UP));
    }

    @Test
    void anOldNodeGetsTheOldRequestWithTheSameKeyAndARefusalIsNotTakenForDone() {
        node.onAmend(Answer.of(403, "{}")).onAmend(Answer.of(400, "{}"));
        lead(LONG);
        drained(4, true);

        await().until(() -> amendments().size() >= 3);
        assertThat(amendments()).startsWith(GIVE_UP, GIVE_UP, "{\"lead\":false}");
        assertThat(node.amendments())
                .extracting(Seen::idempotencyKey)
                .doesNotContainNull()
                .containsOnly(node.amendments().getFirst().idempotencyKey());
    }

    @Test
    void aLeaderThatHasPromisedNothingLeavesAtOnce() throws Exception {
        lead(LONG);

        assertThat(goodbyes()).containsExactly("?incarnation=17");
    }

    @Test
    void aLeaderWithAPromiseIsRevokedAndDrained() throws Exception {
        node.onLeave(Answer.of(202, "{}"));
        lead(LONG);
        promised(Promises.UNNAMED);

        assertThat(goodbyes()).containsExactly("?revoke=17");
        assertThat(amendments()).containsExactly("{\"drained\":true}");
    }

    @Test
    void theEndOfTheCommandEndsItsPromises() throws Exception {
        lead(LONG);
        promised(Promises.UNNAMED);
        promised("app").disconnected();
        stop.knowsApplication(() -> true);

        assertThat(goodbyes()).containsExactly("?incarnation=17");
    }

    @Test
    void aConnectedReaderKeepsItsPromiseAfterTheCommand() throws Exception {
        lead(LONG);
        promised("other");
        stop.knowsApplication(() -> true);

        assertThat(goodbyes()).containsExactly("?revoke=17&running=true");
    }

    @Test
    void aReaderThatAcknowledgesLetsTheLeaderLeave() throws Exception {
        lead(LONG);
        Readers.Reader reader = promised("app");
        stop.request(Duration.ofSeconds(5));
        await().until(() -> reader.answer().orElseThrow().receipt().isPresent());

        acknowledge(reader);

        assertThat(goodbyes()).containsExactly("?incarnation=17");
    }

    @Test
    void aSilentStreamIsReplacedIfHeartbeatsCarryALaterView() {
        lead(LONG);
        node.raw(": the last sign of life\n\n");

        board.heardOf(17, 4, Duration.ofMillis(100).toNanos());

        await().until(() -> node.watchesSeen().size() >= 2);
        assertThat(node.watchesSeen().getLast().lastEventId()).isEqualTo("3");
    }

    @Test
    void aSilentStreamIsReplacedIfTheLeaseHasRunOut() {
        lead(Duration.ofMillis(100));
        node.raw(": the last sign of life\n\n");

        await().until(() -> node.watchesSeen().size() >= 2);
    }

    @Test
    void aLaterRecoveryEpochMakesTheAgentJoinAsANewInstance() {
        lead(LONG);
        node.onJoinAdmit((1L << 40) + 18, (1L << 40) + 2);

        board.heardOf(17, (1L << 40) + 1, 0);

        await().until(() -> board.now().incarnation() == (1L << 40) + 18);
        assertThat(node.seen("POST")).extracting(Seen::body).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aProcessOfKubectlExecGetsNoLeaseAndEndsNone() {
        board.readers().whenLaterProcessAsks(new Readers.LaterProcess(membership::joinAnew, membership::askAboutRun));
        node.onJoin(Answer.of(200, FakeNode.joined(17, 3)));
        lead(LONG);
        long later = board.nanos() + Duration.ofMillis(20).toNanos();

        Self told = board.readers()
                .open(Promises.UNNAMED, OptionalLong.of(later))
                .answer()
                .orElseThrow()
                .self();

        assertThat(told.state()).isEqualTo(MemberState.JOINING);
        await().until(() -> node.seen("POST").size() == 2);
        assertThat(node.seen("POST").getLast().body())
                .as("the same join, so that the nodes check the pod")
                .isEqualTo(node.seen("POST").getFirst().body());
        assertThat(board.now().leads()).isTrue();
    }
}
