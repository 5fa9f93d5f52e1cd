package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.clock.LeaseClock;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.rules.lease.LeaseRelease.PromiseRecord;
import io.groupmembership.sidecar.rules.timing.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Tells a node that nothing relies on a member's lease any more. */
public record LeaseReleaseCall(NodeList nodes, MemberPaths paths) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(300);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /**
     * The longest possible lease. A later end is invalid: it comes from an agent that was started before an upgrade.
     */
    private static final Duration MAX_LEASE = Duration.ofMinutes(10);

    /**
     * Waits until the promises have ended, and then tries for a few seconds. Returns why that has failed. The
     * supervisor uses this.
     */
    public Optional<String> sendAfter(PromiseRecord promise, LeaseClock clock) throws InterruptedException {
        while (clock.nanos() - promise.untilNanos() < 0) {
            clock.sleepUntil(promise.untilNanos());
        }
        return sendUntil(promise, clock.nanos() + TIMEOUT.toNanos(), clock);
    }

    /**
     * Keeps trying until the granted lease is over, after {@link #sendAfter} has failed. Returns whether it succeeded.
     */
    public boolean sendThroughOutage(PromiseRecord promise, LeaseClock clock) throws InterruptedException {
        long leftNanos = promise.grantedUntilNanos() - clock.nanos();
        return leftNanos > 0
                && leftNanos < MAX_LEASE.toNanos()
                && sendUntil(promise, promise.grantedUntilNanos(), clock).isEmpty();
    }

    private Optional<String> sendUntil(PromiseRecord promise, long deadlineNanos, LeaseClock clock)
            throws InterruptedException {
        Backoff backoff = Backoff.forLeaving(new Random());
        Optional<String> failure = send(promise);
        while (failure.isPresent() && clock.nanos() - deadlineNanos < 0) {
            Thread.sleep(backoff.next());
            failure = send(promise);
        }
        return failure;
    }

    Optional<String> send(PromiseRecord promise) {
        HttpCall call = nodes.idempotentCall(nodes.current());
        try (call) {
            call.send(
                    new NodeRequest("DELETE", paths.leaseRelease(promise), List.of(), null),
                    CONNECT_TIMEOUT,
                    RESPONSE_TIMEOUT);
            call.requireSuccess();
            return Optional.empty();
        } catch (IOException e) {
            nodes.onFailure(call.node());
            return Optional.of("can't end the membership before its lease: " + ErrorLog.describe(call, e));
        }
    }
}
