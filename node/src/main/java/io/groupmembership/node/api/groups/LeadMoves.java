package io.groupmembership.node.api.groups;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Request;
import io.groupmembership.membership.Result;
import io.groupmembership.node.api.state.Reads;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.Writes;
import io.groupmembership.node.http.CollectedBody;
import io.groupmembership.node.http.Problems;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.api.LeadRequest;
import io.groupmembership.protocol.api.LeadResponse;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Carries out requests to move a group's lead. Each command names the present leader, so a late one has no effect. */
@Singleton
class LeadMoves {
    private final Reads reads;
    private final Writes writes;

    LeadMoves(Reads reads, Writes writes) {
        this.reads = reads;
        this.writes = writes;
    }

    CompletableFuture<LeadResponse> move(RoutingContext http, GroupKey group) {
        LeadRequest request = CollectedBody.json(http, LeadRequest.class);
        String memberId = Optional.ofNullable(request.memberId())
                .orElseThrow(() -> Problems.invalidField("memberId", "is required"));
        Names.memberIdProblem(memberId).ifPresent(problem -> {
            throw Problems.invalidField("memberId", problem);
        });
        Optional<Long> token = Optional.ofNullable(request.token());
        if (token.orElse(1L) < 1) {
            throw Problems.invalidField("token", "must be 1 or more");
        }
        Optional<Request.IdempotencyKey> key = Writes.key(
                http,
                List.of(group.namespace(), group.name(), "leaders"),
                digest -> digest.add(memberId).add(token.orElse(0L)));
        return reads.readLatest(state -> new Command.MoveLead(
                        group,
                        token.or(() -> state.leader(group).map(Member::leadOrder))
                                .orElse(0L),
                        memberId,
                        state.member(group, memberId).map(Member::incarnation).orElse(0L),
                        true))
                .thenCompose(move -> writes.propose(new Request(key, move)))
                .thenApply(result -> {
                    if (token.isEmpty() && result.equals(new Result.Refused(Result.Refusal.NOT_LEADER, 0))) {
                        throw Problems.conflict("not-leader", "the lead has moved meanwhile: nothing was changed");
                    }
                    Result.Amended heir = (Result.Amended) Refusals.accepted(result);
                    return new LeadResponse(
                            group.namespace(),
                            group.name(),
                            memberId,
                            heir.view(),
                            heir.leading().order());
                });
    }
}
