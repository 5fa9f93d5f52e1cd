package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import java.util.Optional;

/** Whatever answers the member's heartbeats: the agent, or the application itself. */
public interface HeartbeatTarget {
    /**
     * Starts to answer for this incarnation, and accepts this key in addition. It is called with the agent's lock held.
     *
     * @param incarnation the current one, or a greater one
     */
    default void adopt(long incarnation, Optional<HeartbeatKey> key) {}

    /** Stops answering until the next incarnation. It is called with the agent's lock held. */
    default void stopAnswering() {}

    /**
     * Why the monitor would get no answer now; empty if it would, or if the agent can't tell. This may take seconds.
     */
    default Optional<String> probe() {
        return Optional.empty();
    }
}
