package io.groupmembership.node.raft.configuration;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.FormatLevelCap;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.replica.FormatGate;
import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.node.raft.replica.UnavailableException;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks on the leader that new peers can take part. Once admitted, a peer that can't apply the log or hold the state
 * would count towards the majority, and exit.
 */
record NewPeerCheck(RaftNode raft) {
    /** How long a new peer has to start: it may have been formed just now. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(15);

    /** What a new peer reports about itself. */
    private record NewPeer(String nodeId, FormatSupport formats) {}

    /**
     * Blocks until the peers may be added. The format level then stays at one that they support until
     * {@link FormatLevelCap#release}.
     *
     * @throws RefusedException if a peer can't take part
     * @throws UnavailableException if a peer does not answer
     */
    void await(List<RaftState.Peer> peers) {
        if (peers.isEmpty()) {
            return;
        }
        List<NewPeer> answers = peers.stream().map(this::awaitFormats).toList();
        for (RaftState.Peer peer : peers) {
            raft.newPeerQuery().capacityRefusal(peer, START_TIMEOUT).join().ifPresent(refusal -> {
                throw new RefusedException(refusal);
            });
        }
        // check before the hold as well, so that a refusal need not wait for it
        answers.forEach(this::check);
        int lowest = answers.stream()
                .mapToInt(peer -> peer.formats().highestAllowed())
                .min()
                .orElseThrow();
        raft.formatHold().holdAt(lowest).join();
        answers.forEach(this::check);
    }

    private void check(NewPeer peer) {
        if (peer.formats().isOld()) {
            throw new RefusedException(peer.nodeId() + " runs 0.5.0 or earlier: upgrade it first");
        }
        FormatLevel level = raft.read(MembershipState::level);
        if (!peer.formats().knows(level)) {
            throw new RefusedException(peer.nodeId() + " runs an older release that knows only format level "
                    + peer.formats().known() + ", but the cluster is at level " + level.number() + ": upgrade "
                    + peer.nodeId() + " first");
        }
    }

    private NewPeer awaitFormats(RaftState.Peer peer) {
        String leaderId = PeerId.nodeId(raft.self().peerId());
        String nodeId = PeerId.nodeId(peer.peerId());
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        NewPeerPortCheck.await(leaderId, peer, START_TIMEOUT);
        while (true) {
            Optional<FormatSupport> formats = raft.newPeerQuery()
                    .formatSupport(peer, FormatGate.QUERY_TIMEOUT)
                    .join();
            if (formats.isPresent()) {
                return new NewPeer(nodeId, formats.get());
            }
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw new UnavailableException(
                        nodeId + " accepts connections at " + peer.address() + ", but does not answer " + leaderId
                                + ": check its TLS settings, that it was formed for this cluster, and that no other peer has"
                                + " its address",
                        false);
            }
            NewPeerPortCheck.sleepBeforeRetry();
        }
    }
}
