package io.groupmembership.node.access;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Combines the authority that decides on access with the rate limits for callers. Neither applies if access is open.
 *
 * @param authority empty if access is open
 */
public record AccessControl(Optional<AccessAuthority> authority, RateLimiter perAddress, RateLimiter perCaller) {
    /** For a node whose callers may all do everything, so that limits would protect none from another. */
    public static AccessControl withoutRateLimits(Optional<AccessAuthority> authority) {
        RateLimiter unlimited = new RateLimiter(Integer.MAX_VALUE, System::nanoTime);
        return new AccessControl(authority, unlimited, unlimited);
    }

    public boolean isOpen() {
        return authority.isEmpty();
    }

    /** Whether a caller has a right. Built-in rights take precedence over the authority's. */
    public CompletableFuture<AccessDecision> decide(Caller caller, ResourceAttributes wanted) {
        return BuiltInRights.decide(caller, wanted)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> authority.orElseThrow().decide(caller, wanted));
    }

    /** The answer to whether a caller may do something. */
    public sealed interface AccessDecision {
        String reason();

        record Allow(String reason) implements AccessDecision {}

        /** Access is denied, and a retry would get the same answer. */
        record Deny(String reason) implements AccessDecision {}

        /** The authority could not answer, and a retry may succeed. */
        record Unknown(String reason) implements AccessDecision {}
    }
}
