package io.groupmembership.node.raft.replica;

import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The replicated state, as the rest of the node uses it: reads this node's copy, and proposes changes. */
public interface Replica {
    /**
     * Proposes a request, and completes when it is committed and applied, on this node or on the leader.
     *
     * @return completes with the result. Fails within the request timeout with an {@link UnavailableException} if there
     *     is no majority (it says whether the outcome is unknown), or at once with an {@link OverloadedException}.
     *     Fails with a {@link FormatLevelException} if it needs a format level that the cluster can't reach now.
     *     Fails with a {@link ClusterFullException} if the nodes have no room for it.
     *     Never blocks; dependent futures may run on a thread of Ratis and must not block it.
     */
    CompletableFuture<Result> submit(CommandRequest request);

    /**
     * Completes once this node has applied everything that was acknowledged before the call, so that a read after it is
     * linearizable. Fails like {@link #submit}.
     */
    CompletableFuture<Void> barrier();

    /**
     * Completes once this node has applied the small requests that {@link #submit} has answered. Unlike a barrier, it
     * asks no other node. The caller sets the timeout.
     */
    CompletableFuture<Void> ownWritesApplied();

    /**
     * Reads the state between two entries. The reader must be quick and must not keep the state; the objects that the
     * state returns are immutable and may be kept.
     */
    <T> T read(Function<MembershipState, T> reader);

    /** Like {@link #read}, but never waits: empty if an entry is being applied. */
    <T> Optional<T> tryRead(Function<MembershipState, T> reader);

    /**
     * Asks all nodes of the configuration, including this one, which format levels they accept.
     *
     * @return the answers by nodeId. The futures never fail: one is empty if its node does not answer within the
     *     timeout
     */
    Map<String, CompletableFuture<Optional<FormatSupport>>> queryFormatSupport(Duration timeout);

    /** Like {@link #queryFormatSupport}, but completes once all nodes have answered or timed out. */
    default CompletableFuture<Map<String, Optional<FormatSupport>>> awaitFormatSupport(Duration timeout) {
        Map<String, CompletableFuture<Optional<FormatSupport>>> answers = queryFormatSupport(timeout);
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenApply(_ -> answers.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, answer -> answer.getValue().join())));
    }

    /** Registers a listener before the node starts. */
    void addListener(StateListener listener);

    /** Whether clients are served: not before the cluster has reached its intended size once, nor during a recovery, nor
     * while old nodes are in the way. */
    boolean servesClients();

    /** Whether this node would still count for the majority if another one became the leader. */
    default boolean isReachable() {
        return true;
    }

    /** Whether a majority of the nodes answer, and know no leader. No node can then be ahead of this one for long. */
    default CompletableFuture<Boolean> isElecting() {
        return CompletableFuture.completedFuture(false);
    }

    /**
     * Describes the loss if this is the only node and its files are gone. Its Raft server has then stopped, and its
     * state in memory is the last copy.
     */
    default Optional<String> lostVolume() {
        return Optional.empty();
    }

    /** Returns the Raft group as this node sees it now. */
    RaftStatus status();

    /** The same as {@link RaftStatus#ready}, for callers that ask often. */
    default boolean isReady() {
        return status().ready();
    }
}
