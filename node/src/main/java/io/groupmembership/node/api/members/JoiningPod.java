package io.groupmembership.node.api.members;

import io.groupmembership.node.access.PodSource;
import io.groupmembership.node.access.PodSource.PodLookup;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The pod that has the name of a joining member. It is read when a check first needs it, once for each request. */
final class JoiningPod {
    private final PodSource pods;
    private final String namespace;
    private final String name;
    private @Nullable CompletableFuture<PodLookup> lookup;

    JoiningPod(PodSource pods, String namespace, String name) {
        this.pods = pods;
        this.namespace = namespace;
        this.name = name;
    }

    synchronized CompletableFuture<PodLookup> lookUp() {
        if (lookup == null) {
            lookup = pods.lookUp(namespace, name);
        }
        return lookup;
    }
}
