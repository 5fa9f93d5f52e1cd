package io.groupmembership.node.monitor;

import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.protocol.HeartbeatMode;
import org.jspecify.annotations.Nullable;

/** A member without an agent as {@link AgentlessProber} sees it: where to connect, and the one attempt in flight. */
final class ProbeTarget {
    /** Receives the results of attempts. */
    interface Owner {
        void onReached();

        void onFailed(String result);
    }

    final MemberAddress address;
    final HeartbeatMode mode;
    final Owner owner;

    /** Whether the API server has confirmed the address as that of a pod, so that it may be in any network. */
    final boolean confirmed;

    /** Whether it is queued to connect. */
    boolean waiting;
    /** Whether it is no longer needed: queues skip it. */
    boolean closed;
    /** The current attempt, if there is one. */
    AgentlessProber.@Nullable Attempt attempt;

    ProbeTarget(MemberAddress address, MonitoredMember member, Owner owner) {
        this.address = address;
        this.mode = member.mode();
        this.confirmed = member.member().spec().isPodWithoutAgent();
        this.owner = owner;
    }
}
