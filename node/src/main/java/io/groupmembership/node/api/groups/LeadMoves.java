package io.groupmembership.node.api.groups;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.availability.AvailabilityProber;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.state.Reads;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.Writes;
import io.groupmembership.node.http.CollectedBody;
import io.groupmembership.node.http.Problems;
import io.groupmembership.node.recent.MissedHeartbeats;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.api.LeadRequest;
import io.groupmembership.protocol.api.LeadResponse;
import io.groupmembership.protocol.heartbeat.Availability;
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
    private final AvailabilityProber prober;

    LeadMoves(Reads reads, Writes writes, MissedHeartbeats missed) {
        this.prober = missed.prober(Thread::startVirtualThread);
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
        Optional<CommandRequest.IdempotencyKey> key = Writes.key(
                http,
                List.of(group.namespace(), group.name(), "leaders"),
                digest -> digest.add(memberId).add(token.orElse(0L)));
        return reads.readLatest(state -> Reading.of(state, group, memberId, token))
                .thenCompose(read -> requireAvailableHeir(read, key)
                        .thenCompose(_ -> writes.propose(new CommandRequest(key, read.command)))
                        .thenApply(result -> response(read, result, token.isPresent())));
    }

    /** A request that is repeated, refused or withdrawn moves nothing, and gets its answer from the log. */
    private CompletableFuture<Void> requireAvailableHeir(Reading read, Optional<CommandRequest.IdempotencyKey> key) {
        Command.MoveLead move = read.command;
        return reads.readHere(state -> state.member(move.group(), move.memberId())
                        .filter(_ -> !read.withdraws
                                && state.resultIfUnchanged(new CommandRequest(key, move))
                                        .isEmpty()))
                .thenCompose(heir -> {
                    CompletableFuture<Availability> answer = new CompletableFuture<>();
                    heir.ifPresentOrElse(
                            one -> prober.check(move.group(), one, answer::complete),
                            () -> answer.complete(Availability.AVAILABLE));
                    return answer;
                })
                .thenAccept(answer -> {
                    if (answer != Availability.AVAILABLE) {
                        String why = switch (answer) {
                            case SILENT -> " has not answered this node's probe";
                            case STOPPING -> " is stopping";
                            default -> " can't use the nodes' API";
                        };
                        throw Problems.conflict(
                                "member-unavailable", move.memberId() + why + ", so the lead does not move");
                    }
                });
    }

    private record Reading(Command.MoveLead command, boolean withdraws) {
        static Reading of(MembershipState state, GroupKey group, String memberId, Optional<Long> token) {
            Optional<Member> heir = state.member(group, memberId);
            return new Reading(
                    new Command.MoveLead(
                            group,
                            token.or(() -> state.leader(group).map(Member::leadOrder))
                                    .orElse(0L),
                            memberId,
                            heir.map(Member::incarnation).orElse(0L),
                            true),
                    heir.filter(member -> member.eligibility().yields()).isPresent());
        }
    }

    private static LeadResponse response(Reading read, Result result, boolean namesToken) {
        if (!namesToken && result.equals(new Result.Refused(Result.Refusal.NOT_LEADER, 0))) {
            throw Problems.conflict("not-leader", "the lead has moved meanwhile: nothing was changed");
        }
        Result.Amended heir = (Result.Amended) Refusals.accepted(result);
        GroupKey group = read.command.group();
        return new LeadResponse(
                group.namespace(),
                group.name(),
                read.command.memberId(),
                heir.view(),
                heir.leading().order(),
                read.withdraws);
    }
}
