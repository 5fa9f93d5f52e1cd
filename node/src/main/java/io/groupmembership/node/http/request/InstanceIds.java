package io.groupmembership.node.http.request;

import io.groupmembership.node.http.problem.Problems;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.UUID;

/** Parses the UUIDs by which agents name their instances. */
public final class InstanceIds {
    private static final int UUID_CHARACTERS = 36;

    private InstanceIds() {}

    /** Throws a problem that names the query parameter if it is not a UUID. */
    public static Optional<UUID> parameter(RoutingContext http) {
        return QueryParameters.single(http, "instance")
                .map(text -> parse(text).orElseThrow(() -> Problems.invalidParameter("instance", "must be a UUID")));
    }

    public static Optional<UUID> parse(String text) {
        try {
            UUID uuid = UUID.fromString(text);
            return text.length() == UUID_CHARACTERS ? Optional.of(uuid) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
