package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.heartbeat.RequestProof;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.sidecar.FakeMonitor;
import io.groupmembership.sidecar.FakeNode;
import io.groupmembership.sidecar.FakeNode.Answer;
import io.groupmembership.sidecar.FakeNode.Seen;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.rules.command.CommandController;
import io.groupmembership.sidecar.rules.command.CommandRun;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.promise.Promises;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** What an agent that leads with token 17 asks of a scripted node. */
@Tag("slow")
class LeadTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final String GIVE_UP = "{\"lead\":false,\"token\":17}";

    private final List<String> said = new CopyOnWriteArrayList<>();
    private LockedAgentState state;
    private FakeNode node;
    private final TestSettings settings = new TestSettings();
    private FutureTask<LifecycleAction.End> ending;

    @BeforeEach
    void join(TestInfo test) throws IOException {
        settings.hasCommand = test.getDisplayName().contains("TheCommand");
        state = settings.state(BootClock.system(), _ -> {}, said::add);
        node = new FakeNode().onJoinAdmit(17, 3);
        NodeList nodes = new NodeList(List.of(node.address()), new Random(1));
        MemberPaths paths = new MemberPaths("default", "payments", "a");
        LifecycleLoop membership = new LifecycleLoop(
                nodes, paths, state, Map.of(), _ -> AgentStateDriver.ADDRESSES, new HeartbeatTarget() {});
        ending = new FutureTask<>(membership::run);
        Thread.ofVirtual().start(ending);
        await().until(() -> node.watchesSeen().size() == 1);
    }

    @AfterEach
    void close() {
        stop(Duration.ZERO);
        node.close();
    }

    private void lead(Duration lease) {
        node.event(
                OwnState.EVENT,
                0,
                FakeNode.ownState(3, true, false, true, 17).replace("\"later\"", "\"boundToRun\":true,\"later\""));
        await().until(() -> state.apply(agent -> agent.lifecycle().isInformed()));
        confirm(lease);
    }

    private void confirm(Duration lease) {
        AgentStateDriver.confirmed(state, 17, state.snapshot().atNanos() + lease.toNanos(), DatagramPath.UDP);
    }

    /** A reader that has been told that the member leads. */
    private ReaderRegistry.Reader promised(String name) {
        ReaderRegistry.Reader reader = state.apply(agent -> agent.readers().open(name, OptionalLong.empty()));
        assertThat(answer(reader).self().leads()).isTrue();
        return reader;
    }

    private ReaderRegistry.Answer answer(ReaderRegistry.Reader reader) {
        return state.apply(_ -> reader.answer()).orElseThrow();
    }

    private void acknowledge(ReaderRegistry.Reader reader) {
        long receipt = answer(reader).receipt().orElseThrow();
        state.update(agent -> agent.readers().acknowledge("app", receipt));
    }

    private void commandEnds() {
        state.update(agent -> ((CommandController.Instruction.Start)
                        agent.commands().next().orElseThrow())
                .run()
                .onStatus(CommandRun.Status.RUNNING.ended(0, Optional.empty())));
    }

    private void stop(Duration timeout) {
        state.update(agent -> agent.lifecycle().stop(timeout));
    }

    private void drained(long view, boolean drained) {
        node.state(view, true, drained, true, 17);
        await().until(() -> state.snapshot().view() == view);
    }

    private List<String> amendments() {
        return node.amendments().stream().map(Seen::body).toList();
    }

    private List<String> goodbyes() throws Exception {
        stop(Duration.ofSeconds(5));
        ending.get(10, TimeUnit.SECONDS);
        return node.seen("DELETE").stream()
                .map(seen -> seen.path().substring(seen.path().indexOf('?')))
                .toList();
    }

    @Test
    void changesOfADrainedLeaderDoNotPostponeTheHandover() {
        lead(Duration.ofSeconds(3));
        long promisedUntil = state.snapshot().atNanos() + Duration.ofSeconds(2).toNanos();
        promised(Promises.UNNAMED);
        drained(4, true);
        confirm(LONG);
        drained(5, true);

        await().until(() -> amendments().contains(GIVE_UP));
        assertThat(state.snapshot().atNanos()).isGreaterThan(promisedUntil);
    }

    @Test
    void aNodeThatNeedsThreeSecondsForEachAnswerGetsTheTimeInTheEnd() {
        node.amendAfter(Duration.ofSeconds(3));
        lead(LONG);
        drained(4, true);

        await().atMost(Duration.ofSeconds(30)).until(() -> amendments().size() >= 3);
        assertThat(state.<Duration>apply(
                        agent -> agent.lifecycle().leadRequests().timeout()))
                .isGreaterThan(Duration.ofSeconds(3));
    }

    @Test
    void aRepeatedJoinLosesNeitherAViewNorTheHandover() {
        lead(LONG);
        ReaderRegistry.Reader reader = promised("app");
        drained(4, true);
        node.onJoin(Answer.of(200, FakeNode.joined(17, 9, FakeMonitor.key(2))));
        state.update(agent -> agent.lifecycle().requestKey());
        await().until(() -> node.watchesSeen().size() == 2);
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
        state.update(agent -> agent.lifecycle().requestKey());

        await().until(() -> node.watchesSeen().size() == 2);
        lead(LONG);
        assertThat(state.snapshot().leads()).isTrue();
    }

    @Test
    void aTokenThatWasOfferedIsGivenUpEvenIfTheDrainIsUndone() {
        lead(LONG);
        promised("app");
        drained(4, true);
        drained(5, false);
        assertThat(state.snapshot().leads()).isFalse();

        state.update(agent -> agent.readers().close("app"));

        await().until(() -> amendments().contains(GIVE_UP));
    }

    @Test
    void aRefusalOfAHandoverIsNotTakenForDone() {
        node.onAmend(Answer.of(403, "{}")).onAmend(Answer.of(400, "{}"));
        lead(LONG);

        drained(4, true);

        await().until(() -> amendments().size() >= 3);
        assertThat(amendments()).containsOnly(GIVE_UP);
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
        ReaderRegistry.Reader gone = promised("app");
        state.update(_ -> gone.onDisconnected());
        commandEnds();

        assertThat(goodbyes()).containsExactly("?incarnation=17");
    }

    @Test
    void aConnectedReaderKeepsItsPromiseAfterTheCommand() throws Exception {
        lead(LONG);
        promised("other");
        commandEnds();

        assertThat(goodbyes()).containsExactly("?revoke=17&running=true");
    }

    @Test
    void aReaderThatAcknowledgesLetsTheLeaderLeave() throws Exception {
        lead(LONG);
        ReaderRegistry.Reader reader = promised("app");
        stop(Duration.ofSeconds(5));
        await().until(() -> answer(reader).receipt().isPresent());

        acknowledge(reader);

        assertThat(goodbyes()).containsExactly("?incarnation=17");
    }

    private void leadByOwnState() {
        node.event("member", 0, """
                {"view":5,"incarnation":17,"leads":true,"drained":false,"ready":true,"leadOrder":17,"later":[{}],\
                "reason":null,"shards":{"position":70,"count":4,"capacity":0,"kept":[],"recalled":[]}}""");
        confirm(LONG);
        await().until(() -> state.snapshot().leads());
    }

    @Test
    void theMembersOwnStreamIsReplacedOnlyIfHeartbeatsShowThatItsStateHasChanged() {
        leadByOwnState();
        node.raw(": the last sign of life\n\n");

        state.update(agent -> agent.onHeartbeat(17, 9, 70, Duration.ofMillis(10).toNanos()));
        assertThat(state.snapshot().view()).isEqualTo(9);
        await().during(Duration.ofMillis(300)).until(() -> node.watchesSeen().size() == 1);

        state.update(agent -> agent.onHeartbeat(17, 9, 71, 0));
        await().until(() -> node.watchesSeen().size() >= 2);
    }

    @Test
    void shardsNeedNoSecondStream() {
        leadByOwnState();

        state.update(agent -> agent.shards().poll("app", 4, -1, 0, OptionalLong.empty()));

        await().until(() -> !node.amendments().isEmpty());
        assertThat(node.seen("GET")).hasSize(1);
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

        state.update(agent -> agent.onHeartbeat(17, (1L << 40) + 1, 0, 0));

        await().until(() -> state.snapshot().incarnation() == (1L << 40) + 18);
        assertThat(node.seen("POST")).extracting(Seen::body).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aProcessOfKubectlExecGetsNoLeaseAndEndsNone() {
        settings.isPod = true;
        node.onJoin(Answer.of(200, FakeNode.joined(17, 3)));
        lead(LONG);
        long later = state.snapshot().atNanos() + Duration.ofMillis(20).toNanos();

        MemberSnapshot told = AgentStateDriver.answerTo(state, OptionalLong.of(later));

        assertThat(told.state()).isEqualTo(MemberState.JOINING);
        await().until(() -> node.seen("POST").size() == 2);
        assertThat(node.seen("POST").getLast().body().replaceFirst("\"" + PodRun.ASKED + "\":\"\\d+\"", ""))
                .as("the same join, so that the nodes check the pod")
                .isEqualTo(node.seen("POST").getFirst().body());
        assertThat(state.snapshot().leads()).isTrue();
    }
}
