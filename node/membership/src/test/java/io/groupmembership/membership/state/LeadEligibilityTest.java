package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Amended;
import io.groupmembership.membership.state.MembershipState.Tables;
import io.groupmembership.protocol.HeartbeatMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** Who leads a group when members are drained, or become ready and unready. */
class LeadEligibilityTest {
    private final TestCluster cluster = TestCluster.withNodes(3);

    private Amended amend(String memberId, Amendment... amendments) {
        return (Amended)
                cluster.apply(new Command.Amend(PAYMENTS, memberId, OptionalLong.empty(), List.of(amendments)));
    }

    private String leader() {
        return cluster.state().view(PAYMENTS).flatMap(GroupView::leader).orElse("nobody");
    }

    @Test
    void aDrainedLeaderLeadsUntilItsAgentStepsDownAndReturnsWithALargerToken() {
        long first = cluster.in(PAYMENTS, agent("a", 1));
        long second = cluster.in(PAYMENTS, agent("b", 1));

        assertThat(amend("a", new Amendment.Drained(true)).leading())
                .isEqualTo(new LeadEligibility(true, false, first));
        assertThat(leader()).isEqualTo("a");
        amend("a", new Amendment.Leads(false));
        assertThat(leader()).isEqualTo("b");

        assertThat(amend("a", new Amendment.Leads(true)).leading().order()).isEqualTo(LeadEligibility.NEVER);
        amend("a", new Amendment.Drained(false));
        long again = amend("a", new Amendment.Leads(true)).leading().order();
        assertThat(again).isGreaterThan(second);
        assertThat(leader()).isEqualTo("b");

        cluster.apply(TestCluster.leave(PAYMENTS, "b", second));
        assertThat(leader()).isEqualTo("a");
        assertThat(cluster.in(PAYMENTS, agent("c", 1))).isGreaterThan(again);
        assertThat(leader()).isEqualTo("a");
    }

    @Test
    void aLateRequestToGiveUpAnEarlierTokenLeavesThePresentOneAlone() {
        long first = cluster.in(PAYMENTS, agent("a", 1));
        long second = cluster.in(PAYMENTS, agent("b", 1));
        amend("a", new Amendment.Drained(true), new Amendment.GivesUp(first));
        assertThat(leader()).isEqualTo("b");
        long again = amend("a", new Amendment.Drained(false), new Amendment.Leads(true))
                .leading()
                .order();
        amend("b", new Amendment.GivesUp(second), new Amendment.Leads(true));
        long view = cluster.view(PAYMENTS);

        assertThat(amend("a", new Amendment.GivesUp(first)))
                .isEqualTo(new Amended(first, view, new LeadEligibility(false, false, again)));
        assertThat(leader()).isEqualTo("a");
    }

    @Test
    void aLeaderUndrainedBeforeItsAgentNoticedKeepsTheLeadAndItsToken() {
        cluster.in(PAYMENTS, agent("a", 1));
        cluster.in(PAYMENTS, agent("b", 1));
        amend("a", new Amendment.Drained(true));
        amend("a", new Amendment.Drained(false));
        assertThat(leader()).isEqualTo("a");
        assertThat(cluster.state().member(PAYMENTS, "a").orElseThrow().leading())
                .isNull();
    }

    @Test
    void aMemberThatLeadsOnlyWhenReadyDoesNotLeadEarlier() {
        cluster.in(PAYMENTS, agent("a", 1).leadingWhenReady());
        cluster.in(PAYMENTS, agent("b", 1).leadingWhenReady());
        assertThat(leader()).isEqualTo("nobody");
        amend("b", new Amendment.Ready(true));
        assertThat(leader()).isEqualTo("nobody");
        amend("b", new Amendment.Leads(true));
        amend("a", new Amendment.Ready(true), new Amendment.Leads(true));
        assertThat(leader()).isEqualTo("b");
    }

    @Test
    void withoutAnAgentNobodyIsWaitedFor() {
        MemberSpec plain =
                MemberSpec.of("a", "10.1.0.1:1", HeartbeatMode.TCP, "10.1.0.1:1", Optional.empty(), Map.of());
        long first = cluster.in(PAYMENTS, plain);
        cluster.in(PAYMENTS, agent("b", 1));
        amend("a", new Amendment.Drained(true));
        assertThat(leader()).isEqualTo("b");
        assertThat(amend("a", new Amendment.Drained(false)).leading().order()).isGreaterThan(first);
        assertThat(leader()).isEqualTo("b");
    }

    @Test
    void metadataChangesInPlace() {
        long incarnation = cluster.in(PAYMENTS, agent("a", 1));
        cluster.in(PAYMENTS, agent("b", 1));
        long view = cluster.state().viewNumber(PAYMENTS);
        Amended amended = amend("a", new Amendment.Described(Map.of("weight", "2")));
        assertThat(amended.view()).isEqualTo(view + 1);
        Member member = cluster.state().member(PAYMENTS, "a").orElseThrow();
        assertThat(member.spec().metadata()).isEqualTo(Map.of("weight", "2"));
        assertThat(member.incarnation()).isEqualTo(incarnation);
        assertThat(leader()).isEqualTo("a");
        assertThat(amend("a", new Amendment.Described(Map.of("weight", "2"))).view())
                .isEqualTo(view + 1);
    }

    @Provide
    Arbitrary<Schedule> schedules() {
        return Schedule.ofSingleCommands(80);
    }

    private record Leader(long incarnation, long order) {}

    @Property
    void theLeadPassesOnOnlyWithALargerTokenAndOnceThePreviousLeaderKnows(@ForAll("schedules") Schedule schedule) {
        assertThat(violation(schedule, MembershipState.Rules.DEFAULT)).isEmpty();
    }

    /** A leader that is drained loses the lead at once, whatever its application believes. */
    private static final class Hasty extends MemberRules {
        Hasty(Tables tables) {
            super(tables);
        }

        @Override
        boolean mayBelieveToLead(Member member, GroupState group) {
            return false;
        }
    }

    /** Whoever may lead again does so under a number that others have overtaken. */
    private static final class Forgetful extends MemberRules {
        Forgetful(Tables tables) {
            super(tables);
        }

        @Override
        long nextOrder() {
            return 1;
        }
    }

    @Test
    void plantedMistakesAreFound() {
        for (Function<Tables, MemberRules> mistake :
                List.<Function<Tables, MemberRules>>of(Hasty::new, Forgetful::new)) {
            SplittableRandom random = new SplittableRandom(1);
            MembershipState.Rules rules = new MembershipState.Rules(mistake, NodeRules::new);
            assertThat(Stream.generate(
                                    () -> Schedule.of(random.longs(80).boxed().toList()))
                            .limit(1_000)
                            .anyMatch(schedule -> violation(schedule, rules).isPresent()))
                    .isTrue();
        }
    }

    /** What is wrong with how the lead went from one to the next, if anything is. */
    private static Optional<String> violation(Schedule schedule, MembershipState.Rules rules) {
        Map<GroupKey, Leader> leaders = new HashMap<>();
        Map<GroupKey, Long> largest = new HashMap<>();
        MembershipState state = new MembershipState(TestCluster.ID, rules);
        for (int i = 0; i < schedule.entries().size(); i++) {
            LogEntry entry = schedule.entries().get(i);
            List<Result> ignored = state.apply(entry, Schedule.index(i), EventSink.NONE);
            for (GroupView.Summary group : state.groups()) {
                Leader before = leaders.get(group.group());
                Leader now = group.leader()
                        .flatMap(id -> state.member(group.group(), id))
                        .map(member -> new Leader(member.incarnation(), member.leadOrder()))
                        .orElse(null);
                if (now != null && !now.equals(before)) {
                    if (now.order() <= largest.getOrDefault(group.group(), 0L)) {
                        return Optional.of(now + " follows " + before + " at " + entry);
                    }
                    largest.put(group.group(), now.order());
                }
                Optional<Member> former = before == null || before.equals(now)
                        ? Optional.empty()
                        : state.memberByIncarnation(group.group(), before.incarnation());
                if (former.filter(member -> member.spec().mode() == HeartbeatMode.UDP
                                && !givesBack(
                                        entry.batch().requests(),
                                        member,
                                        Objects.requireNonNull(before).order()))
                        .isPresent()) {
                    return Optional.of(before + " has not given the lead back at " + entry);
                }
                leaders.put(group.group(), now);
            }
        }
        return Optional.empty();
    }

    private static boolean givesBack(List<CommandRequest> requests, Member member, long token) {
        return requests.stream()
                .anyMatch(request -> request.command() instanceof Command.Amend amend
                        && amend.memberId().equals(member.memberId())
                        && (amend.amendments().contains(new Amendment.Leads(false))
                                || amend.amendments().contains(new Amendment.GivesUp(token))));
    }

    @Test
    void aStandbyLeadsWhileItIsNotReadyButNotWhileItIsDrained() {
        long first = cluster.in(PAYMENTS, agent("a", 1).standingBy());
        cluster.in(PAYMENTS, agent("b", 1).standingBy());
        assertThat(cluster.state().level()).isEqualTo(FormatLevel.LEVEL_5);
        assertThat(leader()).isEqualTo("a");
        assertThat(amend("a", new Amendment.Ready(true), new Amendment.Ready(false))
                        .leading())
                .isEqualTo(new LeadEligibility(false, true, first));

        amend("a", new Amendment.GivesUp(first));
        amend("a", new Amendment.Described(Map.of("zone", "eu-1")), new Amendment.Leads(true));
        assertThat(leader()).isEqualTo("b");
        assertThat(amend("a", new Amendment.Drained(true)).leading().order()).isEqualTo(LeadEligibility.NEVER);

        MembershipState restored = TestCluster.restore(TestCluster.snapshot(cluster.state()));
        assertThat(ObservableState.of(restored)).isEqualTo(ObservableState.of(cluster.state()));
        assertThat(restored.member(PAYMENTS, "a").orElseThrow().spec().standsBy())
                .isTrue();
    }

    @Test
    void aPodWithoutAnAgentNeverLeadsWhateverIsChanged() {
        cluster.in(PAYMENTS, TestCluster.plain("pod", "10.0.0.1:80").asPodWithoutAgent());
        assertThat(cluster.state().level()).isEqualTo(FormatLevel.LEVEL_5);

        for (Amendment change : List.of(
                new Amendment.Leads(true),
                new Amendment.Ready(false),
                new Amendment.Ready(true),
                new Amendment.Drained(true),
                new Amendment.Drained(false),
                new Amendment.Described(Map.of("zone", "eu-1")),
                new Amendment.Leads(true))) {
            assertThat(amend("pod", change).leading().order()).as("%s", change).isEqualTo(LeadEligibility.NEVER);
        }

        cluster.in(PAYMENTS, agent("a", 1));
        assertThat(leader()).isEqualTo("a");
        MembershipState restored = TestCluster.restore(TestCluster.snapshot(cluster.state()));
        assertThat(ObservableState.of(restored)).isEqualTo(ObservableState.of(cluster.state()));
    }

    @Test
    void orderSurvivesASnapshot() {
        cluster.in(PAYMENTS, agent("a", 1));
        cluster.in(PAYMENTS, agent("b", 1));
        amend("a", new Amendment.Leads(false));
        amend("a", new Amendment.Leads(true));
        MembershipState restored = TestCluster.restore(TestCluster.snapshot(cluster.state()));
        assertThat(ObservableState.of(restored)).isEqualTo(ObservableState.of(cluster.state()));
        assertThat(restored.view(PAYMENTS).flatMap(GroupView::leader)).contains("b");
        assertThat(Objects.requireNonNull(
                        restored.member(PAYMENTS, "a").orElseThrow().leading()))
                .matches(leading -> !leading.drained() && !leading.unready());
    }
}
