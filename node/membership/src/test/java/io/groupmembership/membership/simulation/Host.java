package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import java.util.Optional;

/** The machine or pod of one memberId. Its faults outlast its agents. */
final class Host {
    static final long NEVER = Long.MIN_VALUE / 2;

    /** What happens to its connections to the nodes' API. */
    enum Http {
        WORKS,
        REFUSED,
        DROPPED,
        /** Requests work, but the nodes have no room for its stream. */
        NO_STREAM
    }

    Http http = Http.WORKS;

    /** Whether an overload or a firewall makes its requests time out. An open stream is not affected. */
    boolean requestsTimeOut;

    /** Whether an overload makes the nodes refuse its writes. Reads and streams are not affected. */
    boolean writesAreRefused;

    boolean heartbeatsAreCut;
    DatagramPath pingPath = DatagramPath.UDP;

    /** Present if its agents know only this node. */
    Optional<Node> onlyNode = Optional.empty();

    /** When one of its faults last began or ended. */
    long changedNanos = NEVER;

    // when each fault was last seen
    long disconnectedNanos = NEVER;
    long heartbeatsCutNanos = NEVER;

    boolean sendsRequests() {
        return !requestsTimeOut && (http == Http.WORKS || http == Http.NO_STREAM);
    }

    /** Whether its stream may work, so that its agent need not notice a fault before it sends a request. */
    boolean mayHaveStream() {
        return http == Http.WORKS && onlyNode.map(node -> node.alive).orElse(true);
    }

    boolean isConnected() {
        return mayHaveStream() && !requestsTimeOut && !writesAreRefused;
    }
}
