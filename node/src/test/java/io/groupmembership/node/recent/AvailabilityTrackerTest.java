package io.groupmembership.node.recent;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.availability.UnavailableMembers;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.HeartbeatMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** With the usual policy: an interval of 5 s. */
class AvailabilityTrackerTest {
    private static final GroupKey GROUP = new GroupKey("default", "payments");

    private final MembershipState state = new MembershipState(new UUID(0, 1));
    private final AvailabilityTracker missed = new AvailabilityTracker();
    private long index;

    @Test
    void roundsThatAreMissedInARowAreCounted() {
        join("a");
        join("b");
        ask("node-1", 0, "a", "b");
        ask("node-1", 5, "b");

        assertThat(missing(5)).containsExactly("b missed 2 of node-1", "a missed 1 of node-1");
    }

    @Test
    void aMemberIsNoLongerMissingOnceItsMonitorStopsAskingAboutIt() {
        join("a");
        ask("node-1", 0, "a");

        assertThat(missing(5)).hasSize(1);
        assertThat(missing(7)).isEmpty();
    }

    @Test
    void roundsWithAnAnswerBetweenThemAreNotInARow() {
        join("a");
        ask("node-1", 0, "a");
        ask("node-1", 10, "a");

        assertThat(missing(10)).containsExactly("a missed 1 of node-1");
    }

    @Test
    void aMemberThatIsOutIsNotMissing() {
        join("a");
        ask("node-1", 0, "a");
        apply(new Command.Leave(GROUP, "a", OptionalLong.empty()));
        join("a");

        assertThat(missing(1)).isEmpty();
    }

    @Test
    void anotherMonitorCountsAnew() {
        join("a");
        ask("node-1", 0, "a");
        ask("node-1", 5, "a");
        ask("node-2", 6, "a");

        assertThat(missing(6)).containsExactly("a missed 1 of node-2");
    }

    private List<String> missing(long second) {
        return missed.silentMembers(state, TimeUnit.SECONDS.toNanos(second)).stream()
                .sorted(UnavailableMembers.Report.ORDER)
                .map(one -> one.member().memberId() + " missed " + one.rounds() + " of " + one.monitor())
                .toList();
    }

    private void ask(String monitor, long second, String... memberIds) {
        List<PeerMessage.ProbeRequest> questions = List.of(memberIds).stream()
                .map(id -> new PeerMessage.ProbeRequest(
                        GROUP, id, state.member(GROUP, id).orElseThrow().incarnation(), 1))
                .toList();
        missed.onMonitorReport(
                new PeerMessage.ProbeRequests(monitor, questions), state, TimeUnit.SECONDS.toNanos(second));
    }

    private void join(String memberId) {
        MemberSpec spec = MemberSpec.of(memberId, "h:1", HeartbeatMode.TCP, "h:1", Optional.empty(), Map.of());
        apply(new Command.Join(GROUP, List.of(new Command.Joiner(spec, OptionalLong.empty()))));
    }

    private void apply(Command command) {
        Batch batch = new Batch(7, index, index, List.of(new CommandRequest(Optional.empty(), command)));
        state.apply(new LogEntry("node-1", 0, batch), index++, EventSink.NONE);
    }
}
