package io.groupmembership.membership.detection;

import io.groupmembership.protocol.lease.NodeLease;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * Sends extra pings that tell an idle member at once that its state has changed, because its agent may have no stream.
 *
 * <p>The ping is repeated after 50 ms, and the delay then doubles up to 4 s. That ends with an ack, with the next
 * change, or after a second, because the pings of the rounds carry the same information. But a member that is removed
 * for its silence gets no more rounds. So a silent member's pings go on for a full two minutes, and it joins again as
 * soon as its network is back. An unanswered extra ping never counts against the member.
 */
public final class ChangeNotification {
    private static final long FIRST_DELAY_NANOS = 50_000_000;
    private static final long MAX_DELAY_NANOS = 4_000_000_000L;
    private static final long TIMEOUT_NANOS = 1_000_000_000;
    private static final long SILENT_TIMEOUT_NANOS = 120_000_000_000L;

    private final MemberMonitor monitor;
    private final NodeLease nodeLease;
    private final long fingerprint;
    private final long firstSequence;
    private final long endNanos;
    private long delayNanos = FIRST_DELAY_NANOS;

    ChangeNotification(MemberMonitor monitor, NodeLease nodeLease, long nowNanos) {
        this.monitor = monitor;
        this.nodeLease = nodeLease;
        fingerprint = monitor.fingerprint();
        firstSequence = monitor.pingSequence(nowNanos);
        endNanos = nowNanos + (monitor.missedRounds() > 0 ? SILENT_TIMEOUT_NANOS : TIMEOUT_NANOS);
    }

    /**
     * Sends the next ping if one is still needed. Returns when to call again, or empty if the notification has ended.
     *
     * @param ping sends a ping with this sequence
     */
    public OptionalLong send(long nowNanos, LongConsumer ping) {
        if (monitor.hasAnswered(firstSequence) || monitor.fingerprint() != fingerprint) {
            return OptionalLong.empty();
        }
        if (nodeLease.isHeld(nowNanos)) {
            ping.accept(monitor.pingSequence(nowNanos));
        }
        long nextNanos = nowNanos + delayNanos;
        delayNanos = Math.min(2 * delayNanos, MAX_DELAY_NANOS);
        return nextNanos - endNanos < 0 ? OptionalLong.of(nextNanos) : OptionalLong.empty();
    }
}
