package io.groupmembership.operator.cluster.plan;

import io.groupmembership.protocol.api.RaftState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A pod of the StatefulSet, and the state that its node reports.
 *
 * @param ordinal the pod's ordinal in the StatefulSet, starting at 0
 * @param nodeId the pod's name
 * @param ready whether the pod is ready
 * @param terminating whether the pod was deleted but still exists
 * @param outdated whether the pod must be recreated to match the StatefulSet's template: see
 *     {@code OutdatedPodDetector}
 * @param stuckReason why the container does not run, as Kubernetes reports it (Unschedulable, ImagePullBackOff); empty
 *     if it runs
 * @param state empty if the node did not answer
 * @param machine the machine that the pod was scheduled to
 */
public record NodeObservation(
        int ordinal,
        String nodeId,
        boolean ready,
        boolean terminating,
        boolean outdated,
        Optional<String> stuckReason,
        Optional<RaftState> state,
        Optional<String> machine) {
    static final String UNFORMED = "unformed";
    public static final String UNSCHEDULABLE = "Unschedulable";

    /** No machine can run the pod. */
    public boolean isUnschedulable() {
        return stuckReason.equals(Optional.of(UNSCHEDULABLE));
    }

    /** The node reports that the API server refuses its own token. */
    public boolean hasRefusedToken() {
        return state.map(RaftState::warnings).orElse(List.of()).stream()
                .anyMatch(warning -> warning.startsWith("the Kubernetes API server refuses this node's own token"));
    }

    /** The node answered, and its volume does not belong to a cluster yet. */
    boolean isUnformed() {
        return state.map(raft -> raft.role().equals(UNFORMED)).orElse(false);
    }

    boolean isFormed() {
        return state.isPresent() && !isUnformed();
    }

    /** Whether the node has read its log, and its Raft server runs. Otherwise it reports no reliable configuration. */
    boolean isRunning() {
        return isFormed()
                && !Set.of("starting", "closed").contains(state.orElseThrow().role());
    }

    /** Every log begins with a configuration, so a node that knows no peers has received nothing yet. */
    boolean hasEmptyLog() {
        return isRunning() && !wasAdmitted() && state.orElseThrow().peers().isEmpty();
    }

    /** Whether the node's own log shows that its peer is or was in the configuration. */
    boolean wasAdmitted() {
        return state.filter(raft -> raft.role().equals("removed")
                        || Stream.concat(raft.peers().stream(), raft.oldPeers().stream())
                                .anyMatch(peer -> isPeer(peer.peerId())))
                .isPresent();
    }

    boolean isPeer(String peerId) {
        return state.map(raft -> raft.peerId().equals(peerId)).orElse(false);
    }

    /** Returns the node's peer id, and throws if the node did not answer. */
    String peerId() {
        return state.map(RaftState::peerId).orElseThrow();
    }

    /** Whether the node is active: it leads or follows a leader. */
    boolean isActive() {
        return state.map(raft -> raft.leader() != null
                        && (raft.role().equals("leader") || raft.role().equals("follower")))
                .orElse(false);
    }
}
