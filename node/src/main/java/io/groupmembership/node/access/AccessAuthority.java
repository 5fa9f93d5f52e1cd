package io.groupmembership.node.access;

import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.PodSource.PodIdentity;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Authenticates tokens and decides on rights, from a policy file or through Kubernetes. No method blocks, except
 * {@link #refresh}. Each future completes within a few seconds and never fails: if the authority has no answer, the
 * result says so.
 */
public interface AccessAuthority {
    CompletableFuture<Authentication> authenticate(String token);

    CompletableFuture<AccessDecision> decide(Caller caller, ResourceAttributes wanted);

    /** Returns namespaces in which a caller that lacks a right for the whole cluster may have it. It asks nobody. */
    default List<String> suggestNamespaces(Caller caller, ResourceAttributes wanted) {
        return List.of();
    }

    /** Whether pods of a namespace may join at all. */
    CompletableFuture<AccessDecision> decideOnNamespace(String namespace);

    /** Whether an empty namespace may be written to, given that the caller has the right to write there. */
    default CompletableFuture<AccessDecision> decideOnFirstData(String namespace) {
        return decideOnNamespace(namespace);
    }

    /** Whether a pod with this uid has the label of this group. */
    CompletableFuture<AccessDecision> decideOnLabel(PodIdentity pod, String group);

    /** Whether a pod whose token is refused may use its member's heartbeat key instead. */
    default CompletableFuture<AccessDecision> decideOnHeartbeatKey(PodIdentity pod) {
        return CompletableFuture.completedFuture(new AccessDecision.Deny("this authority knows no pods"));
    }

    /** Whether the authority can't be reached, or refuses this node's own token. This is false if it is only busy. */
    default boolean isUnreachable() {
        return false;
    }

    /** Returns what the node's owner must correct. Each text ends with a colon and what to do. */
    default List<String> warnings() {
        return List.of();
    }

    /** Whether so many checks are in flight that joins must wait, to leave capacity for the requests of members. */
    default boolean isBusy() {
        return false;
    }

    /** Prepares for the first check in the background. */
    default void connect() {}

    /** Reloads the authority's files; blocks. Unreadable files change nothing. */
    void refresh();
}
