package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Handles requests to change a member in place: drain it, set its readiness or metadata, or give up its lead. */
@ApplicationScoped
class AmendHandler {
    private static final Amendment WITHOUT_TOKEN = new Amendment.Leads(false);

    private final StateReader reads;
    private final StateWriter writes;
    private final HeartbeatKeyAccess outage;
    private final FailoverRunner failover;

    AmendHandler(StateReader reads, StateWriter writes, HeartbeatKeyAccess outage, FailoverRunner failover) {
        this.failover = failover;
        this.outage = outage;
        this.reads = reads;
        this.writes = writes;
    }

    /** Applies the request. A problem is either thrown or fails the future. */
    CompletableFuture<AmendResponse> amend(RoutingContext http, GroupKey group, String memberId) {
        OptionalLong incarnation = IncarnationParameters.parse(http, "incarnation");
        AmendRequest request = CollectedBody.json(http, AmendRequest.class);
        OptionalLong number = numberToRecord(http, group, memberId, incarnation);
        boolean mayReport = number.isPresent() && HeartbeatKeyAccess.isOfExistingPod(http);
        outage.checkBody(
                http,
                HeartbeatKeyRights.onlyGivesUp(request) || (mayReport && HeartbeatKeyRights.onlyReports(request)));
        Long failedToken = request.failedToken();
        if (failedToken != null) {
            return recordFailure(group, memberId, incarnation, request, failedToken);
        }
        List<Amendment> amendments = AmendValidation.amendments(request, writes.metadata(group, memberId));
        Command.Amend amend = new Command.Amend(group, memberId, incarnation, amendments);
        // digests are stored, so this one still omits the token
        Optional<CommandRequest.IdempotencyKey> key = StateWriter.key(
                http,
                List.of(group.namespace(), group.name(), "members", memberId),
                digest -> digest.add(incarnation.orElse(0)).add(amendments.toString()));
        Long token = request.token();
        if (token == null && key.isEmpty() && isFromOldAgent(http, amend)) {
            // that agent asks too early, so two leaders would overlap; and it takes any 4xx for success
            throw Problems.unavailable("an agent of 0.1.0 can't give up the lead: upgrade it. Any other program must"
                    + " send its token, an Idempotency-Key or a User-Agent");
        }
        Command.Amend report = number.isPresent() ? amend.numbered(number.getAsLong()) : amend;
        CompletableFuture<Result> result = token == null
                ? propose(key, report)
                : failover.beforeHandover(group, incarnation.orElse(0), HeartbeatKeyAccess.isByHeartbeatKey(http))
                        .thenCompose(_ -> propose(key, withToken(report, token)));
        return result.thenApply(done -> response(amend, done));
    }

    /**
     * Returns the number of a pod's report, if the format level can record it. It counts even with a valid token,
     * because the request's proof could be replayed without one.
     */
    private OptionalLong numberToRecord(
            RoutingContext http, GroupKey group, String memberId, OptionalLong incarnation) {
        OptionalLong number = IncarnationParameters.parse(http, "report");
        if (number.isPresent() && incarnation.isEmpty()) {
            throw Problems.invalidParameter("incarnation", "is required with report");
        }
        return number.isPresent()
                        && writes.level().includes(FormatLevel.LEVEL_10)
                        && writes.metadata(group, memberId).containsKey(PodRun.POD_UID)
                ? number
                : OptionalLong.empty();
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

    /** Makes the request take away only this fencing token, never a later one. */
    private static Command.Amend withToken(Command.Amend amend, long token) {
        List<Amendment> amendments = amend.amendments().stream()
                .map(one -> one.equals(WITHOUT_TOKEN) ? new Amendment.GivesUp(token) : one)
                .toList();
        return new Command.Amend(amend.group(), amend.memberId(), amend.incarnation(), amendments);
    }

    private CompletableFuture<Result> propose(Optional<CommandRequest.IdempotencyKey> key, Command.Amend amend) {
        return writes.propose(new CommandRequest(key, amend));
    }

    /**
     * Recognizes agents of late 0.1.0, which name no token. They send exactly this request and, unlike most programs, no
     * User-Agent.
     */
    private static boolean isFromOldAgent(RoutingContext http, Command.Amend amend) {
        return amend.amendments().equals(List.of(WITHOUT_TOKEN))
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
