package io.groupmembership.node.access;

/** The result of authenticating a caller. */
public sealed interface Authentication {
    record Known(Caller caller) implements Authentication {}

    /** The credentials are invalid. */
    record Refused(String reason) implements Authentication {}

    /** The authority could not answer, and a retry may succeed. */
    record Unknown(String reason) implements Authentication {}
}
