package io.groupmembership.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.NodePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class AddressMigrationTest {
    @TempDir
    Path directory;

    /** @param members 150 are enough for a snapshot */
    @ParameterizedTest
    @ValueSource(ints = {3, 150})
    void aSingleNodeMovesWithItsDataAndLaterNodesReachItAtItsNewAddress(int members) throws Exception {
        try (FormedTestCluster nodes = new FormedTestCluster(directory)) {
            nodes.form("node-1", true);
            RaftNode before = nodes.start("node-1", 0);
            FormedTestCluster.join(before, "old-", members);
            nodes.stop(before);

            RaftNode moved = nodes.start("node-1", 1);
            assertThat(nodes.leader().status().state().peers()).containsExactly(moved.self());
            nodes.form("node-2", false);
            RaftNode second = nodes.start("node-2", 2);
            nodes.admit(second);

            // a follower forwards to the leader; after the restart, both need each other's vote
            FormedTestCluster.join(second, "forwarded-", 1);
            nodes.stop(moved);
            RaftNode restarted = nodes.start("node-1", 1);
            FormedTestCluster.join(second, "late-", 1);
            FormedTestCluster.join(restarted, "last-", 1);
            assertThat(restarted.<Integer>read(MembershipState::memberCount)).isEqualTo(members + 3);
            assertThat(second.status().state().peers()).containsExactly(restarted.self(), second.self());
        }
    }

    @Test
    void oneOfSeveralNodesLeavesTheConfigurationAsItIs() throws Exception {
        try (FormedTestCluster nodes = new FormedTestCluster(directory)) {
            nodes.form("node-1", true);
            nodes.form("node-2", false);
            RaftNode first = nodes.start("node-1", 0);
            RaftNode second = nodes.start("node-2", 1);
            nodes.admit(second);
            nodes.stop(second);
            nodes.stop(first);

            assertThat(nodes.start("node-1", 2).status().state().peers()).containsExactly(first.self(), second.self());
        }
    }

    @Test
    void aMixWithLoopbackAndAChangedAddressGetAWarningEach() {
        NodePorts ports = NodePorts.ofBase(7700);
        String peerId = "node-1." + UUID.randomUUID();
        RaftState.Peer self = ports.peer(peerId, "10.0.0.1");
        RaftState.Peer other = ports.peer("node-2." + UUID.randomUUID(), "10.0.0.2");

        assertThat(AddressMigration.warnings(self, List.of(self, other))).isEmpty();
        assertThat(AddressMigration.warnings(self, List.of(ports.peer(peerId, "127.0.0.1"), other)))
                .satisfiesExactly(
                        moved -> assertThat(moved).contains("runs at 10.0.0.1:7710", "at 127.0.0.1:7710", "GM_HOST"),
                        mix -> assertThat(mix).contains("node-1 has the loopback address", "GM_HOST"));
    }
}
