package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.CommandRequest.IdempotencyKey;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.JoinRetry;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.node.api.members.JoinHandler.ValidatedJoin;
import io.groupmembership.node.api.state.IdempotencyKeys;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.raft.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Writes one admitted join request to the log, where {@code MemberRules} decides it.
 *
 * @param bound the request's joiners, with each pod bound to the current run of its application
 */
record JoinProposer(
        Replica replica, StateWriter writes, ValidatedJoin request, Optional<IdempotencyKey> key, List<Joiner> bound) {

    /** Commits the request. If a member asks to be kept, a single command joins or amends it, and keeps it. */
    CompletableFuture<Result.Joins> commit() {
        if (request.kept().isEmpty()) {
            return amendOrJoin();
        }
        List<Joiner> keeping = bound.stream()
                .map(joiner -> new Joiner(
                        joiner.spec(),
                        joiner.replaces(),
                        request.kept().contains(joiner.spec().memberId())))
                .toList();
        return propose(keeping);
    }

    /**
     * If a member without an agent joins again with other metadata, this only replaces the metadata, so that the member
     * keeps its incarnation and the lead. Any other request is a join.
     */
    private CompletableFuture<Result.Joins> amendOrJoin() {
        Optional<Command> amend = bound.size() == 1 ? amendment(request.group(), bound.getFirst()) : Optional.empty();
        if (amend.isEmpty()) {
            return propose(bound);
        }
        return writes.propose(new CommandRequest(key, amend.get()))
                .thenCompose(result -> result instanceof Result.Refused
                        ? propose(bound)
                        : CompletableFuture.completedFuture(asJoins(result)));
    }

    private Optional<Command> amendment(GroupKey group, Joiner joiner) {
        MemberSpec spec = joiner.spec();
        if (spec.hasAgent() || joiner.replaces().isPresent()) {
            return Optional.empty();
        }
        return replica.read(state -> state.member(group, spec.memberId()))
                .filter(member -> member.spec().equalsIgnoringMetadata(spec)
                        && !member.spec().equals(spec))
                .map(member -> new Command.Amend(
                        group,
                        spec.memberId(),
                        OptionalLong.of(member.incarnation()),
                        List.of(new Amendment.Described(spec.metadata()))));
    }

    /**
     * Proposes a join. The request's key may already stand for an amendment that was refused because the member had
     * just left. The join then needs a key of its own.
     */
    private CompletableFuture<Result.Joins> propose(List<Joiner> joiners) {
        Command.Join join = new Command.Join(request.group(), joiners);
        return writes.propose(new CommandRequest(key, join))
                .thenCompose(result -> result instanceof Result.Refused
                        ? writes.propose(new CommandRequest(IdempotencyKeys.derive(key, 1), join))
                        : CompletableFuture.completedFuture(result))
                .thenCompose(result -> key.isPresent() && JoinRetry.isNeeded(join, result)
                        ? writes.propose(new CommandRequest(Optional.empty(), join))
                        : CompletableFuture.completedFuture(result))
                .thenApply(this::asJoins);
    }

    /** Converts a result. A retry gets that of the first attempt, which may have been a join or an amendment. */
    private Result.Joins asJoins(Result result) {
        if (!(result instanceof Result.Amended amended)) {
            return (Result.Joins) result;
        }
        MemberSpec spec = request.joiners().getFirst().spec();
        return replica.read(state -> {
            GroupPolicy policy = state.policy(request.group()).forMember(spec);
            String monitor = state.member(request.group(), spec.memberId())
                    .filter(member -> member.incarnation() == amended.incarnation())
                    .map(member -> state.nodeIdOf(member.monitorSlot()))
                    .orElse("");
            return new Result.Joins(List.of(new Result.Joined(
                    false, amended.incarnation(), amended.view(), monitor, policy.intervalMillis(), policy.misses())));
        });
    }
}
