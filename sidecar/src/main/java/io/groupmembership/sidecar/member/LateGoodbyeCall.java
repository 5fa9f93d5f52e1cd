package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.clock.LeaseClock;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.rules.Backoff;
import io.groupmembership.sidecar.rules.LateGoodbyes.Promised;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Tells a node that nothing relies on a member's lease any more. */
public record LateGoodbyeCall(NodeList nodes, GroupPath path) {
    private static final Duration CONNECT_LIMIT = Duration.ofMillis(300);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

    private static final Duration LIMIT = Duration.ofSeconds(5);

    /** No lease is longer. The record of an agent that was started before an upgrade has no valid end. */
    private static final Duration LONGEST_LEASE = Duration.ofMinutes(10);

    /** For the supervisor: waits for the promises, and tries for a few seconds. Returns why it has failed. */
    public Optional<String> sendAfter(Promised promised, LeaseClock clock) throws InterruptedException {
        while (clock.nanos() - promised.untilNanos() < 0) {
            clock.sleepUntil(promised.untilNanos());
        }
        return sendUntil(promised, clock.nanos() + LIMIT.toNanos(), clock);
    }

    /** If that has failed: keeps trying until the granted lease is over. Returns whether a node has taken it. */
    public boolean sendThroughOutage(Promised promised, LeaseClock clock) throws InterruptedException {
        long leftNanos = promised.grantedUntilNanos() - clock.nanos();
        return leftNanos > 0
                && leftNanos < LONGEST_LEASE.toNanos()
                && sendUntil(promised, promised.grantedUntilNanos(), clock).isEmpty();
    }

    private Optional<String> sendUntil(Promised promised, long limitNanos, LeaseClock clock)
            throws InterruptedException {
        Backoff backoff = Backoff.ofGoodbyes(new Random());
        Optional<String> failure = send(promised);
        while (failure.isPresent() && clock.nanos() - limitNanos < 0) {
            Thread.sleep(backoff.next());
            failure = send(promised);
        }
        return failure;
    }

    Optional<String> send(Promised promised) {
        HttpCall call = nodes.repeatableCall(nodes.current());
        try (call) {
            call.send(
                    new NodeRequest("DELETE", path.lateGoodbye(promised), List.of(), null),
                    CONNECT_LIMIT,
                    ANSWER_LIMIT);
            if (call.status() / 100 != 2) {
                throw new IOException(call.problem().detail());
            }
            return Optional.empty();
        } catch (IOException e) {
            nodes.failed(call.node());
            return Optional.of("can't end the membership before its lease: " + ErrorLines.describe(call, e));
        }
    }
}
