package io.groupmembership.membership;

import java.util.Optional;

/** A command, with the key under which its client may send it again. */
public record CommandRequest(Optional<IdempotencyKey> idempotencyKey, Command command) {
    /**
     * Identifies a request across retries, nodes and restarts.
     *
     * @param high half of a 128-bit hash of the client's key and the request's target; {@code low} is the other half
     * @param fingerprint a hash of the request's content: the same key with another fingerprint is a client's mistake
     */
    public record IdempotencyKey(long high, long low, long fingerprint) {}
}
