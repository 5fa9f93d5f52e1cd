package io.groupmembership.cli;

import java.util.Optional;

/** Why a command failed: one line for people, and an {@link ExitCode} for scripts. */
public final class CliFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Failures that some commands explain in their own way. */
    public enum Kind {
        /** No connection to any server could be opened. */
        UNREACHABLE,
        /** The server's certificate has expired. */
        CERTIFICATE_EXPIRED,
        /** The server has answered, but does not know the caller, or does not allow the request. */
        DENIED,
        OTHER
    }

    private final int exitCode;
    private final Kind kind;
    private final transient Optional<String> idempotencyKey;

    /**
     * @param exitCode one of {@link ExitCode}
     * @param message what is wrong and what to do, in one line
     */
    public CliFailure(int exitCode, String message) {
        this(exitCode, Kind.OTHER, message);
    }

    public CliFailure(int exitCode, Kind kind, String message) {
        this(exitCode, kind, message, Optional.empty());
    }

    public CliFailure(int exitCode, Kind kind, String message, Optional<String> idempotencyKey) {
        super(message);
        this.exitCode = exitCode;
        this.kind = kind;
        this.idempotencyKey = idempotencyKey;
    }

    /** The key of a write whose outcome is unknown; empty for other failures. */
    public Optional<String> idempotencyKey() {
        return idempotencyKey;
    }

    public Kind kind() {
        return kind;
    }

    public int exitCode() {
        return exitCode;
    }

    /** The line to show. */
    public String line() {
        String message = getMessage();
        return message == null ? "failed" : message;
    }
}
