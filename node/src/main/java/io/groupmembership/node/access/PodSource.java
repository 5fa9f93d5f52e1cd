package io.groupmembership.node.access;

import io.groupmembership.membership.pod.ObservedPod;
import java.net.InetAddress;
import java.util.Optional;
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
        record Found(ObservedPod pod, PodAddresses addresses) implements PodLookup {}

        /** There is no such pod. */
        record NotFound() implements PodLookup {}

        /** This node may not read it, and won't be allowed to soon. */
        record NotAllowed() implements PodLookup {}

        /** The API server did not answer. */
        record Unavailable(String reason) implements PodLookup {}
    }

    /**
     * The addresses at which a pod is reached, also on the host's network.
     *
     * @param ips as the kubelet has last reported them
     * @param areFinal whether the pod has ended, so that the kubelet will report no others
     */
    record PodAddresses(Set<InetAddress> ips, boolean areFinal) {}

    CompletableFuture<PodLookup> lookUp(String namespace, String name);

    /** Prepares for the first lookup in the background. */
    default void connect() {}

    /** Says so if the credentials for the API server can't be reloaded. */
    default Optional<String> warning() {
        return Optional.empty();
    }

    /** Reloads the credentials; blocks. */
    void refresh();

    /** The pod that a token was issued to. A later pod of the same name has another uid. */
    public record PodIdentity(String namespace, String name, String uid) {}
}
