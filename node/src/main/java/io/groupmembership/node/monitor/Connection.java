package io.groupmembership.node.monitor;

import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.protocol.HeartbeatMode;
import org.jspecify.annotations.Nullable;

/** The connections to one member without an agent, one at a time; {@link ConnectionProbes} opens them. */
final class Connection {
    /** Receives the results of attempts. */
    interface Owner {
        void reached();

        void failed(String result);
    }

    final MemberAddress place;
    final HeartbeatMode mode;
    final Owner owner;

    /** Whether the API server has confirmed the address as that of a pod, so that it may be in any network. */
    final boolean confirmed;

    /** Whether it is queued to connect. */
    boolean waiting;
    /** Whether it is no longer needed: queues skip it. */
    boolean closed;
    /** The current attempt, if there is one. */
    ConnectionProbes.@Nullable Attempt attempt;

    Connection(MemberAddress place, MonitoredMember member, Owner owner) {
        this.place = place;
        this.mode = member.mode();
        this.confirmed = member.member().spec().isPodWithoutAgent();
        this.owner = owner;
    }
}
