package io.groupmembership.node.http.request;

import io.groupmembership.node.http.problem.Problems;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.OptionalLong;

/** Parses query parameters that name an incarnation. */
public final class IncarnationParameters {
    private IncarnationParameters() {}

    /** Throws a problem that names the parameter unless it is an integer of 1 or more, written only in digits. */
    public static OptionalLong parse(RoutingContext http, String name) {
        Optional<String> parameter = QueryParameters.single(http, name);
        if (parameter.isEmpty()) {
            return OptionalLong.empty();
        }
        String text = parameter.get();
        try {
            // parseLong would accept "+1"
            long incarnation = text.chars().allMatch(c -> c >= '0' && c <= '9') ? Long.parseLong(text) : 0;
            if (incarnation >= 1) {
                return OptionalLong.of(incarnation);
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw Problems.invalidParameter(name, "must be an integer from 1 to " + Long.MAX_VALUE);
    }

    public static long required(RoutingContext http) {
        return parse(http, "incarnation").orElseThrow(() -> Problems.invalidParameter("incarnation", "is required"));
    }
}
