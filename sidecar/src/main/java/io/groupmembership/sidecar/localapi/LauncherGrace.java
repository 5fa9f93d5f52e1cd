package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.member.Readers;
import io.groupmembership.sidecar.member.Self;
import io.groupmembership.sidecar.member.StatusBoard;
import java.time.Duration;
import java.util.OptionalLong;

/** Holds the lead for the launcher in a pod while its command uses the grace time. One for each stream. */
final class LauncherGrace {
    private final StatusBoard board;
    private final Readers.Reader reader;
    private OptionalLong endsNanos = OptionalLong.empty();

    LauncherGrace(StatusBoard board, Readers.Reader reader) {
        this.board = board;
        this.reader = reader;
    }

    /** When a command that has lost the lead gets SIGKILL; empty if it gets no grace time, or no more. */
    OptionalLong killAtNanos(Self self) {
        Duration grace = board.application().grace();
        StopTime time = board.application().stopTime();
        if (self.leads()) {
            endsNanos = OptionalLong.empty();
            return OptionalLong.empty();
        }
        if (endsNanos.isEmpty()) {
            endsNanos = OptionalLong.of(self.atNanos() + (grace.toNanos() > time.nanos() ? grace.toNanos() : 0));
        }
        long lastNanos = endsNanos.getAsLong();
        return lastNanos - self.atNanos() <= 0
                ? OptionalLong.empty()
                : reader.prolong().stream()
                        .map(promised -> Math.min(lastNanos, time.killAt(promised)))
                        .findFirst();
    }
}
