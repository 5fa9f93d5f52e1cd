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
 * What the Raft leader proposes about nodes and members, during one term. It has one round of each kind under way at a
 * time, so that a slow log does not get the same members twice. Also, Ratis checks whether its leader still has a
 * majority only while nothing new is added to the log.
 *
 * <p>Not thread-safe.
 */
public final class LeaderProposer {
    /** The replicated log. Each proposal returns how to tell that it is committed or has failed. */
    public interface Log {
        <T> T read(Function<MembershipState, T> reader);

        /** For this term only: the leader's findings are not passed on to the next leader. */
        BooleanSupplier proposeAboutNodes(List<Command> commands);

        /** Likewise, about members with three seats. */
        BooleanSupplier proposeAboutSeats(List<Command> commands);

        /** If a removal is lost, its members are suspected again. */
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

    /** Call this after votes, in each turn, and when the last round about seats is done. */
    public void countVotes(boolean mayPropose, long nowNanos) {
        votes.tick(nowNanos);
        if (mayPropose && seatsDone.getAsBoolean()) {
            List<Command> due = log.read(state -> votes.takeDue(state, nowNanos));
            if (!due.isEmpty()) {
                seatsDone = log.proposeAboutSeats(due);
            }
        }
    }

    /** Returns false if the last turn's proposals are still under way. */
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
