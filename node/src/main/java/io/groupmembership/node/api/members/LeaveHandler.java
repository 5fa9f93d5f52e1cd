package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaseReleaseRule;
import io.groupmembership.membership.Result;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.IncarnationParameters;
import io.groupmembership.node.http.request.InstanceIds;
import io.groupmembership.node.http.request.QueryParameters;
import io.groupmembership.node.plans.FailoverRunner;
import io.groupmembership.protocol.api.CommandResult;
import io.groupmembership.protocol.api.LeaveResponse;
import io.groupmembership.protocol.api.PendingResponse;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Handles requests to end a membership: a leave, an eviction, a withdrawn join or a lease release. */
@ApplicationScoped
class LeaveHandler {
    /** A hundred years. */
    private static final long MAX_RAN_MILLIS = 3_155_760_000_000L;

    private final StateWriter writes;
    private final LeaveDecider decider;
    private final EvidenceRemovals removals;
    private final FailoverRunner failover;

    LeaveHandler(StateWriter writes, LeaveDecider decider, EvidenceRemovals removals, FailoverRunner failover) {
        this.failover = failover;
        this.removals = removals;
        this.writes = writes;
        this.decider = decider;
    }

    /** Applies the request. A problem is either thrown or fails the future. */
    CompletableFuture<Response> leave(RoutingContext http, GroupKey group, String memberId) {
        OptionalLong incarnation = IncarnationParameters.parse(http, "incarnation");
        OptionalLong revoke = IncarnationParameters.parse(http, "revoke");
        Optional<UUID> instance = InstanceIds.parameter(http);
        if (incarnation.isPresent() && instance.isPresent()) {
            throw Problems.invalidParameter("instance", "can't be combined with incarnation");
        }
        if (revoke.isPresent() && (incarnation.isPresent() || instance.isPresent())) {
            throw Problems.invalidParameter("revoke", "can't be combined with incarnation or instance");
        }
        Evidence evidence = evidence(http, incarnation);
        OptionalLong fenced = IncarnationParameters.parse(http, "fenced");
        if (fenced.isPresent()) {
            UUID ended = instance.orElseThrow(() -> Problems.invalidParameter("instance", "is required with fenced"));
            return removals.remove(
                            http,
                            group,
                            state ->
                                    LeaseReleaseRule.removal(
                                                    group, state.member(group, memberId), ended, fenced.getAsLong())
                                            .stream()
                                            .toList())
                    .thenApply(_ -> Response.noContent().build());
        }
        Function<Command, CompletableFuture<Result>> propose = command -> writes.propose(
                http,
                List.of(group.namespace(), group.name(), "members", memberId),
                digest -> {
                    digest.add(incarnation.orElse(0))
                            .add(instance.map(UUID::toString).orElse(null));
                    revoke.ifPresent(digest::add);
                },
                command);
        CompletableFuture<Result> result;
        if (incarnation.isPresent()) {
            result = decider.decideLeave(http, group, memberId, incarnation.getAsLong(), evidence)
                    .thenCompose(command -> failover.beforeHandover(group, incarnation.getAsLong(), false)
                            .thenCompose(_ -> propose.apply(command)));
        } else if (revoke.isPresent()) {
            result = QueryParameters.isTrue(http, "running")
                    ? propose.apply(new Command.Revoke(group, memberId, revoke))
                    : decider.decideRevoke(http, group, memberId, revoke.getAsLong())
                            .thenCompose(propose);
        } else {
            Command command = instance.<Command>map(one -> new Command.Withdraw(group, memberId, one))
                    .orElseGet(() -> new Command.Leave(group, memberId, OptionalLong.empty()));
            result = propose.apply(command);
        }
        return result.thenApply(done -> response(group, memberId, done));
    }

    /** Reads how the member's command ended. */
    private static Evidence evidence(RoutingContext http, OptionalLong incarnation) {
        if (!QueryParameters.has(http, "exitCode") && !QueryParameters.has(http, "ranMillis")) {
            return Evidence.NONE;
        }
        CommandResult command = new CommandResult(
                (int) number(http, "exitCode", Integer.MIN_VALUE, Integer.MAX_VALUE),
                number(http, "ranMillis", 0, MAX_RAN_MILLIS));
        if (incarnation.isEmpty()) {
            throw Problems.invalidParameter("incarnation", "is required with exitCode");
        }
        return Evidence.of(command);
    }

    private static long number(RoutingContext http, String name, long min, long max) {
        return QueryParameters.single(http, name)
                .filter(text -> text.matches("-?[0-9]{1,18}"))
                .map(Long::parseLong)
                .filter(number -> number >= min && number <= max)
                .orElseThrow(() -> Problems.invalidParameter(name, "must be an integer from " + min + " to " + max));
    }

    private static Response response(GroupKey group, String memberId, Result result) {
        return switch (result) {
            case Result.Done _ -> Response.noContent().build();
            case Result.Revoked(long incarnation) ->
                Response.status(202)
                        .entity(new PendingResponse(group.namespace(), group.name(), memberId, incarnation))
                        .build();
            case Result.Left(long incarnation, long view) ->
                Response.ok(new LeaveResponse(group.namespace(), group.name(), memberId, incarnation, view))
                        .build();
            case Result.Refused refused -> throw Refusals.problem(refused);
            default -> throw new IllegalStateException("unexpected result of a leave: " + result);
        };
    }
}
