package io.groupmembership.node.access;

import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.PodSource.PodIdentity;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Checks tokens and rights. No method blocks, except {@link #refresh}. Each future completes within a few seconds and
 * never fails: if the authority has no answer, the result says so.
 */
public interface AccessAuthority {
    CompletableFuture<Authentication> authenticate(String token);

    CompletableFuture<AccessDecision> decide(Caller caller, ResourceAttributes wanted);

    /** The addresses of a pod with this uid; empty if they are unavailable. */
    CompletableFuture<Optional<Set<InetAddress>>> addressesOf(PodIdentity pod);

    /** Whether pods of a namespace may join at all. */
    CompletableFuture<AccessDecision> decideOnNamespace(String namespace);

    /** Whether a namespace may get its first data, from a caller who has the right to write there. */
    default CompletableFuture<AccessDecision> decideOnFirstData(String namespace) {
        return decideOnNamespace(namespace);
    }

    /** Whether a pod with this uid has the label of this group. */
    CompletableFuture<AccessDecision> decideOnLabel(PodIdentity pod, String group);

    /** Whether the authority is away. One that is only busy, or that refuses this node, is not. */
    default boolean isUnreachable() {
        return false;
    }

    /** Whether it has so many open questions that joins must wait, to leave room for the requests of members. */
    default boolean isBusy() {
        return false;
    }

    /** Reloads the authority's files; blocks. Unreadable files change nothing. */
    void refresh();
}
