package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.OwnState;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Decides when the agent of an idle member does without its stream. That is safe, because an agent that hears nothing
 * never starts to lead.
 *
 * <ol>
 *   <li>The stream is suspended once all pings have carried the fingerprint of the state that the agent knows, for five
 *       seconds and for one and a half intervals. By then, each of three monitors has been heard.
 *   <li>A member that is idle in the answer to its join begins without a stream, and opens one unless a ping comes
 *       within a second.
 *   <li>It is resumed by a ping with any other fingerprint, and for {@link UnseenChanges}. It is also
 *       resumed if only TCP works, because the pings that announce a change use UDP.
 *   <li>Silence does not resume it, or else all agents would connect in an outage of the nodes. But the member may have
 *       been removed. So after three silent intervals the agent polls every 20 to 40 seconds, until a node answers or
 *       pings it.
 * </ol>
 */
public class StreamSuspension {
    private static final long LINGER_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long POLL_NANOS = Duration.ofSeconds(20).toNanos();
    private static final Duration FIRST_PING_TIMEOUT = Duration.ofSeconds(1);
    private static final int SILENT_INTERVALS = 3;

    /** One lost datagram can make a monitor use TCP for this long. */
    private static final long UDP_RETRY_NANOS = Duration.ofMinutes(1).toNanos();

    private final RandomGenerator random;
    private long udpWorksUntilNanos = Long.MIN_VALUE;
    private long knownFingerprint = OwnState.NEEDS_STREAM;
    private long neededNanos;
    private boolean isSuspended;
    private boolean awaitsFirstPing;
    private long pollPeriodNanos;
    private int failedAttempts;

    public StreamSuspension(RandomGenerator random) {
        this.random = random;
    }

    protected final boolean isSuspended() {
        return isSuspended;
    }

    /** Whether the last state from the stream was that of an idle member. */
    boolean isIdle() {
        return knownFingerprint != OwnState.NEEDS_STREAM;
    }

    /** Called when the stream has brought the member's state. */
    void onState(long fingerprint, long nowNanos) {
        if (fingerprint != knownFingerprint || isSuspended) {
            resume(nowNanos);
        }
        knownFingerprint = fingerprint;
    }

    /** Whether a ping with this fingerprint shows that the agent has nothing to learn. */
    protected boolean matches(long fingerprint) {
        return isIdle() && fingerprint == knownFingerprint;
    }

    /** Records the path of a ping, and returns whether one has recently come over UDP. */
    boolean recordPingPath(DatagramPath path, long intervalNanos, long nowNanos) {
        awaitsFirstPing = false;
        if (path == DatagramPath.UDP) {
            udpWorksUntilNanos = nowNanos + UDP_RETRY_NANOS + SILENT_INTERVALS * intervalNanos;
        }
        return nowNanos < udpWorksUntilNanos;
    }

    /** Call this for a ping that matches while the stream works. */
    void suspendIfQuiet(long intervalNanos, long nowNanos) {
        if (nowNanos - neededNanos >= Math.max(LINGER_NANOS, intervalNanos * 3 / 2)) {
            suspend();
        }
    }

    /** Call this if the answer to the join has shown an idle member. Returns how long to wait for the first ping. */
    protected Duration suspendUntilFirstPing() {
        suspend();
        awaitsFirstPing = true;
        return FIRST_PING_TIMEOUT;
    }

    /** Whether nothing has shown yet that pings can wake the agent. */
    boolean awaitsFirstPing() {
        return isSuspended && awaitsFirstPing;
    }

    private void suspend() {
        isSuspended = true;
        pollPeriodNanos = random.nextLong(POLL_NANOS, 2 * POLL_NANOS);
    }

    /** Ends the suspension. If the stream is open already, postpones the next suspension. */
    void resume(long nowNanos) {
        isSuspended = false;
        neededNanos = nowNanos;
    }

    /** The time from a ping to the first poll. */
    protected Duration delayAfterPing(long intervalNanos) {
        failedAttempts = 0;
        return Duration.ofNanos(SILENT_INTERVALS * intervalNanos + pollPeriodNanos);
    }

    /**
     * Returns the delay before the next attempt to poll.
     *
     * @param attempts how many a poll may make: several if no node has answered, because one may be dead
     */
    Duration delayAfterFailure(int attempts) {
        return ++failedAttempts % attempts == 0 ? Duration.ofNanos(pollPeriodNanos) : Duration.ZERO;
    }
}
