package io.groupmembership.node.api;

import io.groupmembership.node.access.Operation;
import io.groupmembership.node.access.Operations;
import io.groupmembership.node.api.keys.FencedWritesResource;
import io.groupmembership.node.api.keys.KeyValueResource;
import io.groupmembership.node.api.members.MembersResource;
import io.groupmembership.node.http.auth.AccessGrant;
import io.groupmembership.node.http.auth.AccessGuard;
import io.groupmembership.node.http.memory.EncodedBody;
import io.groupmembership.node.http.request.QueryParameters;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.ProblemResponses;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.RuntimeDelegate;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Calls the resources of the most frequent requests without the REST framework. It leaves all requests to the
 * framework that need decoding or a choice between media types. Both ways come after {@code RequestGate}, run the same
 * methods, and give the same answers.
 *
 * <p>This saves 15 % of a node's processor time for a put: 67 instead of 79 microseconds. These are medians of nine
 * alternating rounds of wrk with 64 connections, on one warm node; {@code Accept} with two types selects the framework.
 */
@ApplicationScoped
class FastPathRoutes {
    /** This route order also precedes the page and the streams, which saves comparing their paths. */
    private static final int BEFORE_RESOURCES = 800;

    private static final String MEMBERS = MembersResource.GROUP + "/members";
    private static final String KEY = KeyValueResource.STORE + KeyValueResource.KEY;
    private static final String KEY_IF_LEADER = MembersResource.GROUP + FencedWritesResource.IF_LEADER;

    /** Quarkus labels metrics and traces with this value. Without it, each key would have a series of its own. */
    private static final String TEMPLATE = "UrlPathTemplate";

    private final IdentityHashMap<Operation, Route> routes = new IdentityHashMap<>();
    private final AccessGuard guard;

    private interface Call {
        /** @param path gives the value of a path parameter */
        CompletionStage<Response> answer(UnaryOperator<String> path, RoutingContext http);
    }

    private record Route(String template, Call call) {}

    FastPathRoutes(AccessGuard guard, MembersResource members, KeyValueResource values, FencedWritesResource fenced) {
        this.guard = guard;
        add("GET", KEY, (path, http) -> values.get(path.apply("namespace"), path.apply("key"), http));
        add("PUT", KEY, (path, http) -> values.put(path.apply("namespace"), path.apply("key"), http));
        add("DELETE", KEY, (path, http) -> values.delete(path.apply("namespace"), path.apply("key"), http));
        add(
                "PUT",
                KEY_IF_LEADER,
                (path, http) -> fenced.putIfLeader(
                        path.apply("namespace"), path.apply("group"), path.apply("token"), path.apply("key"), http));
        add(
                "DELETE",
                KEY_IF_LEADER,
                (path, http) -> fenced.deleteIfLeader(
                        path.apply("namespace"), path.apply("group"), path.apply("token"), path.apply("key"), http));
        add("POST", MEMBERS, (path, http) -> members.join(path.apply("namespace"), path.apply("group"), http));
        add(
                "POST",
                MEMBERS + ":batch",
                (path, http) -> members.joinBatch(path.apply("namespace"), path.apply("group"), http));
        add(
                "DELETE",
                MEMBERS + "/{memberId}",
                (path, http) ->
                        members.leave(path.apply("namespace"), path.apply("group"), path.apply("memberId"), http));
    }

    private void add(String method, String template, Call call) {
        routes.put(Operations.CLIENT_PORT.match(method, template).orElseThrow().operation(), new Route(template, call));
    }

    void install(@Observes Router router) {
        // loads it now, because the first response may be built on a thread whose class loader can't find it
        var _ = RuntimeDelegate.getInstance();
        router.route().order(BEFORE_RESOURCES).handler(this::serve);
    }

    private void serve(RoutingContext http) {
        Operations.Match match = isPlain(http.request()) && !QueryParameters.has(http, "watch")
                ? match(http).orElse(null)
                : null;
        Route route = match == null ? null : routes.get(match.operation());
        if (match == null || route == null) {
            http.next();
            return;
        }
        Context context = http.vertx().getOrCreateContext();
        context.putLocal(TEMPLATE, route.template());
        // an exception goes to the failure handler of RequestGate
        route.call()
                .answer(name -> Objects.requireNonNull(match.parameters().get(name)), http)
                .whenComplete((answer, failure) -> context.runOnContext(_ -> {
                    if (failure != null) {
                        ProblemResponses.send(http, failure);
                    } else if (!http.response().closed()) {
                        send(answer, http.response());
                    }
                }));
    }

    /** Unless access is open, only what the guard has authorized can run. */
    private Optional<Operations.Match> match(RoutingContext http) {
        return guard.isOpen()
                ? Operations.CLIENT_PORT.match(
                        http.request().method().name(), http.request().path())
                : AccessGrant.of(http).map(AccessGrant::match);
    }

    private static boolean isPlain(HttpServerRequest request) {
        String accept = request.getHeader(HttpHeaders.ACCEPT);
        return request.path().indexOf('%') < 0
                && !request.method().equals(HttpMethod.HEAD)
                && (accept == null || accept.equals(MediaType.WILDCARD) || accept.equals(MediaType.APPLICATION_JSON))
                && (!request.method().equals(HttpMethod.POST)
                        || MediaType.APPLICATION_JSON.equals(request.getHeader(HttpHeaders.CONTENT_TYPE)));
    }

    private static void send(Response answer, HttpServerResponse response) {
        response.setStatusCode(answer.getStatus());
        answer.getHeaders()
                .forEach((name, values) ->
                        values.forEach(value -> response.headers().add(name, value.toString())));
        switch (answer.getEntity()) {
            case null -> response.end();
            case byte[] bytes -> response.end(Buffer.buffer(bytes));
            case EncodedBody body -> body.write(response::end);
            case Object json ->
                response.putHeader("Content-Type", "application/json;charset=UTF-8")
                        .end(Buffer.buffer(StrictJson.write(json)));
        }
    }
}
