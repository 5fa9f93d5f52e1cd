package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.CommandRequest.IdempotencyKey;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.JoinRetry;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.KeptMembers;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.RequestDigest;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.JoinHeaders;
import io.groupmembership.protocol.api.BatchJoinRequest;
import io.groupmembership.protocol.api.JoinRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a request to join. These are its steps:
 *
 * <ol>
 *   <li>Validate it ({@link JoinValidation}).
 *   <li>Check that the caller may join as this member, at this address ({@link JoinGuard}).
 *   <li>In a restored cluster, refuse agents until the old cluster's leases have expired ({@link RestoreWaitGuard}).
 *   <li>Bind a pod to the current run of its application ({@link PodRunChecker}).
 *   <li>If a member without an agent joins again with other metadata, only replace the metadata: it keeps its
 *       incarnation and the lead. If the cluster's format level is too low for that, go on, and it replaces itself.
 *   <li>Commit the join; {@code MemberRules} decides it. If the format level is too low for pods that lead only while
 *       they are ready, let them lead at once: that is better than no member. A joiner that says itself that it
 *       is not ready is refused instead.
 *   <li>If a member asks to be kept, one command does steps 5 and 6, and keeps it. If the format level is too low for
 *       that, take those steps, and then record the member ({@link KeptMembers}).
 * </ol>
 */
@ApplicationScoped
class JoinHandler {
    private final Replica replica;
    private final StateWriter writes;
    private final JoinGuard guard;
    private final RestoreWaitGuard restoreWait;
    private final PodRunChecker runs;

    JoinHandler(
            Replica replica, StateWriter writes, JoinGuard guard, RestoreWaitGuard restoreWait, PodRunChecker runs) {
        this.replica = replica;
        this.writes = writes;
        this.guard = guard;
        this.restoreWait = restoreWait;
        this.runs = runs;
    }

    /**
     * A valid request: step 1.
     *
     * @param resource the last name of the request's path
     * @param kept the memberIds of the joiners that ask to be kept
     */
    record ValidatedJoin(GroupKey group, String resource, List<Joiner> joiners, SortedSet<String> kept) {
        static ValidatedJoin one(GroupKey group, JoinRequest request) {
            return new ValidatedJoin(group, "members", List.of(JoinValidation.joiner(request)), kept(List.of(request)));
        }

        ValidatedJoin marked(UnaryOperator<MemberSpec> mark) {
            List<Joiner> marked = joiners.stream()
                    .map(joiner -> new Joiner(mark.apply(joiner.spec()), joiner.replaces()))
                    .toList();
            return new ValidatedJoin(group, resource, marked, kept);
        }

        static ValidatedJoin batch(GroupKey group, BatchJoinRequest batch) {
            return new ValidatedJoin(
                    group,
                    "members:batch",
                    JoinValidation.joiners(batch),
                    kept(Objects.requireNonNull(batch.members())));
        }

        private static SortedSet<String> kept(List<@Nullable JoinRequest> requests) {
            SortedSet<String> kept = new TreeSet<>();
            for (JoinRequest request : requests) {
                if (request != null && JoinValidation.isKept(request)) {
                    kept.add(String.valueOf(request.memberId()));
                }
            }
            return kept;
        }
    }

    /** Steps 2 to 7. */
    CompletableFuture<Result.Joins> join(RoutingContext http, ValidatedJoin sent) {
        ValidatedJoin running =
                hasAgentFlag(http, JoinHeaders.WHILE_LEADER, sent) ? sent.marked(MemberSpec::runningWhileLeader) : sent;
        ValidatedJoin request =
                hasAgentFlag(http, JoinHeaders.DRAINED, sent) ? running.marked(MemberSpec::joiningDrained) : running;
        GroupKey group = request.group();
        // the joiners as sent, because a retry may be bound to another run
        Optional<IdempotencyKey> key =
                StateWriter.key(http, List.of(group.namespace(), group.name(), request.resource()), digest -> {
                    request.joiners().forEach(joiner -> addTo(digest, joiner));
                    request.kept().forEach(digest::add);
                });
        return guard.admit(http, group, request.joiners())
                .thenCompose(_ -> restoreWait.admit(request.joiners()))
                .thenCompose(_ -> runs.bind(group, request.joiners()))
                .thenCompose(bound -> request.kept().isEmpty()
                        ? amendOrCommit(request, key, bound)
                        : commitKept(request, key, bound));
    }

    /** Agents send these headers unasked, so they never raise the format level. */
    private boolean hasAgentFlag(RoutingContext http, String header, ValidatedJoin request) {
        return "true".equals(http.request().getHeader(header))
                && request.joiners().stream().allMatch(joiner -> joiner.spec().hasAgent())
                && replica.read(MembershipState::level).includes(FormatLevel.LEVEL_8);
    }

    /** Only for the agent's first promises: its stream says the same a moment later. */
    boolean outlasts(GroupKey group) {
        return replica.read(state -> state.policy(group).outlasts());
    }

    /** The key of a further command of the same request. */
    private static Optional<IdempotencyKey> derivedKey(Optional<IdempotencyKey> key, int number) {
        return key.map(first -> new IdempotencyKey(first.high(), first.low() + number, first.fingerprint()));
    }

    // ---- step 5

    private CompletableFuture<Result.Joins> amendOrCommit(
            ValidatedJoin request, Optional<IdempotencyKey> key, List<Joiner> bound) {
        Optional<Command> amend = bound.size() == 1 ? amendment(request.group(), bound.getFirst()) : Optional.empty();
        if (amend.isEmpty()) {
            return commit(request, key, bound);
        }
        return writes.propose(new CommandRequest(key, amend.get()))
                .thenCompose(result -> result instanceof Result.Refused
                        ? commit(request, key, bound)
                        : CompletableFuture.completedFuture(joins(request, result)))
                .exceptionallyCompose(StateWriter.ifLevelIsTooLow(() -> commit(request, key, bound)));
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

    /** A repetition gets the result of the first attempt, which may have been a join or an amendment. */
    private Result.Joins joins(ValidatedJoin request, Result result) {
        if (!(result instanceof Result.Amended amended)) {
            return (Result.Joins) result;
        }
        return replica.read(state -> {
            GroupPolicy policy = state.policy(request.group())
                    .forMember(request.joiners().getFirst().spec());
            String monitor = state.member(
                            request.group(), request.joiners().getFirst().spec().memberId())
                    .filter(member -> member.incarnation() == amended.incarnation())
                    .map(member -> state.nodeIdOf(member.monitorSlot()))
                    .orElse("");
            return new Result.Joins(List.of(new Result.Joined(
                    false, amended.incarnation(), amended.view(), monitor, policy.intervalMillis(), policy.misses())));
        });
    }

    // ---- step 6

    private CompletableFuture<Result.Joins> commit(
            ValidatedJoin request, Optional<IdempotencyKey> key, List<Joiner> bound) {
        CompletableFuture<Result.Joins> joins = propose(request, key, new Command.Join(request.group(), bound));
        if (request.joiners().stream().anyMatch(joiner -> joinsAsNotReady(joiner.spec()))) {
            return joins;
        }
        return joins.exceptionallyCompose(StateWriter.ifLevelIsTooLow(
                () -> propose(request, key, new Command.Join(request.group(), leadingAtOnce(bound)))));
    }

    /** If the key has the refusal of step 5, because the member had just left, the join needs a key of its own. */
    private CompletableFuture<Result.Joins> propose(
            ValidatedJoin request, Optional<IdempotencyKey> key, Command.Join join) {
        return writes.propose(new CommandRequest(key, join))
                .thenCompose(result -> result instanceof Result.Refused
                        ? writes.propose(new CommandRequest(derivedKey(key, 1), join))
                        : CompletableFuture.completedFuture(result))
                .thenCompose(result -> key.isPresent() && JoinRetry.isNeeded(join, result)
                        ? writes.propose(new CommandRequest(Optional.empty(), join))
                        : CompletableFuture.completedFuture(result))
                .thenApply(result -> joins(request, result));
    }

    private static boolean joinsAsNotReady(MemberSpec spec) {
        return spec.leadsWhenReady() || spec.standsBy();
    }

    private static List<Joiner> leadingAtOnce(List<Joiner> joiners) {
        return joiners.stream()
                .map(joiner -> new Joiner(joiner.spec().leadingAtOnce(), joiner.replaces()))
                .toList();
    }

    private static void addTo(RequestDigest digest, Joiner joiner) {
        digest.add(joiner.spec().memberId())
                .add(joiner.spec().address())
                .add(joiner.spec().mode().word())
                .add(joiner.spec().heartbeatAddress())
                .add(joiner.spec().instance().map(Object::toString).orElse(null))
                .add(joiner.replaces().orElse(0))
                .add(joiner.spec().metadata());
        // the digest of any other join stays the same as on older nodes
        if (joinsAsNotReady(joiner.spec())) {
            digest.add(joiner.spec().standsBy() ? "standby" : "not ready");
        }
    }

    // ---- step 7

    private CompletableFuture<Result.Joins> commitKept(
            ValidatedJoin request, Optional<IdempotencyKey> key, List<Joiner> bound) {
        List<Joiner> keeping = bound.stream()
                .map(joiner -> new Joiner(
                        joiner.spec(),
                        joiner.replaces(),
                        request.kept().contains(joiner.spec().memberId())))
                .toList();
        Supplier<CompletableFuture<Result.Joins>> olderForm =
                () -> amendOrCommit(request, key, bound).thenCompose(joined -> keep(request, key, joined));
        return propose(request, key, new Command.Join(request.group(), keeping))
                .thenCompose(
                        joined -> key.isEmpty() ? CompletableFuture.completedFuture(joined) : finish(joined, olderForm))
                .exceptionallyCompose(StateWriter.ifLevelIsTooLow(olderForm));
    }

    /**
     * If the level is still too low, the answer did not come from the log. It may be that of an earlier attempt in the
     * older form, which failed before the member was kept.
     */
    private CompletableFuture<Result.Joins> finish(
            Result.Joins joined, Supplier<CompletableFuture<Result.Joins>> olderForm) {
        if (writes.level().includes(FormatLevel.LEVEL_4)
                || joined.results().stream().noneMatch(Result.Joined.class::isInstance)) {
            return CompletableFuture.completedFuture(joined);
        }
        return replica.barrier()
                .thenCompose(_ -> writes.level().includes(FormatLevel.LEVEL_4)
                        ? CompletableFuture.completedFuture(joined)
                        : olderForm.get());
    }

    /** Fails with a problem if there is no room. */
    private CompletableFuture<Result.Joins> keep(
            ValidatedJoin request, Optional<IdempotencyKey> key, Result.Joins joined) {
        List<CompletableFuture<Void>> entries = new ArrayList<>();
        for (int i = 0; i < request.joiners().size(); i++) {
            MemberSpec spec = request.joiners().get(i).spec();
            if (joined.results().get(i) instanceof Result.Joined
                    && request.kept().contains(spec.memberId())) {
                entries.add(writes.propose(
                                new CommandRequest(derivedKey(key, 2 + i), KeptMembers.keep(request.group(), spec)))
                        .thenAccept(Refusals::requireAccepted));
            }
        }
        return CompletableFuture.allOf(entries.toArray(CompletableFuture[]::new))
                .thenApply(_ -> joined);
    }
}
