package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** A request that would change nothing can be answered without the log. */
class DryRunTest {
    private final TestCluster cluster = TestCluster.withNodes(3);
    private final long a = cluster.in(PAYMENTS, agent("a", 1));

    private Optional<Result> dryRun(Command command) {
        byte[] before = cluster.snapshot();
        Optional<Result> result = cluster.state().resultIfUnchanged(new CommandRequest(Optional.empty(), command));
        assertThat(cluster.snapshot()).isEqualTo(before);
        return result;
    }

    private static Command amend(String memberId, Amendment amendment) {
        return new Command.Amend(PAYMENTS, memberId, OptionalLong.empty(), List.of(amendment));
    }

    @Test
    void aDrainOfNobodyOrOfAnotherIncarnationIsRefused() {
        assertThat(dryRun(amend("typo", new Amendment.Drained(true))))
                .contains(new Result.Refused(Refusal.NOT_A_MEMBER, 0));
        assertThat(dryRun(
                        new Command.Amend(PAYMENTS, "a", OptionalLong.of(a + 1), List.of(new Amendment.Drained(true)))))
                .contains(new Result.Refused(Refusal.OTHER_INCARNATION, a));
    }

    @Test
    void anAmendmentWithoutEffectShowsTheMemberAsItIs() {
        Result asItIs = new Result.Amended(a, cluster.view(PAYMENTS), new LeadEligibility(false, false, a));

        assertThat(dryRun(amend("a", new Amendment.Drained(false)))).contains(asItIs);
        assertThat(dryRun(amend("a", new Amendment.GivesUp(a + 1)))).contains(asItIs);
        assertThat(dryRun(amend("a", new Amendment.GivesUp(a)))).isEmpty();
    }

    @Test
    void aDryRunDoesNotAllocateALeadOrder() {
        cluster.apply(amend("a", new Amendment.Leads(false)));

        assertThat(dryRun(amend("a", new Amendment.Leads(true)))).isEmpty();
    }

    @Test
    void aJoinNeedsTheLogOnlyIfSomebodyJoinsOrIsReplaced() {
        assertThat(dryRun(TestCluster.joinCommand(PAYMENTS, agent("a", 2).leadingWhenReady())))
                .contains(new Result.Joins(List.of(new Result.Refused(Refusal.OTHER_INSTANCE, a))));
        assertThat(dryRun(TestCluster.joinCommand(PAYMENTS, agent("a", 2), agent("b", 1))))
                .isEmpty();
    }

    @Provide
    Arbitrary<Schedule> schedules() {
        return Schedule.ofSingleCommands(120);
    }

    @Property(tries = 200)
    void aDryRunGivesTheResultOfTheRealOneAndMissesNoAmendmentWithoutEffect(@ForAll("schedules") Schedule schedule) {
        MembershipState state = new MembershipState(TestCluster.ID);
        for (int i = 0; i < schedule.entries().size(); i++) {
            LogEntry entry = schedule.entries().get(i);
            CommandRequest request = entry.batch().requests().getFirst();
            ObservableState before = ObservableState.of(state);

            Optional<Result> predicted = state.resultIfUnchanged(request);
            List<Result> results = state.apply(entry, Schedule.index(i), EventSink.NONE);

            if (predicted.isPresent()) {
                assertThat(results).containsExactly(predicted.get());
                assertThat(ObservableState.of(state)).isEqualTo(before);
            } else if (request.command() instanceof Command.Amend) {
                assertThat(ObservableState.of(state)).isNotEqualTo(before);
            }
        }
    }
}
