package io.groupmembership.node.http.request;

import io.groupmembership.node.http.problem.Problems;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;

/** Reads query parameters that must not be repeated. A parameter without a value is empty, not absent. */
public final class QueryParameters {
    private QueryParameters() {}

    /** The value of a parameter. Throws a problem that names it if it is repeated. */
    public static Optional<String> single(RoutingContext http, String name) {
        List<String> values = http.queryParams().getAll(name);
        if (values.size() > 1) {
            throw Problems.invalidParameter(name, "must not be repeated");
        }
        return values.stream().findFirst();
    }

    /** Whether the parameter is present. Nothing is parsed if the request has no query. */
    public static boolean has(RoutingContext http, String name) {
        return http.request().query() != null && http.queryParams().contains(name);
    }

    /** False if the parameter is absent. Throws a problem that names it if it is neither true nor false. */
    public static boolean isTrue(RoutingContext http, String name) {
        return switch (single(http, name).orElse("false")) {
            case "true" -> true;
            case "false" -> false;
            default -> throw Problems.invalidParameter(name, "must be true or false");
        };
    }
}
