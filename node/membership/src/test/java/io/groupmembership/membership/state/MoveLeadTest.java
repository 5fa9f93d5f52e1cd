package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static io.groupmembership.membership.state.TestCluster.plain;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.ChangeSummary;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaderTerm;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.availability.ScriptedProber;
import io.groupmembership.membership.lead.LeadPlanner;
import io.groupmembership.protocol.LeadPriority;
import io.groupmembership.protocol.PodRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** People and priorities choose the leader. */
class MoveLeadTest {
    private static final long SECOND = 1_000_000_000;

    private final TestCluster cluster = TestCluster.withNodes(3);
    private LeadPlanner planner = new LeadPlanner(new ScriptedProber().transfereeCheck());
    private long nowNanos = -7_000 * SECOND;

    private Member leader() {
        return cluster.state().leader(PAYMENTS).orElseThrow();
    }

    private Command.MoveLead to(String memberId, boolean now) {
        long incarnation = cluster.member(PAYMENTS, memberId).incarnation();
        return new Command.MoveLead(PAYMENTS, leader().leadOrder(), memberId, incarnation, now);
    }

    private void amend(String memberId, Amendment amendment) {
        cluster.apply(new Command.Amend(PAYMENTS, memberId, OptionalLong.empty(), List.of(amendment)));
    }

    private void assertRefused(Command command, Refusal reason) {
        assertThat(cluster.state().resultIfUnchanged(new CommandRequest(Optional.empty(), command)))
                .contains(cluster.apply(command))
                .get()
                .isInstanceOfSatisfying(
                        Result.Refused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }

    @Test
    void theLeaderYieldsUntilItsAgentGivesUpAndTheStandbysAheadGoToTheBack() {
        long a = cluster.in(PAYMENTS, agent("a", 1));
        cluster.in(PAYMENTS, agent("b", 1));
        cluster.in(PAYMENTS, plain("c", "10.0.0.3:80"));
        long d = cluster.in(PAYMENTS, agent("d", 1));
        long e = cluster.in(PAYMENTS, agent("e", 1));
        Command.MoveLead move = to("d", true);

        cluster.apply(move);
        amend("a", new Amendment.Ready(true));
        cluster.restart();

        assertThat(ChangeSummary.of(cluster.changes.getLast()))
                .isEqualTo("a was asked to hand over the lead; b and c were passed over for the lead");
        assertThat(leader().eligibility().yields()).isTrue();
        assertThat(leader().mayGetShards()).isTrue();
        assertThat(cluster.member(PAYMENTS, "b").leadOrder()).isZero();
        assertThat(cluster.member(PAYMENTS, "c").leadOrder()).isGreaterThan(e);
        assertThat(cluster.member(PAYMENTS, "e").leadOrder()).isEqualTo(e);
        assertThat(cluster.state().level()).isEqualTo(FormatLevel.LEVEL_8);

        amend("a", new Amendment.GivesUp(a));
        assertThat(leader().leadOrder()).isEqualTo(d);
        assertThat(cluster.member(PAYMENTS, "a").eligibility().yields()).isFalse();
        assertThat(cluster.state().terms(PAYMENTS).getFirst().end())
                .extracting(LeaderTerm.End::reason)
                .isEqualTo(MemberChangeType.HANDED_OVER);
        assertRefused(move, Refusal.NOT_LEADER);
    }

    @Test
    void aLeaderWithoutALeaseLosesTheLeadAtOnce() {
        cluster.in(PAYMENTS, plain("a", "10.0.0.1:80"));
        long b = cluster.in(PAYMENTS, agent("b", 1));

        cluster.apply(to("b", true));

        assertThat(leader().memberId()).isEqualTo("b");
        assertThat(cluster.member(PAYMENTS, "a").leadOrder()).isGreaterThan(b);
    }

    @Test
    void aRequestStandsAgainstThePlannerUntilTheLeaderIsNamed() {
        List.of("a", "b", "c").forEach(id -> cluster.in(PAYMENTS, agent(id, 1)));
        cluster.apply(to("b", true));
        long view = cluster.view(PAYMENTS);

        cluster.apply(to("b", true));
        cluster.apply(to("c", false));
        assertThat(cluster.view(PAYMENTS)).isEqualTo(view);

        cluster.apply(to("a", true));
        assertThat(leader().leading()).isNull();
    }

    @Test
    void aMemberThatCannotLeadIsRefused() {
        List.of("a", "b", "c").forEach(id -> cluster.in(PAYMENTS, agent(id, 1)));
        amend("b", new Amendment.Drained(true));
        cluster.apply(TestCluster.revoke(PAYMENTS, "c"));

        assertRefused(to("b", true), Refusal.DRAINED);
        assertRefused(to("c", true), Refusal.REVOKED);
        assertRefused(new Command.MoveLead(PAYMENTS, leader().leadOrder(), "b", 99, true), Refusal.OTHER_INCARNATION);
        assertRefused(new Command.MoveLead(PAYMENTS, leader().leadOrder(), "x", 1, true), Refusal.NOT_A_MEMBER);
    }

    @Test
    void anUnfitStandbyIsRefusedAsNotReady() {
        cluster.in(PAYMENTS, agent("a", 1));
        cluster.in(PAYMENTS, agent("b", 1).withStandbyCheck());

        assertRefused(to("b", true), Refusal.NOT_READY);
    }

    @Test
    void onlySoManyArePassedOver() {
        int last = Command.MoveLead.MAX_PASSED + 2;
        for (int number = 0; number <= last; number++) {
            cluster.in(PAYMENTS, agent("m" + number, 1));
        }
        prefer("m" + last, 1);

        assertThat(plan()).isEmpty();
        assertRefused(to("m" + last, true), Refusal.TOO_MANY_AHEAD);
        assertThat(cluster.apply(to("m" + (last - 1), true))).isInstanceOf(Result.Amended.class);
    }

    private void prefer(String memberId, int priority) {
        amend(memberId, new Amendment.Described(Map.of(LeadPriority.KEY, Integer.toString(priority))));
    }

    private Optional<Command.MoveLead> plan() {
        return planner.plan(
                cluster.state().view(PAYMENTS).orElseThrow(), cluster.state().terms(PAYMENTS), nowNanos);
    }

    @Test
    void aStandbyPreemptsOnlyOnceItIsFit() {
        cluster.apply(new Command.PutPolicy(PAYMENTS, GroupPolicy.DEFAULT.preempting(true)));
        cluster.in(PAYMENTS, agent("a", 1));
        cluster.in(PAYMENTS, agent("b", 1).withStandbyCheck());
        prefer("b", 1);
        for (int second = 0; second < 60; second++) {
            assertThat(plan()).isEmpty();
            nowNanos += SECOND;
        }

        amend("b", new Amendment.Leads(true));
        assertThat(plan()).isEmpty();
        nowNanos += LeadPlanner.FIRST_WAIT_NANOS;
        assertThat(plan()).contains(to("b", true));
    }

    @Test
    void aTerminatingLeaderIsNotPreempted() {
        cluster.apply(new Command.PutPolicy(PAYMENTS, GroupPolicy.DEFAULT.preempting(true)));
        List.of("a", "b").forEach(id -> cluster.in(PAYMENTS, agent(id, 1)));
        prefer("b", 1);
        amend("a", new Amendment.Described(Map.of(PodRun.TERMINATING, "true")));

        for (int second = 0; second < 60; second++) {
            assertThat(plan()).isEmpty();
            nowNanos += SECOND;
        }
    }

    @Test
    void theBestStandbyIsNextButTheLeaderStays() {
        List.of("a", "b", "c", "d").forEach(id -> cluster.in(PAYMENTS, agent(id, 1)));
        assertThat(plan()).isEmpty();
        assertThat(planner.isIdle()).isTrue();

        prefer("b", -1);
        assertThat(plan()).contains(to("c", false));
        assertThat(plan()).as("not again at once").isEmpty();
        nowNanos += SECOND;
        cluster.apply(plan().orElseThrow());

        prefer("c", 5);
        nowNanos += 3_600 * SECOND;
        assertThat(plan()).isEmpty();
        assertThat(planner.isDue(nowNanos + 3_600 * SECOND)).isFalse();
    }

    @Test
    void preferredMembersThatFailAsLeadersLetAnotherHaveItsTurn() {
        for (String id : List.of("p1", "p2", "healthy", "p3")) {
            cluster.in(PAYMENTS, agent(id, 1).standingBy());
            prefer(id, id.equals("healthy") ? 0 : 10);
        }
        List<String> leaders = new ArrayList<>();

        while (!leader().memberId().equals("healthy") && leaders.size() < 10) {
            Member failing = leader();
            leaders.add(failing.memberId());
            for (int second = 0; second < 120; second++) {
                plan().ifPresent(cluster::apply);
                nowNanos += SECOND;
            }
            amend(failing.memberId(), new Amendment.GivesUp(failing.leadOrder()));
            List.of("p1", "p2", "p3", "healthy").forEach(id -> amend(id, new Amendment.Leads(true)));
        }

        assertThat(leaders).containsExactly("p1", "p2");
    }

    @ParameterizedTest
    @CsvSource({"29, false", "30, true"})
    void aNewRaftLeaderCountsTheTimeThatALeaderIsReadyFromTheElection(int seconds, boolean followsPriorities) {
        List.of("a", "b", "c", "d").forEach(id -> cluster.in(PAYMENTS, agent(id, 1)));
        prefer("b", 2);
        prefer("d", 1);
        assertThat(plan()).isEmpty();
        nowNanos += 3_600 * SECOND;
        planner = new LeadPlanner(new ScriptedProber().transfereeCheck());
        assertThat(plan()).isEmpty();

        nowNanos += seconds * SECOND;
        amend("a", new Amendment.GivesUp(leader().leadOrder()));

        assertThat(plan()).isEqualTo(followsPriorities ? Optional.of(to("d", false)) : Optional.empty());
    }

    @Test
    void aMoveThatPassesOverManyIsFollowedByALongerPause() {
        for (int number = 0; number <= 102; number++) {
            cluster.in(PAYMENTS, plain("m" + number, "10.0.0.1:80"));
        }
        prefer("m101", 1);
        cluster.apply(plan().orElseThrow());
        prefer("m102", 2);

        nowNanos += 4 * SECOND;
        assertThat(plan()).isEmpty();
        nowNanos += SECOND;
        assertThat(planner.isDue(nowNanos)).isTrue();
        assertThat(plan()).contains(to("m102", false));
    }

    @Test
    void aMemberThatKeepsFailingTakesTheLeadBackEverLater() {
        cluster.apply(new Command.PutPolicy(PAYMENTS, GroupPolicy.DEFAULT.preempting(true)));
        cluster.restart();
        cluster.in(PAYMENTS, plain("spare", "10.0.0.1:80"));
        List<Long> waits = new ArrayList<>();

        for (int run = 1; run <= 8; run++) {
            nowNanos += run == 8 ? 3_600 * SECOND : 0;
            cluster.in(PAYMENTS, agent("best", run));
            prefer("best", 1);
            long begunNanos = nowNanos;
            Optional<Command.MoveLead> move = plan();
            while (move.isEmpty() && nowNanos - begunNanos < 1_000 * SECOND) {
                nowNanos += SECOND;
                move = planner.isDue(nowNanos) ? plan() : move;
            }
            cluster.apply(move.orElseThrow());
            assertThat(leader().memberId()).isEqualTo("best");
            waits.add((nowNanos - begunNanos) / SECOND);
            cluster.apply(cluster.leaving(PAYMENTS, "best"));
            assertThat(plan()).isEmpty();
            assertThat(planner.isIdle()).isFalse();
        }

        assertThat(waits).containsExactly(30L, 60L, 120L, 240L, 480L, 960L, 960L, 30L);
    }
}
