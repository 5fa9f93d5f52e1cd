package io.groupmembership.node.raft;

import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.membership.peers.ReadQuorum;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.budget.NodeCapacity;
import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.node.raft.replica.UnavailableException;
import io.groupmembership.node.tls.NodeCertificates;
import io.groupmembership.protocol.api.RaftState;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.retry.RetryPolicies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that this peer may be reset: its cluster no longer counts on it, and the volume has room for a new peer. It
 * does not take the caller's word for the configuration. The other peers answer only for their own Raft group, so their
 * answers also prove that the cluster and the recovery epoch are this peer's.
 */
record ResetCheck(NodeIdentity identity, Optional<NodeCertificates> tls) {
    private static final Logger LOG = LoggerFactory.getLogger(ResetCheck.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /**
     * @throws RefusedException if this peer is one of the given ones, or there is no room
     * @throws UnavailableException if the cluster does not confirm that these are its peers
     */
    void run(List<RaftState.Peer> configuration, long stateBytes) {
        String self = identity.self().peerId();
        if (configuration.stream().anyMatch(peer -> peer.peerId().equals(self))) {
            throw new RefusedException(self + " is in the configuration: remove it first");
        }
        long missingBytes = NodeCapacity.missingBytesToJoin(identity.dataDirectory(), stateBytes);
        if (missingBytes > 0) {
            throw new RefusedException("the volume needs " + Math.ceilDiv(missingBytes, 1 << 20)
                    + " MiB more to keep the old data while a new peer catches up");
        }
        RaftGroup group = RaftGroup.valueOf(
                RaftGroupId.valueOf(identity.groupId()),
                configuration.stream().map(RaftPeers::peer).toList());
        confirmNoChangeInProgress(group, confirmLeader(group));
    }

    /** Returns the leader, once a majority has confirmed it and the configuration as for a linearizable read. */
    private RaftPeer confirmLeader(RaftGroup group) {
        ReadQuorum quorum = new ReadQuorum(group.getPeers().stream()
                .map(peer -> peer.getId().toString())
                .sorted()
                .toList());
        Map<RaftPeer, LogPosition> leaders = new HashMap<>();
        CompletableFuture<Optional<RaftPeer>> confirmed = new CompletableFuture<>();
        try (LogPositionClient positions = new LogPositionClient(group.getGroupId(), tls, TIMEOUT)) {
            for (RaftPeer peer : group.getPeers()) {
                var _ = positions.request(peer, TIMEOUT).thenAccept(position -> {
                    synchronized (quorum) {
                        if (position.commitIndex() != LogPosition.NOT_LEADING) {
                            leaders.put(peer, position);
                        }
                        if (quorum.addAnswer(peer.getId().toString(), position).isPresent()) {
                            confirmed.complete(leaders.entrySet().stream()
                                    .max(Map.Entry.comparingByValue(Comparator.comparingLong(LogPosition::term)))
                                    .map(Map.Entry::getKey));
                        }
                    }
                });
            }
            return confirmed
                    .completeOnTimeout(Optional.empty(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join()
                    .orElseThrow(() -> new UnavailableException(
                            "no majority of these peers confirms that they are the configuration", false));
        }
    }

    /**
     * Asks the leader to replace the configuration by itself, which writes nothing. Ratis refuses that if the
     * configuration differs, is joint or is not committed, or if a peer is catching up in order to be added.
     */
    private void confirmNoChangeInProgress(RaftGroup group, RaftPeer leader) {
        List<RaftPeer> peers = List.copyOf(group.getPeers());
        try (RaftClient client = RaftClient.newBuilder()
                .setProperties(RaftSettings.client(TIMEOUT))
                .setParameters(RaftTls.parameters(tls))
                .setRaftGroup(group)
                .setLeaderId(leader.getId())
                .setRetryPolicy(RetryPolicies.noRetry())
                .build()) {
            RaftClientReply reply = client.admin()
                    .setConfiguration(SetConfigurationRequest.Arguments.newBuilder()
                            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                            .setServersInCurrentConf(peers)
                            .setServersInNewConf(peers)
                            .build());
            if (!reply.isSuccess()) {
                throw new IOException(reply.getException());
            }
        } catch (IOException e) {
            LOG.info("the leader did not confirm the configuration: {}", e.toString());
            throw new UnavailableException(
                    "the configuration is changing, or the leader does not answer at " + leader.getAdminAddress(),
                    false);
        }
    }
}
