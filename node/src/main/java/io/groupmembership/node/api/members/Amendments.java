package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.node.access.OutageRule;
import io.groupmembership.node.api.state.Reads;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.Writes;
import io.groupmembership.node.http.CollectedBody;
import io.groupmembership.node.http.Incarnations;
import io.groupmembership.node.http.OutageAccess;
import io.groupmembership.node.http.Problems;
import io.groupmembership.node.plans.Successors;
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
import java.util.function.Function;

/** Carries out requests to change a member in place. */
@ApplicationScoped
class Amendments {
    private final Reads reads;
    private final Writes writes;
    private final Handovers handovers;
    private final OldAgentHandovers oldAgents;
    private final OutageAccess outage;
    private final Successors successors;

    Amendments(
            Reads reads,
            Writes writes,
            Handovers handovers,
            OldAgentHandovers oldAgents,
            OutageAccess outage,
            Successors successors) {
        this.successors = successors;
        this.outage = outage;
        this.reads = reads;
        this.writes = writes;
        this.handovers = handovers;
        this.oldAgents = oldAgents;
    }

    /** Throws a problem, or fails with one. */
    CompletableFuture<AmendResponse> amend(RoutingContext http, GroupKey group, String memberId) {
        OptionalLong incarnation = Incarnations.parse(http, "incarnation");
        AmendRequest request = CollectedBody.json(http, AmendRequest.class);
        outage.confirm(http, OutageRule.onlyGivesUp(request));
        Long failedToken = request.failedToken();
        if (failedToken != null) {
            return recordFailure(
                    group,
                    memberId,
                    incarnation,
                    metadata -> AmendValidation.markedAsFailed(request, failedToken, metadata));
        }
        List<Amendment> amendments = AmendValidation.amendments(request, writes.metadata(group, memberId));
        Command.Amend amend = new Command.Amend(group, memberId, incarnation, amendments);
        // without the token: an agent repeats its request without one, under the same key, if a node is too old for it
        Optional<CommandRequest.IdempotencyKey> key = Writes.key(
                http,
                List.of(group.namespace(), group.name(), "members", memberId),
                digest -> digest.add(incarnation.orElse(0)).add(amendments.toString()));
        CompletableFuture<Result> result;
        Long token = request.token();
        if (token != null) {
            // the weaker form needs one idempotency key for all repetitions, but a member's differs from its pod's
            boolean isByKey = OutageAccess.isByKey(http);
            result = successors
                    .beforeHandover(group, incarnation.orElse(0), isByKey)
                    .thenCompose(_ ->
                            isByKey ? handovers.namingToken(amend, token, key) : handovers.giveUp(amend, token, key));
        } else if (key.isEmpty() && isFromOldAgent(http, amend)) {
            result = oldAgents.giveUp(amend);
        } else {
            result = propose(key, amend);
        }
        return result.thenApply(done -> response(amend, done));
    }

    /** Reads the latest metadata first, because the amendment replaces all of it. */
    private CompletableFuture<AmendResponse> recordFailure(
            GroupKey group, String memberId, OptionalLong incarnation, Function<Map<String, String>, Amendment> mark) {
        if (incarnation.isEmpty()) {
            throw Problems.invalidParameter("incarnation", "is required with failedToken");
        }
        return reads.readLatest(state -> state.member(group, memberId)).thenCompose(member -> {
            Amendment marked =
                    mark.apply(member.map(one -> one.spec().metadata()).orElse(Map.of()));
            Command.Amend amend = new Command.Amend(group, memberId, incarnation, List.of(marked));
            return propose(Optional.empty(), amend).thenApply(done -> response(amend, done));
        });
    }

    /** The change of a kept member asks for the level at which it outlasts a crash, but works without it too. */
    private CompletableFuture<Result> propose(Optional<CommandRequest.IdempotencyKey> key, Command.Amend amend) {
        CommandRequest plain = new CommandRequest(key, amend);
        if (writes.level().includes(FormatLevel.LEVEL_4) || !writes.isKept(amend.group(), amend.memberId())) {
            return writes.propose(plain);
        }
        List<Amendment> lasting = new ArrayList<>(amend.amendments());
        lasting.add(new Amendment.SurvivesRejoin());
        return writes.propose(new CommandRequest(
                        key, new Command.Amend(amend.group(), amend.memberId(), amend.incarnation(), lasting)))
                .exceptionallyCompose(Writes.ifLevelIsTooLow(() -> writes.propose(plain)));
    }

    /** Agents that name no token send exactly this, and no User-Agent, unlike most other programs. */
    private static boolean isFromOldAgent(RoutingContext http, Command.Amend amend) {
        return amend.amendments().equals(List.of(Handovers.WITHOUT_TOKEN))
                && amend.incarnation().isPresent()
                && !http.request().headers().contains(HttpHeaders.USER_AGENT);
    }

    private static AmendResponse response(Command.Amend amend, Result result) {
        Result.Amended amended = (Result.Amended) Refusals.accepted(result);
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
