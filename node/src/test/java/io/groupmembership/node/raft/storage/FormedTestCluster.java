package io.groupmembership.node.raft.storage;

import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.TestCluster;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** Real Raft servers without a cluster file, as the Debian package runs them, in one process. */
final class FormedTestCluster implements AutoCloseable {
    static final GroupKey GROUP = new GroupKey("default", "payments");

    /** From the first of a node's ports to its last. */
    private static final int PORTS = 51;

    private final String clusterId = UUID.randomUUID().toString();
    private final Map<Integer, Integer> basePorts = new HashMap<>();
    private final List<RaftNode> running = new ArrayList<>();
    private final Path directory;

    FormedTestCluster(Path directory) {
        this.directory = directory;
    }

    Path volume(String nodeId) {
        return directory.resolve(nodeId);
    }

    void form(String nodeId, boolean founder) throws IOException {
        VolumeMetadata.open(volume(nodeId), nodeId)
                .form(new ClusterFormation(clusterId, "demo", 0, founder, 1), volume(nodeId));
    }

    /** Returns the first port of a numbered range; each number has its own ports. */
    int basePort(int portRange) {
        return basePorts.computeIfAbsent(portRange, _ -> FreePorts.row(PORTS));
    }

    NodeIdentity identity(String nodeId, int portRange) {
        return NodeIdentity.ofVolume(
                volume(nodeId),
                VolumeMetadata.open(volume(nodeId), nodeId),
                "127.0.0.1",
                "127.0.0.1",
                basePort(portRange));
    }

    RaftNode start(String nodeId, int portRange) {
        NodeIdentity identity = identity(nodeId, portRange);
        RaftNode node = new RaftNode(identity, TestCluster.settings(identity), Optional.empty(), (code, line) -> {
            throw new IllegalStateException("ended with " + code + ": " + line);
        });
        node.start();
        running.add(node);
        return node;
    }

    void stop(RaftNode node) {
        running.remove(node);
        node.stop(Duration.ofMillis(200));
    }

    RaftNode leader() {
        return TestCluster.leaderOf(running);
    }

    void admit(RaftNode joiner) {
        TestCluster.admit(running, joiner);
    }

    /** Joins members, each in a log entry of its own, and waits until this node has applied them. */
    static void join(RaftNode node, String prefix, int members) {
        for (int i = 0; i < members; i++) {
            MemberSpec spec = MemberSpec.of(
                    prefix + i, "127.0.0.1:7000", HeartbeatMode.TCP, "127.0.0.1:7000", Optional.empty(), Map.of());
            Command join = new Command.Join(GROUP, List.of(new Command.Joiner(spec, OptionalLong.empty())));
            await().atMost(TestCluster.TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptions()
                    .until(() -> {
                        node.submit(new CommandRequest(Optional.empty(), join)).get();
                        node.barrier().get();
                        return true;
                    });
        }
    }

    @Override
    public void close() {
        List.copyOf(running).forEach(this::stop);
    }
}
