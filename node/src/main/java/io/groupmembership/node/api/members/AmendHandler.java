package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.access.HeartbeatKeyRights;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.auth.HeartbeatKeyAccess;
import io.groupmembership.node.http.body.CollectedBody;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.IncarnationParameters;
import io.groupmembership.node.plans.FailoverRunner;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.api.AmendRequest;
import io.groupmembership.protocol.api.AmendResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Handles requests to change a member in place: drain it, set its readiness or metadata, or give up its lead. */
@ApplicationScoped
class AmendHandler {
    private final StateReader reads;
    private final StateWriter writes;
    private final HandoverHandler handovers;
    private final LegacyHandoverHandler oldAgents;
    private final HeartbeatKeyAccess outage;
    private final FailoverRunner failover;

    AmendHandler(
            StateReader reads,
            StateWriter writes,
            HandoverHandler handovers,
            LegacyHandoverHandler oldAgents,
            HeartbeatKeyAccess outage,
            FailoverRunner failover) {
        this.failover = failover;
        this.outage = outage;
        this.reads = reads;
        this.writes = writes;
        this.handovers = handovers;
        this.oldAgents = oldAgents;
    }

    /** Applies the request. A problem is either thrown or fails the future. */
    CompletableFuture<AmendResponse> amend(RoutingContext http, GroupKey group, String memberId) {
        OptionalLong incarnation = IncarnationParameters.parse(http, "incarnation");
        AmendRequest request = CollectedBody.json(http, AmendRequest.class);
        outage.checkBody(http, HeartbeatKeyRights.onlyGivesUp(request));
        Long failedToken = request.failedToken();
        if (failedToken != null) {
            return recordFailure(group, memberId, incarnation, request, failedToken);
        }
        List<Amendment> amendments = AmendValidation.amendments(request, writes.metadata(group, memberId));
        Command.Amend amend = new Command.Amend(group, memberId, incarnation, amendments);
        // the digest omits the token: if a node is too old for it, the agent retries without it, under the same key
        Optional<CommandRequest.IdempotencyKey> key = StateWriter.key(
                http,
                List.of(group.namespace(), group.name(), "members", memberId),
                digest -> digest.add(incarnation.orElse(0)).add(amendments.toString()));
        CompletableFuture<Result> result;
        Long token = request.token();
        if (token != null) {
            // the older form needs one idempotency key for all retries, but that key depends on the credentials
            boolean isByHeartbeatKey = HeartbeatKeyAccess.isByHeartbeatKey(http);
            result = failover.beforeHandover(group, incarnation.orElse(0), isByHeartbeatKey)
                    .thenCompose(_ -> isByHeartbeatKey
                            ? handovers.proposeWithToken(amend, token, key)
                            : handovers.giveUp(amend, token, key));
        } else if (key.isEmpty() && isFromOldAgent(http, amend)) {
            result = oldAgents.giveUp(amend);
        } else if (writes.level() == FormatLevel.LEVEL_1
                && request.metadata() != null
                && request.metadata().containsKey(PodRun.TERMINATING)) {
            result = markAsTerminating(key, amend);
        } else {
            result = propose(key, amend);
        }
        return result.thenApply(done -> response(amend, done));
    }

    /**
     * Marks a leader's work as failed. It reads the latest metadata first, because the amendment replaces all of it.
     */
    private CompletableFuture<AmendResponse> recordFailure(
            GroupKey group, String memberId, OptionalLong incarnation, AmendRequest request, long failedToken) {
        if (incarnation.isEmpty()) {
            throw Problems.invalidParameter("incarnation", "is required with failedToken");
        }
        return reads.readLatest(state -> state.member(group, memberId)).thenCompose(member -> {
            Map<String, String> metadata =
                    member.map(one -> one.spec().metadata()).orElse(Map.of());
            Amendment marked = AmendValidation.markedAsFailed(request, failedToken, metadata);
            Command.Amend amend = new Command.Amend(group, memberId, incarnation, List.of(marked));
            return propose(Optional.empty(), amend).thenApply(done -> response(amend, done));
        });
    }

    /** The operator marks every pod that is deleted, so leaving level 1 for a mark would soon prevent any rollback. */
    private CompletableFuture<Result> markAsTerminating(
            Optional<CommandRequest.IdempotencyKey> key, Command.Amend amend) {
        // this node may only be behind
        return reads.readLatest(MembershipState::level).thenCompose(level -> {
            if (level == FormatLevel.LEVEL_1) {
                throw Problems.conflict("older-node", "a cluster at format level 1 does not mark terminating pods");
            }
            return propose(key, amend);
        });
    }

    /**
     * Proposes the change. For a kept member, it tries to raise the format level so that the change survives the
     * member's crash, and falls back to the plain change.
     */
    private CompletableFuture<Result> propose(Optional<CommandRequest.IdempotencyKey> key, Command.Amend amend) {
        CommandRequest plain = new CommandRequest(key, amend);
        if (writes.level().includes(FormatLevel.LEVEL_4) || !writes.isKept(amend.group(), amend.memberId())) {
            return writes.propose(plain);
        }
        List<Amendment> lasting = new ArrayList<>(amend.amendments());
        lasting.add(new Amendment.SurvivesRejoin());
        return writes.propose(new CommandRequest(
                        key, new Command.Amend(amend.group(), amend.memberId(), amend.incarnation(), lasting)))
                .exceptionallyCompose(StateWriter.ifLevelIsTooLow(() -> writes.propose(plain)));
    }

    /**
     * Recognizes older agents, which name no token. They send exactly this request and, unlike most programs, no
     * User-Agent.
     */
    private static boolean isFromOldAgent(RoutingContext http, Command.Amend amend) {
        return amend.amendments().equals(List.of(HandoverHandler.WITHOUT_TOKEN))
                && amend.incarnation().isPresent()
                && !http.request().headers().contains(HttpHeaders.USER_AGENT);
    }

    private static AmendResponse response(Command.Amend amend, Result result) {
        Result.Amended amended = (Result.Amended) Refusals.requireAccepted(result);
        return new AmendResponse(
                amend.group().namespace(),
                amend.group().name(),
                amend.memberId(),
                amended.incarnation(),
                amended.view(),
                amended.leading().drained(),
                !amended.leading().unready(),
                amended.leading().order());
    }
}
