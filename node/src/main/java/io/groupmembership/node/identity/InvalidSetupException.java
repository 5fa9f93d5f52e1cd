package io.groupmembership.node.identity;

/**
 * This node's identity or configuration is missing or invalid, or does not match its volume. The message says what to
 * do.
 */
public final class InvalidSetupException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public InvalidSetupException(String message) {
        super(message);
    }
}
