package io.groupmembership.membership.lead;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.lead.LegacyHandovers.Decision;
import io.groupmembership.membership.state.TestCluster;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** A request to give up the lead that names no token counts only after a whole lease of being held back. */
class LegacyHandoversTest {
    private static final long SECOND = 1_000_000_000;
    private static final long LEASE = GroupPolicy.DEFAULT.leaseMillis() * 1_000_000;

    private final TestCluster cluster = TestCluster.withNodes(3);
    private final long a = cluster.in(PAYMENTS, agent("a", 1));
    private final LegacyHandovers rule = new LegacyHandovers();

    /** Applies the amendments as one log entry, and then tells the rule, as a node does. */
    private void at(long nanos, String memberId, Amendment... amendments) {
        cluster.changes.clear();
        cluster.apply(Arrays.stream(amendments)
                .map(one -> new CommandRequest(
                        Optional.empty(), new Command.Amend(PAYMENTS, memberId, OptionalLong.empty(), List.of(one))))
                .toArray(CommandRequest[]::new));
        cluster.changes.forEach(change -> rule.onViewChanged(cluster.state(), change, nanos));
    }

    private Decision decide(String memberId, long nanos) {
        return rule.decide(PAYMENTS, cluster.member(PAYMENTS, memberId), nanos);
    }

    @Test
    void aDrainedLeaderGivesUpOneLeaseAfterTheDrain() {
        at(SECOND, "a", new Amendment.Drained(true));

        assertThat(decide("a", LEASE)).isEqualTo(new Decision.Wait(SECOND));
        assertThat(decide("a", SECOND + LEASE)).isEqualTo(new Decision.GiveUp(a));
    }

    @Test
    void aLateRequestOfAMemberThatMayLeadOrDoesNotLeadIsIgnored() {
        cluster.in(PAYMENTS, agent("b", 1));
        at(0, "b", new Amendment.Drained(true));

        assertThat(decide("a", 2 * LEASE)).isEqualTo(new Decision.Ignore());
        assertThat(decide("b", 2 * LEASE)).isEqualTo(new Decision.Ignore());
    }

    @Test
    void otherChangesDoNotRestartTheWait() {
        cluster.in(PAYMENTS, agent("b", 1));
        at(0, "a", new Amendment.Drained(true));
        at(SECOND, "a", new Amendment.Ready(false));
        at(2 * SECOND, "b", new Amendment.Drained(true), new Amendment.Drained(false));

        assertThat(decide("a", LEASE)).isEqualTo(new Decision.GiveUp(a));
    }

    @Test
    void aBreakRestartsTheWait() {
        at(0, "a", new Amendment.Drained(true));
        at(SECOND, "a", new Amendment.Drained(false));
        at(2 * SECOND, "a", new Amendment.Drained(true));

        assertThat(decide("a", LEASE)).isEqualTo(new Decision.Wait(2 * SECOND));
    }

    @Test
    void aBreakWithinOneLogEntryRestartsTheWaitToo() {
        at(0, "a", new Amendment.Drained(true));
        at(2 * SECOND, "a", new Amendment.Drained(false), new Amendment.Drained(true));

        assertThat(decide("a", LEASE)).isEqualTo(new Decision.Wait(2 * SECOND));
    }

    @Test
    void aNodeThatHasSkippedViewsCountsFromTheFirstRequest() {
        at(0, "a", new Amendment.Drained(true));
        rule.forgetAll();

        assertThat(decide("a", 2 * LEASE)).isEqualTo(new Decision.Wait(LEASE));
        assertThat(decide("a", 3 * LEASE)).isEqualTo(new Decision.GiveUp(a));
    }
}
