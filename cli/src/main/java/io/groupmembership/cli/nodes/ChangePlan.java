package io.groupmembership.cli.nodes;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.local.LocalNode;
import io.groupmembership.cli.nodes.ChangeStep.ArchiveDirectory;
import io.groupmembership.cli.nodes.ChangeStep.Configure;
import io.groupmembership.cli.nodes.ChangeStep.Done;
import io.groupmembership.cli.nodes.ChangeStep.ForgetLocalNode;
import io.groupmembership.cli.nodes.ChangeStep.Form;
import io.groupmembership.cli.nodes.ChangeStep.MoveLeadership;
import io.groupmembership.cli.nodes.ChangeStep.Refuse;
import io.groupmembership.cli.nodes.ChangeStep.SaveLocalNode;
import io.groupmembership.cli.nodes.ChangeStep.Wait;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.ConfigurationRequest;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides the next step of a change of the nodes, only from what is observed. So an interrupted command
 * continues where it stopped if you run it again.
 *
 * <ul>
 *   <li>Add: start the node with an empty volume, tell it which cluster it belongs to, admit it.
 *   <li>Remove: move leadership away, remove the peer, stop the process, set its directory aside.
 *   <li>Replace: stop the process, set its directory aside, start it with an empty volume, tell it which cluster it
 *       belongs to, remove its old peer, and admit the new one.
 *   <li>Transfer: move leadership, and wait until the node leads.
 * </ul>
 *
 * <p>The invariant: a removed peer never comes back, and no process is stopped while the cluster needs it for a
 * majority. The nodes themselves check whether a change of the configuration is safe.
 */
final class ChangePlan {

    /** The kinds of changes. */
    enum Change {
        ADD,
        REMOVE,
        TRANSFER,
        REPLACE
    }

    private final String nodeId;
    private final Observation observed;
    private final boolean begun;

    private ChangePlan(String nodeId, Observation observed, boolean begun) {
        this.nodeId = nodeId;
        this.observed = observed;
        this.begun = begun;
    }

    /** @param begun whether this run of the command has carried out a step */
    static ChangeStep next(Change change, String nodeId, Observation observed, boolean begun) {
        ChangePlan plan = new ChangePlan(nodeId, observed, begun);
        if (!observed.leader().oldPeers().isEmpty()) {
            return new Wait("another configuration change to finish");
        }
        if (!observed.isSettled()) {
            return new Wait("the leader to hear from the other nodes");
        }
        return switch (change) {
            case ADD -> plan.add();
            case REMOVE -> observed.peer(nodeId).map(plan::remove).orElseGet(plan::cleanUp);
            case TRANSFER -> observed.peer(nodeId).map(plan::transfer).orElseGet(plan::unknown);
            case REPLACE -> observed.peer(nodeId).map(plan::replace).orElseGet(plan::admitSuccessor);
        };
    }

    private ChangeStep unknown() {
        return new Refuse(
                ExitCode.NOT_FOUND,
                nodeId + " is not in the cluster; its nodes are "
                        + observed.peers().stream()
                                .map(peer -> PeerId.nodeId(peer.peerId()))
                                .sorted()
                                .collect(Collectors.joining(", ")));
    }

    // ---- add

    private ChangeStep add() {
        Optional<RaftState.Peer> current = observed.peer(nodeId);
        if (current.isPresent()) {
            return alreadyAdded(current.get());
        }
        if (observed.peers().size() >= Limits.NODES) {
            return new Refuse(
                    ExitCode.CONFLICT, "the cluster already has " + Limits.NODES + " nodes, which is the maximum");
        }
        Optional<ChangeStep> start = observed.localState().flatMap(this::startLocally);
        return start.orElseGet(this::admit);
    }

    private ChangeStep admit() {
        return withOurVolume(node ->
                new Configure("admit " + nodeId, ConfigurationRequest.admitting(observed.peers(), addresses(node))));
    }

    private Optional<ChangeStep> startLocally(Observation.LocalState localState) {
        if (localState.listed().isEmpty()) {
            return Optional.of(
                    localState.directory()
                            ? new ArchiveDirectory(nodeId)
                            : localState
                                    .offer()
                                    .<ChangeStep>map(offer -> new SaveLocalNode(
                                            "start " + nodeId + " with an empty volume at " + offer.http(), offer))
                                    .orElseGet(() -> new Refuse(ExitCode.ERROR, "no free ports for " + nodeId)));
        }
        return switch (localState.listed().get().state()) {
            case RUNNING -> Optional.empty();
            case LEAVING, STOPPED ->
                Optional.of(new Refuse(
                        ExitCode.CONFLICT,
                        "the removal of " + nodeId + " is not finished: run gm nodes remove " + nodeId));
        };
    }

    private ChangeStep alreadyAdded(RaftState.Peer current) {
        Optional<RaftState> there = observed.candidate();
        if (there.isPresent() && there.get().nodeId().equals(nodeId)) {
            if (!there.get().peerId().equals(current.peerId())) {
                return new Refuse(
                        ExitCode.CONFLICT,
                        nodeId + " is in the cluster at " + current.address()
                                + ", with a different volume from the one at "
                                + observed.candidateAt() + ": if the old volume is lost, use gm nodes replace " + nodeId
                                + "; if its address has changed, remove it, then add it");
            }
            if (!current.equals(there.get().self())) {
                return new Refuse(
                        ExitCode.CONFLICT,
                        nodeId + " is in the cluster at " + current.address() + ", but now runs at "
                                + addresses(there.get()).address() + ": remove it, then add it with an empty volume");
            }
        }
        if (begun) {
            return observed.isActive(current)
                    ? new Done(nodeId + " was added: " + nodes())
                    : new Wait(nodeId + " to catch up");
        }
        return new Refuse(ExitCode.CONFLICT, nodeId + " is already in the cluster, at " + current.address());
    }

    private interface Next {
        ChangeStep with(RaftState formed);
    }

    /** Continues with the joining node once its volume belongs to this cluster. */
    private ChangeStep withOurVolume(Next next) {
        if (observed.candidate().isEmpty()) {
            return new Wait(nodeId + " to answer at " + observed.candidateAt());
        }
        RaftState node = observed.candidate().get();
        if (!node.nodeId().equals(nodeId)) {
            return new Refuse(
                    ExitCode.CONFLICT,
                    "the node at " + observed.candidateAt() + " is " + node.nodeId() + ", not " + nodeId);
        }
        if (node.role().equals(Observation.UNFORMED)) {
            return new Form(node);
        }
        if (!node.clusterId().equals(observed.leader().clusterId())
                || node.recoveryEpoch() != observed.leader().recoveryEpoch()) {
            return new Refuse(
                    ExitCode.CONFLICT,
                    "the volume of " + nodeId + " at " + observed.candidateAt() + " belongs to cluster "
                            + node.clusterId()
                            + ", recovery epoch " + node.recoveryEpoch() + ", but this cluster is "
                            + observed.leader().clusterId() + ", recovery epoch "
                            + observed.leader().recoveryEpoch() + ": start it with an empty volume");
        }
        return next.with(node);
    }

    private static RaftState.Peer addresses(RaftState node) {
        return Objects.requireNonNull(node.self());
    }

    // ---- remove

    private ChangeStep remove(RaftState.Peer current) {
        if (observed.peers().size() == 1) {
            return new Refuse(ExitCode.CONFLICT, nodeId + " is the last node: gm down stops it");
        }
        List<String> settling = observed.leader().mustSettleBefore(nodeId);
        if (!settling.isEmpty()) {
            return new Wait("members to get new monitors after the change of " + String.join(", ", settling));
        }
        return moveLeadershipAway(current, observed.peers().size() - 1)
                .or(() -> observed.localState()
                        .flatMap(Observation.LocalState::listed)
                        .filter(node -> node.state() == LocalNode.State.RUNNING)
                        .map(node -> new SaveLocalNode(
                                "mark " + nodeId + " for removal", node.withState(LocalNode.State.LEAVING))))
                .orElseGet(() ->
                        new Configure("remove " + nodeId, ConfigurationRequest.removing(observed.peers(), current)));
    }

    /** Cleans up after a node that is not in the cluster any more. */
    private ChangeStep cleanUp() {
        return observed.localState()
                .flatMap(this::cleanUpLocally)
                .orElseGet(() -> begun ? new Done(nodeId + " was removed: " + nodes()) : unknown());
    }

    private Optional<ChangeStep> cleanUpLocally(Observation.LocalState localState) {
        return stopAndArchive(localState, () -> localState.listed().map(_ -> new ForgetLocalNode(nodeId)));
    }

    /** Stops a node and sets its directory aside, then continues. */
    private Optional<ChangeStep> stopAndArchive(
            Observation.LocalState localState, Supplier<Optional<ChangeStep>> then) {
        Optional<LocalNode> running = localState.listed().filter(LocalNode::runs);
        if (running.isPresent()) {
            return Optional.of(new SaveLocalNode("stop " + nodeId, running.get().withState(LocalNode.State.STOPPED)));
        }
        if (localState.running()) {
            return Optional.of(new Wait("the process of " + nodeId + " to end"));
        }
        return localState.directory() ? Optional.of(new ArchiveDirectory(nodeId)) : then.get();
    }

    /**
     * Moves leadership away from a peer; empty if another node leads.
     *
     * @param size the size of the cluster in which the others must have a majority
     */
    private Optional<ChangeStep> moveLeadershipAway(RaftState.Peer from, int size) {
        if (!observed.leader().peerId().equals(from.peerId())) {
            return Optional.empty();
        }
        List<RaftState.Peer> others = observed.otherActivePeers(from);
        if (others.size() < size / 2 + 1) {
            return Optional.of(noMajority(others.size(), size));
        }
        return Optional.of(new MoveLeadership(PeerId.nodeId(others.getFirst().peerId())));
    }

    private ChangeStep noMajority(int others, int size) {
        return new Refuse(
                ExitCode.CONFLICT,
                "without " + nodeId + " only " + others + " of " + size + " nodes would be active, but "
                        + (size / 2 + 1) + " are needed: bring the others back first");
    }

    // ---- replace

    private ChangeStep replace(RaftState.Peer current) {
        int size = observed.peers().size();
        if (isHealthy(current)) {
            return begun
                    ? new Done(nodeId + " was replaced by a new peer: " + nodes())
                    : new Refuse(
                            ExitCode.CONFLICT, nodeId + " works with its current volume: there is nothing to replace");
        }
        if (answersWith(current)) {
            return new Wait(nodeId + " to catch up with its current volume");
        }
        Optional<ChangeStep> away = moveLeadershipAway(current, size);
        if (away.isPresent()) {
            return away.get();
        }
        int others = observed.otherActivePeers(current).size();
        if (others < size / 2 + 1) {
            return noMajority(others, size);
        }
        return observed.localState()
                .flatMap(localState -> restartEmpty(localState, current))
                .orElseGet(() -> removeOldPeer(current));
    }

    /** The peer is active and has its volume, so it needs no replacement. */
    private boolean isHealthy(RaftState.Peer current) {
        return hasVolumeOf(current) && observed.isActive(current);
    }

    /** The node runs with the current peer's volume, so it is still starting and needs no replacement. */
    private boolean answersWith(RaftState.Peer current) {
        return hasVolumeOf(current)
                && (begun || observed.localState().isPresent())
                && observed.candidate()
                        .filter(node -> node.peerId().equals(current.peerId()))
                        .isPresent();
    }

    private boolean hasVolumeOf(RaftState.Peer current) {
        return observed.localState()
                .map(localState -> localState.volume().equals(Optional.of(current.peerId()))
                        && localState.listed().filter(node -> !node.runs()).isEmpty())
                .orElse(true);
    }

    private Optional<ChangeStep> restartEmpty(Observation.LocalState localState, RaftState.Peer current) {
        Optional<LocalNode> listed = localState.listed();
        if (listed.isEmpty()) {
            return Optional.empty();
        }
        LocalNode node = listed.get();
        boolean another = localState
                .volume()
                .filter(volume -> !volume.equals(current.peerId()))
                .isPresent();
        if (node.runs() && !node.founder() && (another || node.replaces().equals(current.peerId()))) {
            return Optional.empty();
        }
        return stopAndArchive(
                localState,
                () -> Optional.of(new SaveLocalNode(
                        "start " + nodeId + " with an empty volume", node.replacing(current.peerId()))));
    }

    /** Removes the old peer once the new one is ready to join. */
    private ChangeStep removeOldPeer(RaftState.Peer current) {
        if (observed.candidate()
                .filter(node -> node.peerId().equals(current.peerId()))
                .isPresent()) {
            return new Refuse(
                    ExitCode.CONFLICT,
                    "the node at " + observed.candidateAt() + " still has the old volume of " + nodeId
                            + ": start it with an empty one first");
        }
        return withOurVolume(_ -> new Configure(
                "remove the old peer of " + nodeId, ConfigurationRequest.removing(observed.peers(), current)));
    }

    /** Admits the new peer once the old one has been removed, by this command or by an interrupted one. */
    private ChangeStep admitSuccessor() {
        boolean isSuccessor = begun
                || observed.candidate()
                        .filter(node -> node.nodeId().equals(nodeId)
                                && node.clusterId().equals(observed.leader().clusterId()))
                        .isPresent()
                || observed.localState()
                        .flatMap(Observation.LocalState::listed)
                        .filter(node -> node.state() == LocalNode.State.RUNNING
                                && !node.replaces().isEmpty())
                        .isPresent();
        return isSuccessor ? admit() : unknown();
    }

    // ---- transfer

    private ChangeStep transfer(RaftState.Peer to) {
        if (observed.leader().peerId().equals(to.peerId())) {
            return new Done(nodeId + (begun ? " leads" : " already leads"));
        }
        if (!observed.isActive(to)) {
            return observed.answers(to)
                    ? new Wait(nodeId + " to catch up")
                    : new Refuse(ExitCode.CONFLICT, nodeId + " can't lead: it does not answer");
        }
        return new MoveLeadership(nodeId);
    }

    private String nodes() {
        return observed.peers().size() == 1
                ? "the cluster has 1 node"
                : "the cluster has " + observed.peers().size() + " nodes";
    }
}
