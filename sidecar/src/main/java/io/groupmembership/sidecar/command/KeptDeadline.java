package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.lease.CommandDeadline;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.member.ErrorLines;
import io.groupmembership.sidecar.member.StatusBoard;
import java.io.IOException;
import java.util.List;

/**
 * A {@link CommandDeadline} that a keeper knows too. The keeper sends SIGTERM a little later, so it acts only if the
 * agent does not. Not thread-safe.
 */
final class KeptDeadline {
    private final StatusBoard board;
    private final ErrorLines errors;
    private final Keeper keeper;
    private final CommandDeadline deadline;

    /** The times that the keeper has. A policy that shrinks may move only the first. */
    private List<Long> keptNanos = List.of();

    KeptDeadline(StatusBoard board, ErrorLines errors, Keeper keeper, long leaseEndsNanos) throws IOException {
        this.board = board;
        this.errors = errors;
        this.keeper = keeper;
        this.deadline = new CommandDeadline(leaseEndsNanos, stopTime());
        tellKeeper();
    }

    private StopTime stopTime() {
        return board.application().stopTime();
    }

    /** Returns false, and says why, if the command can't go on. */
    boolean extend(long leaseEndsNanos) {
        deadline.extend(leaseEndsNanos, stopTime(), board.nanos());
        if (deadline.isStopping(board.nanos()) || keeper.hasSignalled()) {
            errors.say("stopping the command, because no heartbeat has renewed the lease in time");
            return false;
        }
        try {
            if (!keeper.isKeeping()) {
                throw new IOException("its process has ended, or is frozen");
            }
            tellKeeper();
            return true;
        } catch (IOException e) {
            errors.say("stopping the command, because gm-keeper can't guard it: " + e.getMessage());
            return false;
        }
    }

    private void tellKeeper() throws IOException {
        long killAtNanos = deadline.killAtNanos();
        List<Long> times = List.of(deadline.terminateAtNanos(), killAtNanos);
        if (!keptNanos.equals(times)) {
            keptNanos = times;
            long laterNanos = Math.min(stopTime().marginNanos() / 2, killAtNanos - deadline.terminateAtNanos());
            keeper.signalAt(deadline.terminateAtNanos() + laterNanos, killAtNanos);
        }
    }

    /** The time until SIGTERM is due. */
    long leftNanos() {
        return deadline.terminateAtNanos() - board.nanos();
    }

    long killAtIfStoppedNow() {
        return deadline.killAtIfStopped(board.nanos());
    }

    /** The agent stops all processes now. Returns whether the keeper has sent them SIGTERM already. */
    boolean stopAll(long killAtNanos) {
        boolean asked = keeper.hasSignalled();
        try {
            keeper.killAt(killAtNanos);
        } catch (IOException e) {
            // it keeps its last deadline
        }
        return asked;
    }
}
