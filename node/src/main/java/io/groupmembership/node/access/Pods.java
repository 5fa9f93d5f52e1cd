package io.groupmembership.node.access;

import io.groupmembership.membership.pod.ObservedPod;
import java.util.concurrent.CompletableFuture;

/** Looks pods up, without a cache. Lookups don't block; a future completes within a few seconds and never fails. */
public interface Pods {
    /** For nodes without an API server. */
    Pods NONE = new Pods() {
        @Override
        public CompletableFuture<Look> look(String namespace, String name) {
            return CompletableFuture.completedFuture(new Look.NotAllowed());
        }

        @Override
        public void refresh() {}
    };

    /** The result of a lookup. */
    sealed interface Look {
        record Seen(ObservedPod pod) implements Look {}

        /** There is no such pod. */
        record Gone() implements Look {}

        /** This node may not read it, and won't be allowed to soon. */
        record NotAllowed() implements Look {}

        /** The API server did not answer. */
        record Unanswered(String why) implements Look {}
    }

    CompletableFuture<Look> look(String namespace, String name);

    /** Reloads the credentials; blocks. */
    void refresh();

    /** The pod that a token was issued to. A later pod of the same name has another uid. */
    public record Pod(String namespace, String name, String uid) {}
}
