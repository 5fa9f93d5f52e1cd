package io.groupmembership.membership.detection;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.MembershipState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Proposes the Raft leader's decisions about nodes and members, during one term.
 *
 * <p>At most one round of proposals of each kind is in flight, so that a slow log does not get the same members twice.
 * Also, Ratis checks whether its leader still has a majority only while nothing is appended. Not thread-safe.
 */
public final class LeaderProposer {
    /** The replicated log. Each proposal returns a supplier that becomes true once it is committed or has failed. */
    public interface Log {
        <T> T read(Function<MembershipState, T> reader);

        /** Proposes commands about nodes in this term only. They are not forwarded to the next leader. */
        BooleanSupplier proposeAboutNodes(List<Command> commands);

        /** Proposes commands about members with three seats, also in this term only. */
        BooleanSupplier proposeAboutSeats(List<Command> commands);

        /** Proposes removals. If a removal is lost, its members are suspected again. */
        BooleanSupplier remove(List<Command.Removal> targets);
    }

    private final Log log;
    private final NodeLiveness liveness;
    private final RemovalBatcher removals;
    private final SeatVoteCounter votes;
    private BooleanSupplier nodesDone = () -> true;
    private BooleanSupplier seatsDone = () -> true;
    private BooleanSupplier removalsDone = () -> true;

    public LeaderProposer(Log log, NodeLiveness liveness, RemovalBatcher removals, SeatVoteCounter votes) {
        this.log = log;
        this.liveness = liveness;
        this.removals = removals;
        this.votes = votes;
    }

    public void onBeat(Command.Beat beat, Map<GroupKey, Integer> missing, Set<String> configuredNodes, long nowNanos) {
        liveness.onBeat(beat, configuredNodes, nowNanos);
        removals.onMissingReport(beat.nodeId(), missing, nowNanos);
    }

    public void onSuspicion(Command.Removal target, long nowNanos) {
        removals.onSuspicion(target, nowNanos);
    }

    public void onSeatReport(PeerMessage.SeatReport report, long nowNanos) {
        votes.onReport(report, nowNanos);
    }

    /**
     * Proposes the revocations and removals that the seats have voted for. Call this after new votes, with each
     * {@link #tick}, and when the previous such proposal is done.
     */
    public void countVotes(boolean mayPropose, long nowNanos) {
        votes.tick(nowNanos);
        if (mayPropose && seatsDone.getAsBoolean()) {
            List<Command> due = log.read(state -> votes.takeDue(state, nowNanos));
            if (!due.isEmpty()) {
                seatsDone = log.proposeAboutSeats(due);
            }
        }
    }

    /**
     * Proposes the beats, node failures and removals that are due. Returns false if the previous proposals about nodes
     * are still in flight.
     */
    public boolean tick(long commitIndex, long nowNanos) {
        if (!nodesDone.getAsBoolean()) {
            return false;
        }
        nodesDone = log.proposeAboutNodes(liveness.tick(
                commitIndex,
                log.read(MembershipState::nodes),
                () -> log.read(MembershipState::longestLeaseMillis),
                nowNanos));
        if (removalsDone.getAsBoolean()) {
            removalsDone = log.remove(log.read(state -> removals.takeDue(state, nowNanos)));
        }
        return true;
    }
}
