package io.groupmembership.node.access;

import io.groupmembership.membership.pod.ObservedPod;
import java.net.InetAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Looks pods up, without a cache. Lookups don't block; a future completes within a few seconds and never fails. */
public interface PodSource {
    /** The source for nodes that have no API server. */
    PodSource NONE = new PodSource() {
        @Override
        public CompletableFuture<PodLookup> lookUp(String namespace, String name) {
            return CompletableFuture.completedFuture(new PodLookup.NotAllowed());
        }

        @Override
        public void refresh() {}
    };

    /** The result of a lookup. */
    sealed interface PodLookup {
        /** @param ips the addresses at which the pod is reached, also on the host's network */
        record Found(ObservedPod pod, Set<InetAddress> ips) implements PodLookup {}

        /** There is no such pod. */
        record NotFound() implements PodLookup {}

        /** This node may not read it, and won't be allowed to soon. */
        record NotAllowed() implements PodLookup {}

        /** The API server did not answer. */
        record Unavailable(String reason) implements PodLookup {}
    }

    CompletableFuture<PodLookup> lookUp(String namespace, String name);

    /** Prepares for the first lookup in the background. */
    default void connect() {}

    /** Reloads the credentials; blocks. */
    void refresh();

    /** The pod that a token was issued to. A later pod of the same name has another uid. */
    public record PodIdentity(String namespace, String name, String uid) {}
}
