package io.groupmembership.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.show.Json;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import io.groupmembership.testing.FreePorts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ChangeObserverTest {
    private static RaftState.Peer peer(String peerId, String adminApi) {
        HostPort admin = HostPort.parse(adminApi);
        return new RaftState.Peer(peerId, adminApi, adminApi, admin.host() + ":" + (admin.port() + 10));
    }

    private static CannedServer node(String clusterId, RaftState.Peer self, String role, List<RaftState.Peer> peers) {
        String nodeId = PeerId.nodeId(self.peerId());
        RaftState state = new RaftState(
                clusterId,
                0,
                nodeId,
                self.peerId(),
                role,
                3,
                null,
                7,
                7,
                -1,
                3,
                7,
                peers,
                List.of(),
                List.of(),
                "demo",
                self,
                null,
                null,
                null,
                null,
                null,
                null);
        return CannedServer.json(200, new String(Json.write(state), StandardCharsets.UTF_8));
    }

    @Test
    void theLeaderOfAnotherClusterAtAPeersAddressIsNotTakenForOurs() {
        RaftState.Peer stranger = peer("node-2." + UUID.randomUUID(), "127.0.0.1:1");
        RaftState.Peer own = peer("node-1." + UUID.randomUUID(), "127.0.0.1:1");
        try (CannedServer foreign = node("theirs", stranger, "leader", List.of(stranger));
                CannedServer follower = node(
                        "ours", own, "follower", List.of(peer("node-2." + UUID.randomUUID(), foreign.address())))) {
            GmRun run = GmRun.of(
                    "",
                    "nodes",
                    "add",
                    "node-3",
                    "--at=127.0.0.1:" + FreePorts.next(),
                    "--timeout=1s",
                    "--admin=" + follower.address());

            assertThat(foreign.seen()).isNotEmpty();
            assertThat(run.err()).startsWith("error: not done after 1s, still waiting for a leader");
        }
    }
}
