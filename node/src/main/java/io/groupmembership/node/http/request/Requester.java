package io.groupmembership.node.http.request;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.function.BooleanSupplier;

/**
 * Says for whom work is done, so that namespaces share the node fairly.
 *
 * @param namespace the namespace in the request's path, or {@link #CLUSTER}
 * @param isWaiting whether the client is still connected; any thread may ask
 */
public record Requester(String namespace, BooleanSupplier isWaiting) {
    /** Requests that name no namespace count together, as one more namespace. */
    public static final String CLUSTER = "";

    private static final String PREFIX = "/v1/namespaces/";

    public static Requester of(RoutingContext http) {
        return new Requester(namespaceOf(http.request()), () -> !http.response().closed());
    }

    public static String namespaceOf(HttpServerRequest request) {
        return namespaceIn(ResourceNames.decodePath(request.path()));
    }

    public static String namespaceIn(String path) {
        int end = path.startsWith(PREFIX) ? path.indexOf('/', PREFIX.length()) : -1;
        return end < 0 ? CLUSTER : path.substring(PREFIX.length(), end);
    }

    /** Returns a phrase for messages, such as "namespace shop". */
    public static String describe(String namespace) {
        return namespace.equals(CLUSTER) ? "requests for the whole cluster" : "namespace " + namespace;
    }
}
