package io.groupmembership.node.http.request;

import io.groupmembership.node.http.problem.Problems;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Optional;

/** Reads headers that must not be repeated. */
public final class RequestHeaders {
    private RequestHeaders() {}

    /** The value of a header. Throws a problem that names it if it is repeated. */
    public static Optional<String> single(HttpServerRequest request, String name) {
        String first = request.getHeader(name);
        if (first == null) {
            return Optional.empty();
        }
        List<String> all = request.headers().getAll(name);
        if (all.size() > 1) {
            throw Problems.invalidHeader(name, "must not be repeated");
        }
        return Optional.of(first);
    }
}
