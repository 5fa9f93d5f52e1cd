package io.groupmembership.protocol;

import java.util.Set;

/** Knows which results of a write the cluster stores under its idempotency key. */
public final class StoredResults {
    /** Another attempt may succeed after these. The empty code and {@code unknown} stand for a proxy's refusal. */
    private static final Set<String> UNSTORED_REFUSALS = Set.of(
            "",
            "unknown",
            "not-found",
            "older-node",
            "member-unavailable",
            "still-answering",
            "cluster-full",
            "namespace-limit");

    private StoredResults() {}

    /**
     * Whether every attempt with the same idempotency key has this result, whenever it arrives.
     *
     * @param code the type of the problem without its prefix; empty if there is none
     */
    public static boolean isStored(int status, String code) {
        return switch (status) {
            case 404, 409, 412, 422, 507 -> !UNSTORED_REFUSALS.contains(code);
            default -> status < 300;
        };
    }
}
