package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.sidecar.FakeMonitor;
import io.groupmembership.sidecar.FakeNode;
import io.groupmembership.sidecar.FakeNode.Answer;
import io.groupmembership.sidecar.FakeNode.Seen;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.membership.AnnouncedAddresses;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.output.ExitCode;
import io.groupmembership.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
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
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A membership against nodes that say what their script says, over real connections. */
@Tag("slow")
class LifecycleLoopTest {
    private static final LifecycleAction.End LEFT = new LifecycleAction.End(ExitCode.LEFT, "");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final TestSettings settings = TestSettings.withoutLease();
    private final LockedAgentState state = settings.state(
            BootClock.system(),
            new PrintStream(out, true, StandardCharsets.UTF_8)::println,
            new PrintStream(err, true, StandardCharsets.UTF_8)::println);
    private final AtomicLong answeredFor = new AtomicLong();
    private final List<Integer> keyIds = new CopyOnWriteArrayList<>();
    private volatile Optional<String> silence = Optional.empty();
    private final HeartbeatTarget heartbeats = new HeartbeatTarget() {
        @Override
        public void adopt(long incarnation, Optional<HeartbeatKey> key) {
            key.ifPresent(known -> keyIds.add(known.id()));
            answeredFor.set(incarnation);
        }

        @Override
        public void stopAnswering() {
            answeredFor.set(0);
        }

        @Override
        public Optional<String> probe() {
            return silence;
        }
    };
    private final CompletableFuture<LifecycleAction.End> ending = new CompletableFuture<>();
    private AddressSelector choice = _ -> AgentStateDriver.ADDRESSES;
    private FakeNode node;

    @BeforeEach
    void open() throws IOException {
        node = new FakeNode();
    }

    @AfterEach
    void close() {
        stop(Duration.ZERO);
        node.close();
    }

    private void start(HostPort... addresses) {
        settings.nodeCount = addresses.length;
        LifecycleLoop membership = new LifecycleLoop(
                new NodeList(List.of(addresses), new Random(1)),
                new MemberPaths("default", "payments", "a"),
                state,
                Map.of("zone", "eu-1"),
                choice,
                heartbeats);
        Thread.ofVirtual().start(() -> {
            try {
                ending.complete(membership.run());
            } catch (InterruptedException | RuntimeException e) {
                ending.completeExceptionally(e);
            }
        });
    }

    private void stop(Duration timeout) {
        state.update(agent -> agent.lifecycle().stop(timeout));
    }

    private LifecycleAction.End ending() throws Exception {
        return ending.get(60, TimeUnit.SECONDS);
    }

    private List<String> lines() {
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static String instanceOf(Seen join) {
        int at = join.body().indexOf("\"instance\":\"") + 12;
        return join.body().substring(at, at + 36);
    }

    /** Also waits for the heartbeats, which learn of a join after the rules. */
    private void awaitMember(long incarnation) {
        await().until(() -> state.snapshot().state() == MemberState.MEMBER
                && state.snapshot().incarnation() == incarnation
                && answeredFor.get() == incarnation);
    }

    /** This agent has no lease, without which the member never says that it leads. */
    private boolean wouldLead() {
        return state.apply(agent -> agent.member().candidacy().leads());
    }

    private MemberSnapshot toldTo(long startedNanos) {
        return AgentStateDriver.answerTo(state, OptionalLong.of(startedNanos));
    }

    private void amended(long view, String leader, boolean drained, long leadOrder) {
        node.state(view, leader.equals("a"), drained, true, leadOrder);
    }

    @Test
    void theAddressIsChosenAgainUntilANodeMayKnowTheInstance() {
        AtomicLong choices = new AtomicLong();
        choice = _ ->
                new AnnouncedAddresses("10.0.0." + choices.incrementAndGet() + ":7000", "udp", "10.0.0.1:7118", false);
        node.onJoin(Answer.of(429, "{}")).onJoin(Answer.of(504, "{}")).onJoinAdmit(17, 3);

        start(node.address());
        awaitMember(17);

        List<Seen> joins = node.seen("POST");
        assertThat(joins.get(0).body()).contains("10.0.0.1:7000");
        assertThat(joins.get(1).body()).contains("10.0.0.2:7000");
        assertThat(joins.get(1).idempotencyKey()).isNotEqualTo(joins.get(0).idempotencyKey());
        assertThat(joins.get(2)).isEqualTo(joins.get(1));
    }

    @Test
    void anAgentGivesTheLeadBackAndAsksForItAgain() {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        node.state(3, true);
        await().until(() -> wouldLead());

        amended(4, "a", true, 17);
        await().until(() -> !node.amendments().isEmpty());
        assertThat(wouldLead()).isFalse();
        assertThat(node.amendments()).singleElement().satisfies(given -> {
            assertThat(given.path())
                    .isEqualTo("/v1/namespaces/default/groups/payments/members/a?incarnation=17&report=1");
            assertThat(given.body()).isEqualTo("{\"lead\":false,\"token\":17}");
        });

        amended(5, "b", true, 0);
        amended(6, "b", false, 0);
        await().until(() -> node.amendments().size() == 2);
        assertThat(node.amendments().getLast().body()).isEqualTo("{\"lead\":true}");
        amended(7, "a", false, 20);
        await().until(() -> wouldLead());
        assertThat(state.snapshot().token()).isEqualTo(20);
        assertThat(node.amendments()).hasSize(2);
    }

    @Test
    void aMemberThatLearnsOfItsAdmissionLateAsksForAToken() {
        node.onJoin(Answer.of(200, FakeNode.joined(17, 9)));
        start(node.address());
        await().until(() -> node.watchesSeen().size() == 1);

        node.state(9, false, false, true, 0);

        await().until(() -> !node.amendments().isEmpty());
        assertThat(node.amendments().getFirst().body()).isEqualTo("{\"lead\":true}");
    }

    @Test
    void anAgentJoinsFollowsTheViewsAndLeaves() throws Exception {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        assertThat(answeredFor).hasValue(17);
        node.state(3, true);
        await().until(() -> wouldLead());
        node.state(4, false);
        await().until(() -> state.snapshot().view() == 4);
        assertThat(wouldLead()).isFalse();

        stop(Duration.ofSeconds(5));

        assertThat(ending()).isEqualTo(LEFT);
        assertThat(node.seen("POST")).singleElement().satisfies(join -> {
            assertThat(join.path()).isEqualTo("/v1/namespaces/default/groups/payments/members");
            assertThat(join.body())
                    .isEqualTo("{\"memberId\":\"a\",\"address\":\"10.0.0.1:7000\",\"heartbeat\":\"udp\","
                            + "\"heartbeatAddress\":\"10.0.0.1:7118\",\"instance\":\"" + instanceOf(join)
                            + "\",\"metadata\":{\"zone\":\"eu-1\"}}");
        });
        assertThat(node.watchesSeen()).hasSize(1);
        assertThat(node.seen("DELETE"))
                .extracting(Seen::path)
                .containsExactly("/v1/namespaces/default/groups/payments/members/a?incarnation=17");
        assertThat(lines())
                .containsExactly(
                        "joining payments/a",
                        "member payments/a incarnation 17 view 3 monitor node-1",
                        "left payments/a incarnation 17");
        assertThat(answeredFor).hasValue(0);
    }

    @Test
    void aNewKeyIsAskedForByJoiningAgainAsTheSameInstance() {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        await().until(() -> node.watchesSeen().size() == 1);
        node.onJoin(Answer.of(200, FakeNode.joined(17, 3, FakeMonitor.key(2))));

        state.update(agent -> agent.lifecycle().requestKey());

        await().until(() -> keyIds.equals(List.of(1, 2)));
        await().until(() -> node.watchesSeen().size() == 2);
        assertThat(node.seen("POST")).hasSize(2);
        assertThat(instanceOf(node.seen("POST").get(1)))
                .isEqualTo(instanceOf(node.seen("POST").get(0)));
        assertThat(err.toString(StandardCharsets.UTF_8)).isEmpty();
        assertThat(lines())
                .containsExactly("joining payments/a", "member payments/a incarnation 17 view 3 monitor node-1");
    }

    @Test
    void theSameNodeIsAskedAgainUntilTheApplicationRuns() {
        String notYet = FakeNode.problem(425, "container app does not run: ErrImagePull", null, null);
        node.onJoin(new Answer(425, Map.of("Retry-After", "1"), notYet));
        node.onJoinAdmit(17, 3);
        start(node.address(), deadPort());
        awaitMember(17);

        assertThat(node.seen("POST")).hasSize(2);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("container app does not run: ErrImagePull");
    }

    @Test
    void aLaterRunOfTheApplicationGetsAnIncarnationOfItsOwn() {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        settings.isPod = true;
        await().until(() -> node.watchesSeen().size() == 1);
        long before = BootClock.system().nanos() - Duration.ofMinutes(1).toNanos();
        // an application has run for a moment before it asks
        long later = BootClock.system().nanos() - Duration.ofMillis(20).toNanos();

        assertThat(toldTo(before).incarnation()).isEqualTo(17);
        assertThat(toldTo(later).incarnation()).isZero();
        assertThat(toldTo(later).state()).isEqualTo(MemberState.JOINING);

        node.onJoin(Answer.of(409, FakeNode.problem(409, "another instance", null, 17L)));
        await().until(() -> node.seen("POST").size() == 3);
        assertThat(answeredFor).hasValue(0);
        assertThat(toldTo(later).incarnation()).isZero();
        node.onJoinAdmit(18, 5);
        await().until(() -> toldTo(later).incarnation() == 18);
        assertThat(node.seen("POST").getLast().body()).contains("\"replaces\":17");
        assertThat(instanceOf(node.seen("POST").getLast()))
                .isNotEqualTo(instanceOf(node.seen("POST").getFirst()));
    }

    @Test
    void aKeyThatIsAskedForDoesNotLendTheIncarnationToALaterRun() {
        node.onJoinAdmit(17, 3);
        start(node.address());
        settings.isPod = true;
        awaitMember(17);
        await().until(() -> node.watchesSeen().size() == 1);
        long later = BootClock.system().nanos();
        node.onJoin(Answer.of(200, FakeNode.joined(17, 3, FakeMonitor.key(2))));
        state.update(agent -> agent.lifecycle().requestKey());
        await().until(() -> keyIds.equals(List.of(1, 2)));

        assertThat(toldTo(later).incarnation()).isZero();
        assertThat(state.snapshot().instance().toString())
                .isNotEqualTo(instanceOf(node.seen("POST").getFirst()));
    }

    @Test
    void anAgentThatEndsAloneLeavesItsApplicationIn() throws Exception {
        node.onJoinAdmit(17, 3);
        String runs = FakeNode.problem(425, "the application runs", null, null);
        for (int refusals = 0; refusals < 5; refusals++) {
            node.onLeave(Answer.of(425, runs));
        }
        start(node.address());
        awaitMember(17);
        stop(Duration.ofSeconds(5));

        assertThat(ending()).isEqualTo(LEFT);
        assertThat(node.seen("DELETE")).hasSize(5);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("the application is still running");
        assertThat(answeredFor).hasValue(0);
    }

    /** Pods may read their group while they are in it, and this one was taken out before it knew that it was in. */
    @Test
    void anAgentThatMayNoLongerWatchItsGroupChecksItsMembershipByJoining() {
        node.onJoinAdmit(17, 3);
        for (int refusals = 0; refusals < 3; refusals++) {
            node.onWatch(Answer.of(403, "{}"));
        }
        node.onJoin(Answer.of(409, FakeNode.problem(409, "this membership has ended", null, null)));
        node.onJoinAdmit(18, 6);
        start(node.address());
        awaitMember(18);

        List<Seen> joins = node.seen("POST");
        assertThat(joins).hasSize(3);
        assertThat(instanceOf(joins.get(1))).isEqualTo(instanceOf(joins.get(0)));
        assertThat(instanceOf(joins.get(2))).isNotEqualTo(instanceOf(joins.get(0)));
    }

    @Test
    void aJoinAnswerWithoutAKeyIsReported() {
        node.onJoin(Answer.of(
                201,
                FakeNode.joined(17, 3).replaceFirst("\"keyId\":1,\"key\":\"[^\"]*\"", "\"keyId\":null,\"key\":null")));
        start(node.address());
        awaitMember(17);
        await().until(() -> err.toString(StandardCharsets.UTF_8).contains("sent no key for heartbeats"));
        assertThat(keyIds).isEmpty();
    }

    @Test
    void anAnswerWithAnInvalidKeyIsRejected() {
        node.onJoin(Answer.of(201, FakeNode.joined(17, 3).replace("\"keyId\":1,", "\"keyId\":70000,")));
        node.onJoin(Answer.of(201, FakeNode.joined(17, 3).replace("\"key\":\"", "\"key\":\"AAAA")));
        node.onJoin(Answer.of(200, FakeNode.joined(17, 3)));
        start(node.address());
        awaitMember(17);
        assertThat(node.seen("POST")).hasSize(3);
        assertThat(keyIds).containsExactly(1);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("no valid key")
                .doesNotContain(FakeMonitor.KEY.base64());
    }

    @Test
    void aRestartedAgentTakesThePlaceOfItsPredecessor() {
        node.onJoin(Answer.of(409, FakeNode.problem(409, "taken", "memberId", 16L)));
        node.onJoinAdmit(17, 4);
        start(node.address());
        awaitMember(17);

        List<Seen> joins = node.seen("POST");
        assertThat(joins).hasSize(2);
        assertThat(joins.get(0).body()).doesNotContain("replaces");
        assertThat(joins.get(1).body()).contains("\"replaces\":16");
        assertThat(instanceOf(joins.get(1))).isEqualTo(instanceOf(joins.get(0)));
        assertThat(joins.get(1).idempotencyKey()).isNotEqualTo(joins.get(0).idempotencyKey());
    }

    @Test
    void anAgentThatMayNotTakeThePlaceWaitsUntilItIsFree() {
        for (int i = 0; i < 4; i++) {
            node.onJoin(Answer.of(409, FakeNode.problem(409, "taken", "memberId", 16L)));
        }
        node.onJoinAdmit(17, 4);
        start(node.address());
        awaitMember(17);

        assertThat(node.seen("POST")).hasSize(5);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("waiting until incarnation 16");
    }

    @Test
    void aMemberWithTheSameNameHasTimeToEndBeforeItIsReplaced() {
        settings.replacesAfter = Optional.of(Duration.ofMillis(500));
        for (int i = 0; i < 2; i++) {
            node.onJoin(Answer.of(409, FakeNode.problem(409, "taken", "memberId", 16L)));
        }
        node.onJoinAdmit(17, 4);
        start(node.address());
        awaitMember(17);

        assertThat(node.seen("POST"))
                .extracting(join -> join.body().contains("\"replaces\":16"))
                .containsExactly(false, false, true);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("a of payments is already a member, with incarnation 16")
                .contains("--id");
    }

    @Test
    void anAgentThatIsStoppedBeforeItReplacesAMemberHarmsNobody() throws Exception {
        settings.replacesAfter = Optional.of(Duration.ofMinutes(1));
        node.onJoin(Answer.of(409, FakeNode.problem(409, "taken", "memberId", 16L)));
        start(node.address());
        await().until(() -> node.seen("POST").size() == 1);
        stop(Duration.ofSeconds(5));

        ending();
        assertThat(node.seen("POST")).hasSize(1).noneMatch(join -> join.body().contains("replaces"));
    }

    @Test
    void twoProcessesNamedAfterTheirHostDoNotReplaceEachOther() {
        settings.replacesAfter = Optional.empty();
        node.onJoin(Answer.of(409, FakeNode.problem(409, "taken", "memberId", 16L)));
        node.onJoin(Answer.of(409, FakeNode.problem(409, "taken", "memberId", 16L)));
        node.onJoinAdmit(17, 4);
        start(node.address());
        awaitMember(17);

        assertThat(node.seen("POST")).hasSize(3).noneMatch(join -> join.body().contains("replaces"));
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("another process is the member a of payments")
                .contains("--id");
    }

    @Test
    void retriesOfOneJoinCarryOneKeyAndOneInstance() {
        node.onJoin(new Answer(202, Map.of("Retry-After", "0"), "{}"));
        node.onJoin(new Answer(503, Map.of("Retry-After", "0"), "{}"));
        node.onJoin(new Answer(429, Map.of("Retry-After", "0"), "no json"));
        node.onJoin(Answer.of(201, "{\"incarnation\":"));
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);

        assertThat(node.seen("POST")).hasSize(5);
        assertThat(node.seen("POST"))
                .extracting(Seen::idempotencyKey)
                .containsOnly(node.seen("POST").getFirst().idempotencyKey());
        assertThat(node.seen("POST"))
                .extracting(Seen::body)
                .containsOnly(node.seen("POST").getFirst().body());
    }

    /** 202: a predecessor's lease runs. 503: no leader, say. */
    @ParameterizedTest
    @ValueSource(ints = {202, 503})
    void retryAfterIsHonoured(int status) {
        node.onJoin(new Answer(status, Map.of("Retry-After", "1"), "{}"));
        node.onJoinAdmit(17, 3);
        long begun = System.nanoTime();
        start(node.address());
        awaitMember(17);
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void aWrongRequestEndsWithTheFieldAndTheDetail() throws Exception {
        node.onJoin(Answer.of(422, FakeNode.problem(422, "must have a port", "address", null)));
        start(node.address());
        assertThat(ending()).isEqualTo(new LifecycleAction.End(ExitCode.REFUSED, "address: must have a port"));
        assertThat(node.seen("POST")).hasSize(1);
    }

    @Test
    void aJoinFindsTheOneNodeThatAnswers() throws Exception {
        node.onJoinAdmit(17, 3);
        start(deadPort(), deadPort(), node.address());
        awaitMember(17);
    }

    @Test
    void anInstanceWhoseMembershipHasEndedGetsANewInstanceId() {
        node.onJoin(Answer.of(409, FakeNode.problem(409, "this membership has ended", null, null)));
        node.onJoinAdmit(18, 5);
        start(node.address());
        awaitMember(18);
        assertThat(instanceOf(node.seen("POST").get(1)))
                .isNotEqualTo(instanceOf(node.seen("POST").get(0)));
    }

    @Test
    void aMemberThatWasRemovedJoinsAgainUnderAnotherInstanceAndIncarnation() {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        node.state(3, false);
        node.absent(4, "crashed");
        await().until(() -> state.snapshot().state() != MemberState.MEMBER);
        await().until(() -> node.seen("POST").size() == 2);
        assertThat(answeredFor).hasValue(0);
        node.onJoinAdmit(21, 6);
        awaitMember(21);

        assertThat(answeredFor).hasValue(21);
        assertThat(instanceOf(node.seen("POST").get(1)))
                .isNotEqualTo(instanceOf(node.seen("POST").get(0)));
        assertThat(node.seen("POST").get(1).body()).doesNotContain("replaces");
        assertThat(lines())
                .containsExactly(
                        "joining payments/a",
                        "member payments/a incarnation 17 view 3 monitor node-1",
                        "removed payments/a incarnation 17 view 4 reason crashed",
                        "joining payments/a",
                        "member payments/a incarnation 21 view 6 monitor node-1");
    }

    @Test
    void aLeavingAgentStopsBeingAMemberBeforeTheNodesConfirmIt() throws Exception {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        for (int i = 0; i < 100; i++) {
            node.onLeave(Answer.of(503, "{}"));
        }

        stop(Duration.ofSeconds(2));

        await().until(() -> !node.seen("DELETE").isEmpty());
        assertThat(state.snapshot().state()).isEqualTo(MemberState.LEFT);
        assertThat(answeredFor).hasValue(0);
        assertThat(ending).isNotDone();
        assertThat(ending()).isEqualTo(LEFT);
    }

    @Test
    void anAgentStoppedWhileWaitingForItsPlaceWithdrawsItsJoin() throws Exception {
        node.onJoin(new Answer(202, Map.of("Retry-After", "30"), "{}"));
        start(node.address());
        await().until(() -> node.seen("POST").size() == 1);

        stop(Duration.ofSeconds(5));

        assertThat(ending()).isEqualTo(LEFT);
        assertThat(node.seen("DELETE"))
                .extracting(Seen::path)
                .containsExactly("/v1/namespaces/default/groups/payments/members/a?instance="
                        + instanceOf(node.seen("POST").getFirst()));
    }

    @Test
    void anAgentStoppedBeforeItsJoinIsAnsweredWithdrawsIt() throws Exception {
        start(node.address());
        await().until(() -> node.seen("POST").size() == 1);

        stop(Duration.ofSeconds(5));

        assertThat(ending()).isEqualTo(LEFT);
        assertThat(node.seen("DELETE")).hasSize(1);
        assertThat(node.seen("POST")).hasSize(1);
    }

    @Test
    void aMemberThatWasReplacedDoesNotComeBack() throws Exception {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        node.absent(4, "replaced");

        assertThat(ending().exitCode()).isEqualTo(ExitCode.TAKEN_AWAY);
        assertThat(ending().message()).contains("payments/a incarnation 17").contains("another instance");
        assertThat(lines()).endsWith("removed payments/a incarnation 17 view 4 reason replaced");
        assertThat(node.seen("POST")).hasSize(1);
        assertThat(node.seen("DELETE")).isEmpty();
    }

    @Test
    void aMemberThatComesBackGivesWayToItsSuccessor() throws Exception {
        node.onJoinAdmit(17, 3);
        node.onJoin(Answer.of(409, FakeNode.problem(409, "taken", "memberId", 18L)));
        start(node.address());
        awaitMember(17);
        node.absent(3, "crashed");

        assertThat(ending().exitCode()).isEqualTo(ExitCode.TAKEN_AWAY);
        assertThat(node.seen("POST")).hasSize(2);
    }

    @Test
    void aReplacedAgentSetToWaitRejoinsOnceTheIdIsFreeAndReplacesNobody() {
        node.onJoinAdmit(17, 3);
        for (int i = 0; i < 3; i++) {
            node.onJoin(Answer.of(409, FakeNode.problem(409, "taken", "memberId", 18L)));
        }
        node.onJoinAdmit(19, 6);
        settings.waitsWhenReplaced = true;
        start(node.address());
        awaitMember(17);
        node.absent(4, "replaced");
        awaitMember(19);

        assertThat(node.seen("POST"))
                .hasSize(5)
                .noneSatisfy(join -> assertThat(join.body()).contains("replaces"));
        assertThat(lines())
                .contains("removed payments/a incarnation 17 view 4 reason replaced")
                .filteredOn(line -> line.startsWith("joining"))
                .as("said once for each time")
                .hasSize(2);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("waiting until the name is free: incarnation 18 has replaced it");
    }

    @Test
    void anAgentEndsIfSomebodyElseLeftOnItsBehalf() throws Exception {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        node.absent(3, "left");

        assertThat(ending().exitCode()).isEqualTo(ExitCode.TAKEN_AWAY);
        assertThat(state.snapshot().state()).isEqualTo(MemberState.LEFT);
        assertThat(lines()).endsWith("left payments/a incarnation 17");
    }

    @Test
    void aLaterViewWithoutTheMemberRemovesIt() {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        node.absent(9, null);
        await().until(() -> node.seen("POST").size() == 2);
        node.onJoinAdmit(30, 10);
        awaitMember(30);
        assertThat(lines()).contains("removed payments/a incarnation 17 view 9 reason missing");
    }

    @Test
    void aBrokenStreamIsOpenedAgain() {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        node.state(3, true);
        node.state(4, true);
        await().until(() -> state.snapshot().view() == 4);
        node.onWatch(Answer.of(503, "{}"));
        node.closeStream();
        await().until(() -> node.watchesSeen().size() == 3);
        node.state(5, true);
        await().until(() -> state.snapshot().view() == 5);

        assertThat(node.seen("POST")).hasSize(1);
        assertThat(state.snapshot().state()).isEqualTo(MemberState.MEMBER);
    }

    @Test
    void aMemberThatSeesOnlyOldViewsChecksByJoiningAgainAsTheSameInstance() {
        node.onJoinAdmit(17, 9);
        start(node.address());
        awaitMember(17);
        for (int stream = 1; stream <= 3; stream++) {
            int streams = stream;
            await().until(() -> node.watchesSeen().size() == streams);
            node.absent(2, null);
        }
        node.onJoin(Answer.of(200, FakeNode.joined(17, 9)));
        await().until(() -> node.watchesSeen().size() == 4);
        node.state(9, true);
        await().until(() -> wouldLead());

        assertThat(instanceOf(node.seen("POST").get(1)))
                .isEqualTo(instanceOf(node.seen("POST").get(0)));
        assertThat(lines())
                .containsExactly("joining payments/a", "member payments/a incarnation 17 view 9 monitor node-1");
    }

    @Test
    void aSmallerIncarnationIsNotAdopted() throws Exception {
        node.onJoinAdmit(17, 3);
        node.onJoinAdmit(2, 1);
        start(node.address());
        awaitMember(17);
        node.absent(3, "evicted");

        assertThat(ending().exitCode()).isEqualTo(ExitCode.REFUSED);
        assertThat(ending().message()).contains("another cluster");
        assertThat(answeredFor).hasValue(0);
    }

    @Test
    void leavingTriesEveryNodeWithinItsTime() throws Exception {
        node.onJoinAdmit(17, 3);
        node.onLeave(Answer.of(503, "{}"));
        node.onLeave(Answer.of(404, "{}"));
        start(deadPort(), node.address(), deadPort());
        awaitMember(17);
        stop(Duration.ofSeconds(30));

        assertThat(ending()).isEqualTo(LEFT);
        assertThat(node.seen("DELETE")).hasSize(2);
        assertThat(node.seen("DELETE"))
                .extracting(Seen::idempotencyKey)
                .containsOnly(node.seen("DELETE").getFirst().idempotencyKey());
        assertThat(err.toString(StandardCharsets.UTF_8)).doesNotContain("could not leave");
    }

    /** {@link CommandControllerTest} checks the deadline, in virtual time. */
    @Test
    void aLeaveThatNobodyHearsIsGivenUp() throws Exception {
        node.onJoinAdmit(17, 3);
        start(node.address());
        awaitMember(17);
        await().until(() -> node.watchesSeen().size() == 1);
        node.close();
        stop(Duration.ofMillis(500));

        ending();
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("could not leave");
    }

    @Test
    void anAgentThatIsStoppedBeforeItHasJoinedLeavesNothing() throws Exception {
        start(deadPort());
        await().until(() -> err.size() > 0);
        stop(Duration.ofMillis(500));
        assertThat(ending()).isEqualTo(LEFT);
        assertThat(err.toString(StandardCharsets.UTF_8).lines()).hasSize(1);
    }

    private static HostPort deadPort() {
        return new HostPort("127.0.0.1", FreePorts.next());
    }

    @Test
    void aRemovedMemberJoinsAgainOnlyWhenItsApplicationAnswers() {
        silence = Optional.of("Connection refused");
        node.onJoinAdmit(17, 3).onJoinAdmit(18, 5);
        start(node.address());
        awaitMember(17);

        node.absent(3, "crashed");

        await().until(() -> err.toString(StandardCharsets.UTF_8).contains("until the application answers"));
        assertThat(node.seen("POST")).hasSize(1);
        silence = Optional.empty();
        awaitMember(18);
    }

    @Test
    void aJoinWaitsWhileTheLevelIsHeldAndSaysSo() {
        node.onJoin(Answer.of(409, FakeNode.problem(409, "level 9", null, null).replace(":x", ":older-node")))
                .onJoinAdmit(17, 3);

        start(node.address());

        awaitMember(17);
        assertThat(node.seen("POST").stream().map(LifecycleLoopTest::instanceOf).distinct())
                .hasSize(1);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("check requires that all nodes are upgraded");
    }
}
