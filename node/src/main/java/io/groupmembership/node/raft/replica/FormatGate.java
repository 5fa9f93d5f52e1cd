package io.groupmembership.node.raft.replica;

import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.api.RaftState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Keeps a command out of the log if it would raise the {@link FormatLevel} needlessly or too early. A node that can't
 * read an entry stops, and the level never falls. So a command above the state's level is proposed only if
 *
 * <ol>
 *   <li>it would change the state, or is meant to raise the level; otherwise the state provides its result, and
 *   <li>every node allows its level, even one that is down. The leader also answers for a peer that it is adding.
 * </ol>
 *
 * <p>After that, the entry in the log proves that all nodes know the level.
 *
 * @param log proposes a request without any check
 */
public record FormatGate(Replica replica, Function<CommandRequest, CompletableFuture<Result>> log) {
    /** How long a node has to report its levels. It is enough for a new TLS connection to a distant node. */
    public static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

    /** Submits a request like {@link Replica#submit}, if its format level passes the checks above. */
    public CompletableFuture<Result> submit(CommandRequest request) {
        FormatLevel needed = FormatLevel.of(request.command());
        // most requests need not wait for the state
        if (needed == FormatLevel.LEVEL_1 || isReached(needed)) {
            return log.apply(request);
        }
        return replica.barrier().thenCompose(_ -> {
            if (isReached(needed)) {
                return log.apply(request);
            }
            if (!isReached(FormatLevel.FLOOR)) {
                // only FormatFloor decides on that raise
                throw new UnavailableException(
                        "the cluster does not have format level " + FormatLevel.FLOOR.number() + " yet", false);
            }
            return resultIfUnchanged(request)
                    .orElseGet(() -> requireAllowedByAll(needed)
                            // the member may have left while the nodes were asked
                            .thenCompose(_ -> resultIfUnchanged(request).orElseGet(() -> log.apply(request))));
        });
    }

    private boolean isReached(FormatLevel level) {
        return replica.read(MembershipState::level).includes(level);
    }

    private Optional<CompletableFuture<Result>> resultIfUnchanged(CommandRequest request) {
        if (request.command().equals(FormatLevel.of(request.command()).raisingCommand())) {
            return Optional.empty();
        }
        return replica.read(state -> state.resultIfUnchanged(request)).map(CompletableFuture::completedFuture);
    }

    /**
     * Fails unless every node allows the level. It also fails if the peers change meanwhile, because a new one was not
     * asked.
     */
    private CompletableFuture<Void> requireAllowedByAll(FormatLevel needed) {
        List<RaftState.Peer> queried = replica.status().state().peers();
        return queryAll(needed).thenCompose(_ -> replica.barrier()).thenRun(() -> {
            if (!replica.status().state().peers().equals(queried)) {
                throw FormatLevelException.nodesChange(needed);
            }
        });
    }

    /** Asks every node whether it allows the level. Fails at the first refusal, without waiting for silent nodes. */
    private CompletableFuture<Void> queryAll(FormatLevel needed) {
        Map<String, CompletableFuture<Optional<FormatSupport>>> answers = replica.queryFormatSupport(QUERY_TIMEOUT);
        CompletableFuture<Void> allowed = new CompletableFuture<>();
        CompletableFuture<?>[] checks = answers.entrySet().stream()
                .map(answer -> answer.getValue()
                        .thenAccept(support -> support.filter(one -> !one.allows(needed))
                                .ifPresent(one -> allowed.completeExceptionally(
                                        FormatLevelException.refusedBy(answer.getKey(), one, needed)))))
                .toArray(CompletableFuture[]::new);
        var _ = CompletableFuture.allOf(checks)
                .thenRun(() -> answers.entrySet().stream()
                        .filter(answer -> answer.getValue().join().isEmpty())
                        .findFirst()
                        .ifPresentOrElse(
                                silent -> allowed.completeExceptionally(
                                        FormatLevelException.silent(silent.getKey(), needed)),
                                () -> allowed.complete(null)));
        return allowed;
    }
}
