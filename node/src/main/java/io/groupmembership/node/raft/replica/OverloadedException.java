package io.groupmembership.node.raft.replica;

import java.time.Duration;

/** This node has more requests than it can serve. This one was refused, and has changed nothing. */
public final class OverloadedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Duration retryAfter;

    public OverloadedException(String message) {
        this(message, Duration.ofSeconds(1));
    }

    public OverloadedException(String message, Duration retryAfter) {
        super(message, null, false, false);
        this.retryAfter = retryAfter;
    }

    public Duration retryAfter() {
        return retryAfter;
    }
}
