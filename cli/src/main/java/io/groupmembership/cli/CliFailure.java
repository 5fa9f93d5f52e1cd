package io.groupmembership.cli;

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

    /**
     * @param exitCode one of {@link ExitCode}
     * @param message what is wrong and what to do, in one line
     */
    public CliFailure(int exitCode, String message) {
        this(exitCode, Kind.OTHER, message);
    }

    public CliFailure(int exitCode, Kind kind, String message) {
        super(message);
        this.exitCode = exitCode;
        this.kind = kind;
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
