package io.groupmembership.node.raft;

import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.ratis.PatchedServerRpc;
import io.groupmembership.node.raft.replica.RaftStatus;
import io.groupmembership.protocol.api.RaftState;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** Converts the state of this node's division, Ratis's name for one server's part of a Raft group, to API types. */
public final class DivisionStatus {
    private static final Duration SILENCE_THRESHOLD = Duration.ofSeconds(1);

    /**
     * How long after its election a leader can't tell which followers are silent: it measures their silence from the
     * start of its term.
     */
    private static final Duration NEW_LEADER_PERIOD = SILENCE_THRESHOLD.multipliedBy(2);

    private final NodeIdentity identity;
    private final PeerAdmission admission;

    DivisionStatus(NodeIdentity identity, PeerAdmission admission) {
        this.admission = admission;
        this.identity = identity;
    }

    /** Returns the status of a node whose Raft server has not started yet. */
    RaftStatus starting() {
        RaftState state = RaftState.withoutServer(
                identity.cluster().clusterId(),
                identity.cluster().name(),
                identity.recoveryEpoch(),
                identity.nodeId(),
                RaftPeers.peer(RaftPeers.peer(identity.self())),
                "starting");
        return new RaftStatus(state, Optional.empty(), false);
    }

    /** @param caughtUp whether this node has applied everything that the others knew when it started */
    RaftStatus of(
            RaftServer.Division division,
            boolean caughtUp,
            RaftState.@Nullable Contents contents,
            RaftState.@Nullable Stall stall,
            List<String> settlingNodes,
            List<RaftState.Limit> limits,
            Optional<Integer> awaitedPeers,
            List<String> warnings) {
        DivisionInfo info = division.getInfo();
        Optional<TermIndex> last = lastEntry(division);
        Optional<String> leader = Optional.ofNullable(info.getLeaderId()).map(RaftPeers::nodeId);
        RaftState state = new RaftState(
                identity.cluster().clusterId(),
                identity.recoveryEpoch(),
                identity.nodeId(),
                identity.self().peerId(),
                roleName(division),
                info.getCurrentTerm(),
                leader.orElse(null),
                division.getRaftLog().getLastCommittedIndex(),
                info.getLastAppliedIndex(),
                Optional.ofNullable(division.getStateMachine().getLatestSnapshot())
                        .map(snapshot -> snapshot.getTermIndex().getIndex())
                        .orElse(-1L),
                last.map(TermIndex::getTerm).orElse(-1L),
                last.map(TermIndex::getIndex).orElse(-1L),
                peers(division.getRaftConf().getCurrentPeers()),
                peers(division.getRaftConf().getPreviousPeers()),
                silentPeers(division),
                identity.cluster().name(),
                RaftPeers.peer(RaftPeers.peer(identity.self())),
                contents,
                stall,
                settlingNodes.isEmpty() ? null : settlingNodes,
                limits,
                awaitedPeers.orElse(null),
                warnings.isEmpty() ? null : warnings);
        return new RaftStatus(state, leader, roleOf(division, caughtUp).ready());
    }

    private String roleName(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        if (!info.isAlive()) {
            return "closed";
        }
        // a leader that removes itself leads until that is committed
        return !info.isLeader() && admission.isRemoved(division)
                ? "removed"
                : info.getCurrentRole().name().toLowerCase(Locale.ROOT);
    }

    /** Returns only the role, which is much cheaper than the whole status. */
    static RaftRole roleOf(RaftServer.Division division, boolean caughtUp) {
        DivisionInfo info = division.getInfo();
        boolean alive = info.isAlive();
        boolean leads = alive && info.isLeader();
        boolean ready = caughtUp && alive && info.getLeaderId() != null && (!leads || info.isLeaderReady());
        return new RaftRole(leads, info.getCurrentTerm(), ready);
    }

    private static Optional<TermIndex> lastEntry(RaftServer.Division division) {
        try {
            return Optional.ofNullable(division.getRaftLog().getLastEntryTermIndex());
        } catch (IllegalStateException e) {
            return Optional.empty(); // closed
        }
    }

    private static List<String> silentPeers(RaftServer.Division division) {
        if (division.getInfo().getLeaderId() == null
                && division.getRaftServer().getServerRpc() instanceof PatchedServerRpc others) {
            return others.silentVoters().stream()
                    .map(RaftPeerId::toString)
                    .sorted()
                    .toList();
        }
        RaftProtos.RoleInfoProto role = roleInfo(division);
        boolean isNew = role.getRoleElapsedTimeMs() < NEW_LEADER_PERIOD.toMillis();
        return followers(role)
                .filter(follower -> isNew || follower.getLastRpcElapsedTimeMs() >= SILENCE_THRESHOLD.toMillis())
                .map(follower -> follower.getId().getId().toStringUtf8())
                .sorted()
                .toList();
    }

    private static List<RaftState.Peer> peers(@Nullable Collection<RaftPeer> peers) {
        return peers == null
                ? List.of()
                : peers.stream()
                        .sorted(Comparator.comparing(peer -> peer.getId().toString()))
                        .map(RaftPeers::peer)
                        .toList();
    }

    /** Returns the position of this node's log, for a node that serves a read. */
    static LogPosition position(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        RaftConfiguration configuration = division.getRaftConf();
        List<String> voters = configuration.getPreviousPeers().isEmpty()
                ? configuration.getCurrentPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .sorted()
                        .toList()
                : List.of();
        long term = info.getCurrentTerm();
        // a leader is ready once an entry of its own term is committed: before that, it may not know the last commits
        // of the previous term
        boolean leads = info.isLeader() && info.isLeaderReady();
        long commitIndex = division.getRaftLog().getLastCommittedIndex();
        // if the term has changed, the node may have led only in the previous one
        boolean sameTerm = info.getCurrentTerm() == term;
        return new LogPosition(
                voters,
                term,
                leads && sameTerm ? commitIndex : LogPosition.NOT_LEADING,
                MembershipStateMachine.formatSupportOf(division),
                MembershipStateMachine.capacityOf(division),
                info.getLeaderId() == null,
                MembershipStateMachine.conditionOf(division));
    }

    /**
     * What a leader knows about a follower.
     *
     * @param silence the time since the leader last heard from it
     * @param missingEntries how many committed entries the follower may be missing
     */
    public record Follower(Duration silence, long missingEntries) {}

    /** Returns the followers by nodeId; empty if the division does not lead, or its followers are changing. */
    static Map<String, Follower> knownFollowers(RaftServer.Division division) {
        List<RaftProtos.ServerRpcProto> followers =
                followers(roleInfo(division)).toList();
        // both lists have the same order
        long[] matches = division.getInfo().getFollowerMatchIndices();
        if (matches == null || matches.length != followers.size()) {
            return Map.of();
        }
        long committed = division.getRaftLog().getLastCommittedIndex();
        Map<String, Follower> known = new HashMap<>();
        for (int i = 0; i < matches.length; i++) {
            RaftProtos.ServerRpcProto follower = followers.get(i);
            known.merge(
                    RaftPeers.nodeId(RaftPeerId.valueOf(follower.getId().getId())),
                    new Follower(
                            Duration.ofMillis(follower.getLastRpcElapsedTimeMs()), Math.max(0, committed - matches[i])),
                    (one, other) -> one.silence().compareTo(other.silence()) < 0 ? one : other);
        }
        return known;
    }

    /**
     * Returns Ratis's description of the role, or an empty one while a leader steps down: Ratis raises its term first,
     * and throws until the role follows.
     */
    static RaftProtos.RoleInfoProto roleInfo(RaftServer.Division division) {
        try {
            return division.getInfo().getRoleInfoProto();
        } catch (IllegalStateException _) {
            return RaftProtos.RoleInfoProto.getDefaultInstance();
        }
    }

    static Stream<RaftProtos.ServerRpcProto> followers(RaftProtos.RoleInfoProto role) {
        return role.hasLeaderInfo() ? role.getLeaderInfo().getFollowerInfoList().stream() : Stream.empty();
    }
}
