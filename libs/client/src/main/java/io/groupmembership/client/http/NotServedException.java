package io.groupmembership.client.http;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** No server gave a final answer. The message has the reason of each. */
public final class NotServedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient List<Failure> failures;
    private final boolean mayHaveWritten;

    NotServedException(List<Failure> failures, boolean mayHaveWritten) {
        super(
                message(failures, mayHaveWritten),
                failures.isEmpty() ? null : failures.get(failures.size() - 1).cause());
        this.failures = failures;
        this.mayHaveWritten = mayHaveWritten;
    }

    private static String message(List<Failure> failures, boolean mayHaveWritten) {
        return failures.isEmpty()
                ? "no node is known"
                : "no node served the request" + (mayHaveWritten ? "; the write may still take effect: " : ": ")
                        + failures.stream().map(Failure::message).collect(Collectors.joining("; "));
    }

    /** The last failure of each kind for each server, oldest first; empty if there was no server to ask. */
    public List<Failure> failures() {
        return failures;
    }

    /** Whether the request is a write that may take effect, now or later, whatever its last attempt was answered. */
    public boolean mayHaveWritten() {
        return mayHaveWritten;
    }
}
