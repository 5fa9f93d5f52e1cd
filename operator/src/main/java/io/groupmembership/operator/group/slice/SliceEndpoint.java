package io.groupmembership.operator.group.slice;

import java.util.Optional;
import java.util.UUID;

/**
 * A member's pod as an endpoint. Missing texts are empty.
 *
 * @param podUid empty if somebody else has changed the slice
 * @param ready serving and not terminating: it can get traffic
 * @param serving whether the application is ready, and not drained: some proxies look only at this
 */
public record SliceEndpoint(
        Optional<UUID> podUid,
        String podName,
        String address,
        boolean ready,
        boolean serving,
        boolean terminating,
        String nodeName,
        String zone,
        String hostname,
        Hints hints) {
    /** The zone and the machine whose clients should prefer this endpoint. */
    public record Hints(String zone, String nodeName) {
        public static final Hints NONE = new Hints("", "");
    }
}
