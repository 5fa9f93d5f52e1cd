package io.groupmembership.sidecar.heartbeat;

import java.util.Optional;

/** Answers requests that arrive at the heartbeat port. Called on the heartbeat thread, so it must not block. */
@FunctionalInterface
public interface HttpProbes {
    /** Requests are not served at this port. */
    HttpProbes ELSEWHERE = (_, _) -> Optional.of(new byte[0]);

    /**
     * Answers a request.
     *
     * @param head the part of it that has arrived
     * @param mayWait whether the answer may still be put off. If it is, this is called again soon
     * @return the complete response, or no bytes to close the connection without one; empty if more of the head must
     *     arrive first, or if the answer is put off
     */
    Optional<byte[]> answer(String head, boolean mayWait);
}
