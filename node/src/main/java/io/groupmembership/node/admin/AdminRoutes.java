package io.groupmembership.node.admin;

import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.access.Operations;
import io.groupmembership.node.api.groups.PolicyValidation;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.RequestGate;
import io.groupmembership.node.http.auth.AccessGuard;
import io.groupmembership.node.http.auth.WriteParameters;
import io.groupmembership.node.http.body.BodyCollector;
import io.groupmembership.node.http.body.CollectedBody;
import io.groupmembership.node.http.memory.FairQuota;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.RequestId;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.ProblemResponses;
import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.identity.FormRequestDecision;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.RecoverRequestDecision;
import io.groupmembership.node.identity.SecretsFile;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.raft.configuration.RaftAdministration;
import io.groupmembership.node.raft.replica.RaftStatus;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.api.CompletedUpgrade;
import io.groupmembership.protocol.api.ConfigurationRequest;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.api.LeaderRequest;
import io.groupmembership.protocol.api.Policy;
import io.groupmembership.protocol.api.RecoverRequest;
import io.groupmembership.protocol.api.ResetRequest;
import io.groupmembership.protocol.api.SavedSecrets;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The routes of the admin port: the Raft group's state, its configuration and its leader. */
@ApplicationScoped
class AdminRoutes {
    static final int BODY_BYTES = 64 * 1024;

    /** The memory for request bodies. It is separate from the clients' quota, so they can't lock administrators out. */
    private final FairQuota bodies = new FairQuota(16 * BODY_BYTES);

    private final Replica replica;
    private final RaftAdministration administration;
    private final NodeIdentity identity;
    private final AccessGuard guard;
    private final BackupRoute backup;
    private final ClusterTiming timing;
    private final StateWriter writes;

    AdminRoutes(
            Replica replica,
            RaftAdministration administration,
            NodeIdentity identity,
            AccessGuard guard,
            BackupRoute backup,
            ClusterTiming timing,
            StateWriter writes) {
        this.writes = writes;
        this.backup = backup;
        this.timing = timing;
        this.guard = guard;
        this.identity = identity;
        this.replica = replica;
        this.administration = administration;
    }

    Router router(Vertx vertx) {
        Router router = Router.router(vertx);
        router.route().handler(this::admit).failureHandler(AdminRoutes::fail);
        router.route()
                .handler(http -> guard.admit(http, Operations.ADMIN_PORT))
                .handler(http -> WriteParameters.check(http, Operations.ADMIN_PORT))
                .failureHandler(AdminRoutes::fail);
        BodyCollector.collect(router.route(), BODY_BYTES);
        serve(
                router,
                "/v1/raft",
                Map.of(
                        HttpMethod.GET,
                        http -> CompletableFuture.completedFuture(
                                replica.status().state())));
        router.get(BackupRoute.PATH).handler(backup::serve).failureHandler(AdminRoutes::fail);
        router.route(BackupRoute.PATH)
                .handler(http -> ProblemResponses.send(http, Problems.methodNotAllowed(HttpMethod.GET.name())));
        serve(router, "/v1/policy/check", Map.of(HttpMethod.POST, this::checkPolicy));
        serve(router, "/v1/raft/form", Map.of(HttpMethod.POST, this::form));
        serve(router, "/v1/raft/secrets", Map.of(HttpMethod.POST, this::savedSecrets));
        serve(router, "/v1/raft/recover", Map.of(HttpMethod.POST, this::recover));
        serve(router, "/v1/raft/reset", Map.of(HttpMethod.POST, this::reset));
        serve(router, "/v1/raft/configuration", Map.of(HttpMethod.PUT, this::changeConfiguration));
        serve(router, "/v1/raft/leader", Map.of(HttpMethod.POST, this::transferLeadership));
        serve(router, "/v1/raft/upgrade", Map.of(HttpMethod.POST, _ -> completeUpgrade()));
        router.route()
                .handler(http ->
                        ProblemResponses.send(http, Problems.notFound("not-found", "this path does not exist")));
        return router;
    }

    /** Validates a group's policy without changing anything. */
    private CompletableFuture<?> checkPolicy(RoutingContext http) {
        var _ = PolicyValidation.policy(CollectedBody.json(http, Policy.class), timing);
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Handles a request to form a node that is already formed: a repeated request can only lower the size that the
     * node waits for, and any other is refused.
     */
    private CompletableFuture<?> form(RoutingContext http) {
        FormRequest request = CollectedBody.json(http, FormRequest.class);
        VolumeMetadata volume = identity.volume()
                .orElseThrow(() -> Problems.conflict("refused", "this node's cluster is set by its cluster file"));
        decideFormation(volume, request).ifPresent(formation -> {
            throw new IllegalStateException("a running node is already formed");
        });
        administration.acceptClusterSize(Objects.requireNonNull(request.minimumPeers()));
        return CompletableFuture.completedFuture(replica.status().state());
    }

    private CompletableFuture<?> savedSecrets(RoutingContext http) {
        return http.vertx()
                .executeBlocking(
                        () -> SecretsFile.saved(identity.dataDirectory(), identity.clusterId())
                                .map(SavedSecrets::new)
                                .orElse(null),
                        false)
                .toCompletionStage()
                .toCompletableFuture();
    }

    private CompletableFuture<?> recover(RoutingContext http) {
        RecoverRequest request = CollectedBody.json(http, RecoverRequest.class);
        RaftStatus now = replica.status();
        return identity.volume()
                .flatMap(volume -> volume.formed()
                        .map(formation -> RecoverRequestDecision.of(
                                volume, formation, this::stateEpoch, now.leaderNodeId(), request)))
                .<CompletableFuture<?>>map(decision -> switch (decision) {
                    case RecoverRequestDecision.Recover recover -> administration.recover(recover.recoveryEpoch());
                    case RecoverRequestDecision.AlreadyRecovered _ -> CompletableFuture.completedFuture(now.state());
                    case RecoverRequestDecision.Invalid invalid ->
                        throw Problems.invalidField(invalid.field(), invalid.phrase());
                    case RecoverRequestDecision.Conflict conflict ->
                        throw Problems.conflict("refused", conflict.detail());
                })
                .orElseThrow(() -> Problems.conflict(
                        "refused",
                        "this node has a cluster file, so it can't recover" + RecoverRequestDecision.RESTORE_INSTEAD));
    }

    private CompletableFuture<?> reset(RoutingContext http) {
        ResetValidation.Reset reset = ResetValidation.validate(CollectedBody.json(http, ResetRequest.class), identity);
        return administration.reset(reset.configuration(), reset.stateBytes());
    }

    private long stateEpoch() {
        return replica.tryRead(MembershipState::recoveryEpoch)
                .orElseThrow(() -> Problems.unavailable("the state is changing: try again"));
    }

    private CompletableFuture<?> changeConfiguration(RoutingContext http) {
        ConfigurationValidation.Change change =
                ConfigurationValidation.validate(CollectedBody.json(http, ConfigurationRequest.class));
        return administration.changeConfiguration(change.expectedPeerIds(), change.peers());
    }

    private CompletableFuture<?> transferLeadership(RoutingContext http) {
        String nodeId = CollectedBody.json(http, LeaderRequest.class).nodeId();
        if (nodeId == null) {
            throw Problems.invalidField("nodeId", "is required");
        }
        Names.memberIdProblem(nodeId).ifPresent(phrase -> {
            throw Problems.invalidField("nodeId", phrase);
        });
        return administration.transferLeadership(nodeId);
    }

    private CompletableFuture<?> completeUpgrade() {
        return replica.barrier().thenCompose(_ -> {
            FormatLevel before = replica.read(MembershipState::level);
            CompletedUpgrade done = new CompletedUpgrade(before.number(), FormatLevel.LATEST.number());
            return before == FormatLevel.LATEST
                    ? CompletableFuture.completedFuture(done)
                    : writes.propose(new CommandRequest(Optional.empty(), FormatLevel.LATEST.raisingCommand()))
                            .thenApply(_ -> done);
        });
    }

    private static void serve(
            Router router, String path, Map<HttpMethod, Function<RoutingContext, CompletableFuture<?>>> operations) {
        operations.forEach((method, operation) -> {
            Route route = router.route(method, path);
            route.handler(http -> Future.fromCompletionStage(
                                    operation.apply(http), http.vertx().getOrCreateContext())
                            .onSuccess(value -> answer(http, Optional.ofNullable(value)))
                            .onFailure(failure -> ProblemResponses.send(http, failure)))
                    .failureHandler(AdminRoutes::fail);
        });
        String allow =
                operations.keySet().stream().map(HttpMethod::name).sorted().collect(Collectors.joining(", "));
        router.route(path).handler(http -> ProblemResponses.send(http, Problems.methodNotAllowed(allow)));
    }

    /** Answers 200 with the result, or 204 if there is none. */
    private static void answer(RoutingContext http, Optional<?> value) {
        HttpServerResponse response = http.response();
        if (response.ended() || response.closed()) {
            return;
        }
        if (value.isPresent()) {
            response.putHeader("Content-Type", "application/json").end(Buffer.buffer(StrictJson.write(value.get())));
        } else {
            response.setStatusCode(204).end();
        }
    }

    private void admit(RoutingContext http) {
        RequestId.of(http);
        RequestGate.ambiguity(http.request())
                .ifPresentOrElse(
                        problem -> ProblemResponses.send(http, problem),
                        () -> BodyCollector.reserve(http, bodies, BODY_BYTES));
    }

    private static void fail(RoutingContext http) {
        ProblemResponses.fail(http, BODY_BYTES);
    }

    /**
     * Validates a request to form this node, whether or not it is formed already.
     *
     * @return what to write to the volume; empty if the volume already says the same
     * @throws io.groupmembership.node.http.problem.ProblemException 400 for an invalid field, 409 if the volume says
     *     otherwise
     */
    static Optional<ClusterFormation> decideFormation(VolumeMetadata volume, FormRequest request) {
        return switch (FormRequestDecision.of(volume, request)) {
            case FormRequestDecision.Form form -> Optional.of(form.formation());
            case FormRequestDecision.AlreadyFormed _ -> Optional.empty();
            case FormRequestDecision.Invalid invalid -> throw Problems.invalidField(invalid.field(), invalid.phrase());
            case FormRequestDecision.Conflict conflict -> throw Problems.conflict("refused", conflict.detail());
        };
    }
}
