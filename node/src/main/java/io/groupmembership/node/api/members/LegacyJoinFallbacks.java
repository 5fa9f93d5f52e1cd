package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.CommandRequest.IdempotencyKey;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.KeptMembers;
import io.groupmembership.node.api.members.JoinHandler.ValidatedJoin;
import io.groupmembership.node.api.state.IdempotencyKeys;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.raft.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The older forms of a join, for clusters below format level 4. Each {@code or…} method takes an attempt in the current
 * form, and falls back if the level is too low for it.
 */
record LegacyJoinFallbacks(Replica replica, StateWriter writes, ValidatedJoin request, Optional<IdempotencyKey> key) {

    /** If metadata can't be changed in place, the member joins again, and so replaces itself. */
    CompletableFuture<Result.Joins> orReplaceMember(
            CompletableFuture<Result.Joins> attempt, Supplier<CompletableFuture<Result.Joins>> join) {
        return attempt.exceptionallyCompose(StateWriter.ifLevelIsTooLow(join));
    }

    /**
     * If readiness can't be stored, pods that should lead only while they are ready may lead at once, which is better
     * than not joining. A joiner that itself says that it is not ready is refused instead.
     */
    CompletableFuture<Result.Joins> orLeadAtOnce(
            CompletableFuture<Result.Joins> attempt,
            List<Joiner> bound,
            Function<List<Joiner>, CompletableFuture<Result.Joins>> propose) {
        return request.joiners().stream().anyMatch(joiner -> JoinValidation.joinsAsNotReady(joiner.spec()))
                ? attempt
                : attempt.exceptionallyCompose(StateWriter.ifLevelIsTooLow(() -> propose.apply(leadingAtOnce(bound))));
    }

    private static List<Joiner> leadingAtOnce(List<Joiner> joiners) {
        return joiners.stream()
                .map(joiner -> new Joiner(joiner.spec().leadingAtOnce(), joiner.replaces()))
                .toList();
    }

    /** If a join can't keep its members, they join without that, and are then recorded in {@link KeptMembers}. */
    CompletableFuture<Result.Joins> orKeepSeparately(
            CompletableFuture<Result.Joins> attempt, Supplier<CompletableFuture<Result.Joins>> plainJoin) {
        Supplier<CompletableFuture<Result.Joins>> olderForm =
                () -> plainJoin.get().thenCompose(this::recordKept);
        return attempt.thenCompose(joined -> resumeEarlierAttempt(joined, olderForm))
                .exceptionallyCompose(StateWriter.ifLevelIsTooLow(olderForm));
    }

    /**
     * Completes a retry that has succeeded although the level is still too low. Its result did not come from the log:
     * it may be that of an earlier attempt in the older form, which failed before the member was recorded as kept.
     */
    private CompletableFuture<Result.Joins> resumeEarlierAttempt(
            Result.Joins joined, Supplier<CompletableFuture<Result.Joins>> olderForm) {
        if (key.isEmpty()
                || writes.level().includes(FormatLevel.LEVEL_4)
                || joined.results().stream().noneMatch(Result.Joined.class::isInstance)) {
            return CompletableFuture.completedFuture(joined);
        }
        return replica.barrier()
                .thenCompose(_ -> writes.level().includes(FormatLevel.LEVEL_4)
                        ? CompletableFuture.completedFuture(joined)
                        : olderForm.get());
    }

    /** Records each kept member with a command of its own. Fails with a problem if there is no room. */
    private CompletableFuture<Result.Joins> recordKept(Result.Joins joined) {
        List<CompletableFuture<Void>> entries = new ArrayList<>();
        for (int i = 0; i < request.joiners().size(); i++) {
            MemberSpec spec = request.joiners().get(i).spec();
            if (joined.results().get(i) instanceof Result.Joined
                    && request.kept().contains(spec.memberId())) {
                entries.add(writes.propose(new CommandRequest(
                                IdempotencyKeys.derive(key, 2 + i), KeptMembers.keep(request.group(), spec)))
                        .thenAccept(Refusals::requireAccepted));
            }
        }
        return CompletableFuture.allOf(entries.toArray(CompletableFuture[]::new))
                .thenApply(_ -> joined);
    }
}
