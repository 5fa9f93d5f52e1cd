package io.groupmembership.cli.nodes;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.local.LocalNode;
import io.groupmembership.cli.nodes.ChangeStep.Configure;
import io.groupmembership.cli.nodes.ChangeStep.Done;
import io.groupmembership.cli.nodes.ChangeStep.ForgetHere;
import io.groupmembership.cli.nodes.ChangeStep.Form;
import io.groupmembership.cli.nodes.ChangeStep.MoveLeadership;
import io.groupmembership.cli.nodes.ChangeStep.Refuse;
import io.groupmembership.cli.nodes.ChangeStep.SetAside;
import io.groupmembership.cli.nodes.ChangeStep.Wait;
import io.groupmembership.cli.nodes.ChangeStep.WriteHere;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.ConfigurationRequest;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import java.util.List;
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
    private final Observation seen;
    private final boolean begun;

    private ChangePlan(String nodeId, Observation seen, boolean begun) {
        this.nodeId = nodeId;
        this.seen = seen;
        this.begun = begun;
    }

    /** @param begun whether this run of the command has carried out a step */
    static ChangeStep next(Change change, String nodeId, Observation seen, boolean begun) {
        ChangePlan plan = new ChangePlan(nodeId, seen, begun);
        if (!seen.leader().oldPeers().isEmpty()) {
            return new Wait("another configuration change to finish");
        }
        if (!seen.isSettled()) {
            return new Wait("the leader to hear from the other nodes");
        }
        return switch (change) {
            case ADD -> plan.add();
            case REMOVE -> seen.peer(nodeId).map(plan::remove).orElseGet(plan::clearAway);
            case TRANSFER -> seen.peer(nodeId).map(plan::transfer).orElseGet(plan::unknown);
            case REPLACE -> seen.peer(nodeId).map(plan::replace).orElseGet(plan::admitSuccessor);
        };
    }

    private ChangeStep unknown() {
        return new Refuse(
                ExitCode.NOT_FOUND,
                nodeId + " is not in the cluster; its nodes are "
                        + seen.peers().stream()
                                .map(peer -> PeerId.nodeId(peer.peerId()))
                                .sorted()
                                .collect(Collectors.joining(", ")));
    }

    // ---- add

    private ChangeStep add() {
        Optional<RaftState.Peer> in = seen.peer(nodeId);
        if (in.isPresent()) {
            return alreadyIn(in.get());
        }
        if (seen.peers().size() >= Limits.NODES) {
            return new Refuse(
                    ExitCode.CONFLICT, "the cluster already has " + Limits.NODES + " nodes, which is the maximum");
        }
        Optional<ChangeStep> start = seen.here().flatMap(this::startHere);
        return start.orElseGet(this::admit);
    }

    private ChangeStep admit() {
        return withOurVolume(node ->
                new Configure("admit " + nodeId, ConfigurationRequest.admitting(seen.peers(), addresses(node))));
    }

    private Optional<ChangeStep> startHere(Observation.Here here) {
        if (here.listed().isEmpty()) {
            return Optional.of(
                    here.directory()
                            ? new SetAside(nodeId)
                            : here.offer()
                                    .<ChangeStep>map(offer -> new WriteHere(
                                            "start " + nodeId + " with an empty volume at " + offer.http(), offer))
                                    .orElseGet(() -> new Refuse(ExitCode.ERROR, "no free ports for " + nodeId)));
        }
        return switch (here.listed().get().state()) {
            case RUNNING -> Optional.empty();
            case LEAVING, STOPPED ->
                Optional.of(new Refuse(
                        ExitCode.CONFLICT,
                        "the removal of " + nodeId + " is not finished: run gm nodes remove " + nodeId));
        };
    }

    private ChangeStep alreadyIn(RaftState.Peer in) {
        Optional<RaftState> there = seen.candidate();
        if (there.isPresent() && there.get().nodeId().equals(nodeId)) {
            if (!there.get().peerId().equals(in.peerId())) {
                return new Refuse(
                        ExitCode.CONFLICT,
                        nodeId + " is in the cluster at " + in.address() + ", with a different volume from the one at "
                                + seen.candidateAt() + ": if the old volume is lost, use gm nodes replace " + nodeId
                                + "; if its address has changed, remove it, then add it");
            }
            if (!in.equals(there.get().self()) && there.get().self() != null) {
                return new Refuse(
                        ExitCode.CONFLICT,
                        nodeId + " is in the cluster at " + in.address() + ", but now runs at "
                                + addresses(there.get()).address() + ": remove it, then add it with an empty volume");
            }
        }
        if (begun) {
            return seen.takesPart(in) ? new Done(nodeId + " was added: " + nodes()) : new Wait(nodeId + " to catch up");
        }
        return new Refuse(ExitCode.CONFLICT, nodeId + " is already in the cluster, at " + in.address());
    }

    private interface Next {
        ChangeStep with(RaftState formed);
    }

    /** Continues with the joining node once its volume belongs to this cluster. */
    private ChangeStep withOurVolume(Next next) {
        if (seen.candidate().isEmpty()) {
            return new Wait(nodeId + " to answer at " + seen.candidateAt());
        }
        RaftState node = seen.candidate().get();
        if (!node.nodeId().equals(nodeId)) {
            return new Refuse(
                    ExitCode.CONFLICT,
                    "the node at " + seen.candidateAt() + " is " + node.nodeId() + ", not " + nodeId);
        }
        if (node.role().equals(Observation.UNFORMED)) {
            return new Form(node);
        }
        if (!node.clusterId().equals(seen.leader().clusterId())
                || node.recoveryEpoch() != seen.leader().recoveryEpoch()) {
            return new Refuse(
                    ExitCode.CONFLICT,
                    "the volume of " + nodeId + " at " + seen.candidateAt() + " belongs to cluster " + node.clusterId()
                            + ", recovery epoch " + node.recoveryEpoch() + ", but this cluster is "
                            + seen.leader().clusterId() + ", recovery epoch "
                            + seen.leader().recoveryEpoch() + ": start it with an empty volume");
        }
        if (node.self() == null) {
            return new Refuse(ExitCode.ERROR, nodeId + " does not report its addresses: is it an older version?");
        }
        return next.with(node);
    }

    private static RaftState.Peer addresses(RaftState node) {
        return Optional.ofNullable(node.self()).orElseThrow();
    }

    // ---- remove

    private ChangeStep remove(RaftState.Peer in) {
        if (seen.peers().size() == 1) {
            return new Refuse(ExitCode.CONFLICT, nodeId + " is the last node: gm down stops it");
        }
        List<String> settling = seen.leader().mustSettleBefore(nodeId);
        if (!settling.isEmpty()) {
            return new Wait("the seats of " + String.join(", ", settling));
        }
        return leadershipAway(in, seen.peers().size() - 1)
                .or(() -> seen.here()
                        .flatMap(Observation.Here::listed)
                        .filter(node -> node.state() == LocalNode.State.RUNNING)
                        .map(node ->
                                new WriteHere("mark " + nodeId + " for removal", node.in(LocalNode.State.LEAVING))))
                .orElseGet(() -> new Configure("remove " + nodeId, ConfigurationRequest.removing(seen.peers(), in)));
    }

    /** Cleans up after a node that is not in the cluster any more. */
    private ChangeStep clearAway() {
        return seen.here()
                .flatMap(this::clearAwayHere)
                .orElseGet(() -> begun ? new Done(nodeId + " was removed: " + nodes()) : unknown());
    }

    private Optional<ChangeStep> clearAwayHere(Observation.Here here) {
        return stopped(here, () -> here.listed().map(_ -> new ForgetHere(nodeId)));
    }

    /** Stops a node and sets its directory aside, then continues. */
    private Optional<ChangeStep> stopped(Observation.Here here, Supplier<Optional<ChangeStep>> then) {
        Optional<LocalNode> running = here.listed().filter(LocalNode::runs);
        if (running.isPresent()) {
            return Optional.of(new WriteHere("stop " + nodeId, running.get().in(LocalNode.State.STOPPED)));
        }
        if (here.running()) {
            return Optional.of(new Wait("the process of " + nodeId + " to end"));
        }
        return here.directory() ? Optional.of(new SetAside(nodeId)) : then.get();
    }

    /**
     * Moves leadership away from a peer; empty if another node leads.
     *
     * @param size of the cluster in which the others must have a majority
     */
    private Optional<ChangeStep> leadershipAway(RaftState.Peer from, int size) {
        if (!seen.leader().peerId().equals(from.peerId())) {
            return Optional.empty();
        }
        List<RaftState.Peer> others = seen.othersTakingPart(from);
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

    private ChangeStep replace(RaftState.Peer in) {
        int size = seen.peers().size();
        if (isWhole(in)) {
            return begun
                    ? new Done(nodeId + " was replaced by a new peer: " + nodes())
                    : new Refuse(
                            ExitCode.CONFLICT, nodeId + " works with its current volume: there is nothing to replace");
        }
        if (answersWith(in)) {
            return new Wait(nodeId + " to catch up with its current volume");
        }
        Optional<ChangeStep> away = leadershipAway(in, size);
        if (away.isPresent()) {
            return away.get();
        }
        int others = seen.othersTakingPart(in).size();
        if (others < size / 2 + 1) {
            return noMajority(others, size);
        }
        return seen.here().flatMap(here -> startAnew(here, in)).orElseGet(() -> takeOldPeerOut(in));
    }

    /** The peer is active and has its volume, so it needs no replacement. */
    private boolean isWhole(RaftState.Peer in) {
        return hasVolumeOf(in) && seen.takesPart(in);
    }

    /** The node runs with the current peer's volume, so it is still starting and needs no replacement. */
    private boolean answersWith(RaftState.Peer in) {
        return hasVolumeOf(in)
                && (begun || seen.here().isPresent())
                && seen.candidate()
                        .filter(node -> node.peerId().equals(in.peerId()))
                        .isPresent();
    }

    private boolean hasVolumeOf(RaftState.Peer in) {
        return seen.here()
                .map(here -> here.volume().equals(Optional.of(in.peerId()))
                        && here.listed().filter(node -> !node.runs()).isEmpty())
                .orElse(true);
    }

    private Optional<ChangeStep> startAnew(Observation.Here here, RaftState.Peer in) {
        Optional<LocalNode> listed = here.listed();
        if (listed.isEmpty()) {
            return Optional.empty();
        }
        LocalNode node = listed.get();
        boolean another =
                here.volume().filter(volume -> !volume.equals(in.peerId())).isPresent();
        if (node.runs() && !node.founder() && (another || node.replaces().equals(in.peerId()))) {
            return Optional.empty();
        }
        return stopped(
                here,
                () -> Optional.of(
                        new WriteHere("start " + nodeId + " with an empty volume", node.insteadOf(in.peerId()))));
    }

    /** Removes the old peer once the new one is ready to join. */
    private ChangeStep takeOldPeerOut(RaftState.Peer in) {
        if (seen.candidate().filter(node -> node.peerId().equals(in.peerId())).isPresent()) {
            return new Refuse(
                    ExitCode.CONFLICT,
                    "the node at " + seen.candidateAt() + " still has the old volume of " + nodeId
                            + ": start it with an empty one first");
        }
        return withOurVolume(_ ->
                new Configure("remove the old peer of " + nodeId, ConfigurationRequest.removing(seen.peers(), in)));
    }

    /** The old peer has been removed, by this command or by an interrupted one. */
    private ChangeStep admitSuccessor() {
        boolean isSuccessor = begun
                || seen.candidate()
                        .filter(node -> node.nodeId().equals(nodeId)
                                && node.clusterId().equals(seen.leader().clusterId()))
                        .isPresent()
                || seen.here()
                        .flatMap(Observation.Here::listed)
                        .filter(node -> node.state() == LocalNode.State.RUNNING
                                && !node.replaces().isEmpty())
                        .isPresent();
        return isSuccessor ? admit() : unknown();
    }

    // ---- transfer

    private ChangeStep transfer(RaftState.Peer to) {
        if (seen.leader().peerId().equals(to.peerId())) {
            return new Done(nodeId + (begun ? " leads" : " already leads"));
        }
        if (!seen.takesPart(to)) {
            return seen.answers(to)
                    ? new Wait(nodeId + " to catch up")
                    : new Refuse(ExitCode.CONFLICT, nodeId + " can't lead: it does not answer");
        }
        return new MoveLeadership(nodeId);
    }

    private String nodes() {
        return seen.peers().size() == 1
                ? "the cluster has 1 node"
                : "the cluster has " + seen.peers().size() + " nodes";
    }
}
