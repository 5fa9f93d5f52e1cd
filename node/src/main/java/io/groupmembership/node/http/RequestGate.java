package io.groupmembership.node.http;

import io.groupmembership.node.access.Operations;
import io.groupmembership.node.http.auth.AccessGuard;
import io.groupmembership.node.http.auth.WriteParameters;
import io.groupmembership.node.http.body.BodyCollector;
import io.groupmembership.node.http.connection.ConnectionLimiter;
import io.groupmembership.node.http.memory.FairQuota;
import io.groupmembership.node.http.memory.HttpMemory;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.PathValidation;
import io.groupmembership.node.http.request.RequestId;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.response.ProblemResponses;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.RaftState;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The first handler of every request. It assigns the request's id, refuses ambiguous paths, requests during shutdown
 * and callers without the right, and collects bodies. Requests that match no route, or fail on one, are answered with a
 * problem.
 */
@ApplicationScoped
public class RequestGate {
    /**
     * The paths of evidence, member changes and shard releases. They have their own quota, so that a flood of other
     * bodies can't block a handover.
     */
    private static final Pattern HANDOVER =
            Pattern.compile("/v1/namespaces/[^/]+/groups/[^/]+/(evidence[^/]*|members/[^/]+(/shards)?)");

    /** This route order precedes all routes of the framework that serve anything. */
    private static final int FIRST = -1_000;

    private static final int LAST = Integer.MAX_VALUE;

    private final ShutdownSignal shutdown;
    private final Replica replica;
    private final AccessGuard guard;
    private final HttpMemory memory;
    private final CharSequence clusterHash;

    RequestGate(ShutdownSignal shutdown, Replica replica, AccessGuard guard, HttpMemory memory, NodeIdentity identity) {
        byte[] id = identity.clusterId().toString().getBytes(StandardCharsets.UTF_8);
        this.clusterHash = HttpHeaders.createOptimized(
                Long.toHexString(UUID.nameUUIDFromBytes(id).getLeastSignificantBits()));
        this.memory = memory;
        this.guard = guard;
        this.replica = replica;
        this.shutdown = shutdown;
    }

    void install(@Observes Router router) {
        router.route().order(FIRST).handler(this::admit).failureHandler(RequestGate::fail);
        // before bodies are collected, so that those of unauthorized callers are not buffered
        router.route()
                .order(FIRST + 1)
                .handler(http -> guard.admit(http, Operations.CLIENT_PORT))
                .handler(ConnectionLimiter::countForNamespace)
                .handler(http -> WriteParameters.check(http, Operations.CLIENT_PORT))
                .failureHandler(RequestGate::fail);
        Route withBodies = router.route("/v1/*").order(FIRST + 2);
        BodyCollector.METHODS_WITH_BODY.forEach(withBodies::method);
        BodyCollector.collect(withBodies, Limits.BODY_BYTES);
        router.route(HttpMethod.OPTIONS, "/v1/*").order(FIRST + 3).handler(RequestGate::sendAllowedMethods);
        // requests that the router itself refuses reach no route
        router.errorHandler(400, RequestGate::fail).errorHandler(500, RequestGate::fail);
        router.route().order(LAST).handler(http -> ProblemResponses.send(http, Problems.ofStatus(404)));
        router.route().order(LAST).failureHandler(RequestGate::fail);
    }

    private void admit(RoutingContext http) {
        RequestId.of(http);
        http.response().putHeader(ClusterHeader.HASH, clusterHash);
        Optional<ProblemException> ambiguous = ambiguity(http.request());
        if (ambiguous.isPresent()) {
            ProblemResponses.send(http, ambiguous.get());
        } else if (shutdown.hasBegun() && isApi(http)) {
            http.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            ProblemResponses.send(http, Problems.shuttingDown());
        } else if (replica.lostVolume().isPresent() && isApi(http) && !isRaftState(http) && !isBackup(http)) {
            ProblemResponses.send(
                    http, Problems.unavailable(replica.lostVolume().orElseThrow()));
        } else if (!replica.servesClients() && isApi(http) && !isRaftState(http)) {
            ProblemResponses.send(
                    http,
                    Problems.unavailable(
                            Optional.ofNullable(replica.status().state().stall())
                                    .map(RaftState.Stall::reason)
                                    .orElse(
                                            "this node can't answer yet: it waits for a majority of the nodes, or for a recovery to end")));
        } else {
            BodyCollector.reserve(http, quotaFor(http.request()), Limits.BODY_BYTES);
        }
    }

    private FairQuota quotaFor(HttpServerRequest request) {
        return request.method().equals(HttpMethod.POST)
                        && HANDOVER.matcher(request.path()).matches()
                ? memory.handovers()
                : memory.bodies();
    }

    /** Returns a problem if the request has several Host headers, or a path that could be read in two ways. */
    public static Optional<ProblemException> ambiguity(HttpServerRequest request) {
        return request.headers().getAll(HttpHeaders.HOST).size() > 1
                ? Optional.of(Problems.ofStatus(400))
                : PathValidation.problem(Optional.ofNullable(request.path()).orElse(""))
                        .map(Problems::invalidPath);
    }

    private static void sendAllowedMethods(RoutingContext http) {
        Operations.CLIENT_PORT
                .allowedMethods(ResourceNames.decodePath(http.request().path()))
                .ifPresentOrElse(
                        allow -> http.response()
                                .setStatusCode(204)
                                .putHeader(HttpHeaders.ALLOW, allow)
                                .end(),
                        () -> ProblemResponses.send(http, Problems.ofStatus(404)));
    }

    /** The Raft state is served even before the cluster is formed, to help find out why it is not. */
    private static boolean isRaftState(RoutingContext http) {
        return http.request().path().equals("/v1/raft");
    }

    private static boolean isBackup(RoutingContext http) {
        return http.request().path().equals("/v1/backup");
    }

    private static boolean isApi(RoutingContext http) {
        return http.request().path().startsWith("/v1/");
    }

    private static void fail(RoutingContext http) {
        ProblemResponses.fail(http, Limits.BODY_BYTES);
    }
}
