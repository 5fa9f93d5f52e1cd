package io.groupmembership.cli;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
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

    /** Names the exception's class only if the message does not say what went wrong. */
    public static String describe(Exception e) {
        boolean hasReason = e instanceof FileSystemException file
                ? file.getReason() != null
                : e.getClass().equals(IOException.class) && e.getMessage() != null;
        if (hasReason) {
            return String.valueOf(e.getMessage());
        }
        return switch (e) {
            case AccessDeniedException _ -> e.getMessage() + ": permission denied";
            case DirectoryNotEmptyException _ -> e.getMessage() + ": directory not empty";
            case NoSuchFileException _ -> e.getMessage() + ": no such file or directory";
            default -> e.toString();
        };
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
