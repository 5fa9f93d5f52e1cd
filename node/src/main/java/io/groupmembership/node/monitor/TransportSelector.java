package io.groupmembership.node.monitor;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the path, UDP or TCP, for a member's next ping.
 *
 * <p>A ping uses the path of the last ack, UDP at first. If the last ping was not acked, the next one uses both paths.
 * So TCP is used only if there was no answer over UDP, and if one path fails, the other is tried in the same round.
 * While a member uses TCP, one ping a minute is sent over UDP alone: if it is acked, the member returns to UDP,
 * otherwise the repeated ping uses TCP too.
 *
 * <p>If a ping uses both paths, the one over TCP must have the greater sequence. A member drops pings that are not
 * newer than the last, so the ping over TCP is answered whichever arrives first. That matters if UDP works only on the
 * way to the member. Not thread-safe.
 */
final class TransportSelector {
    /** The paths for a ping. */
    enum Ping {
        BY_UDP,
        BY_TCP,
        BY_BOTH;

        boolean byUdp() {
            return this != BY_TCP;
        }

        boolean byTcp() {
            return this != BY_UDP;
        }
    }

    static final long UDP_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private DatagramPath lastAckPath = DatagramPath.UDP;
    private boolean unanswered;
    private long udpTriedNanos;

    /** Returns the path of the newest ack; UDP before the first. */
    DatagramPath lastAckPath() {
        return lastAckPath;
    }

    /** Whether a ping was sent since the newest ack. */
    boolean isUnanswered() {
        return unanswered;
    }

    /** Returns the paths for a ping that is sent now. */
    Ping next(long nowNanos) {
        if (unanswered) {
            udpTriedNanos = nowNanos;
            return Ping.BY_BOTH;
        }
        unanswered = true;
        if (lastAckPath == DatagramPath.UDP) {
            return Ping.BY_UDP;
        }
        if (nowNanos - udpTriedNanos >= UDP_RETRY_NANOS) {
            udpTriedNanos = nowNanos;
            return Ping.BY_UDP;
        }
        return Ping.BY_TCP;
    }

    /** Records a valid ack over this path. */
    void onAck(DatagramPath by) {
        unanswered = false;
        lastAckPath = by;
    }
}
