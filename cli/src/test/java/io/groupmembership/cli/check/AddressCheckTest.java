package io.groupmembership.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.show.Json;
import io.groupmembership.protocol.api.Groups;
import io.groupmembership.protocol.api.Namespaces;
import io.groupmembership.protocol.api.Nodes;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.api.Streams;
import io.groupmembership.protocol.cluster.NodePorts;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AddressCheckTest {
    private static final List<RaftState.Peer> PEERS = List.of(peer(1, "10.0.0.1"), peer(2, "10.0.0.2"));
    private static final List<Nodes.Node> REPORTED = List.of(reported(1, "10.0.0.1"), reported(2, "10.0.0.2"));

    private static RaftState.Peer peer(int number, String host) {
        return NodePorts.ofBase(7700).peer("node-" + number + ".00000000-0000-0000-0000-00000000000" + number, host);
    }

    private static Nodes.Node reported(int number, String host) {
        return new Nodes.Node(
                "node-" + number,
                "http://" + host + ":7700",
                host + ":7730",
                "0",
                "follower",
                true,
                0,
                null,
                null,
                null);
    }

    private static RaftState state(RaftState.Peer self, List<RaftState.Peer> peers) {
        String nodeId = self.peerId().substring(0, "node-1".length());
        return new RaftState(
                "c",
                0,
                nodeId,
                self.peerId(),
                "leader",
                1,
                nodeId,
                5,
                5,
                -1,
                1,
                5,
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
    }

    @Test
    void aNodeThatKeptItsLoopbackAddressInTheConfigurationFailsTheCheck() {
        RaftState state = state(peer(1, "10.0.0.1"), List.of(peer(1, "127.0.0.1"), peer(2, "10.0.0.2")));
        try (CannedServer server = new CannedServer(exchange -> {
            Object answer = switch (exchange.getRequestURI().getPath()) {
                case "/v1/raft" -> state;
                case "/v1/nodes" -> new Nodes("node-1", 1, REPORTED.subList(0, 1), 9);
                case "/v1/namespaces" -> new Namespaces(List.of(), null);
                case "/v1/streams" -> new Streams("node-1", 0, List.of());
                default -> new Groups(List.of());
            };
            CannedServer.send(
                    exchange, 200, "application/json", new String(Json.write(answer), StandardCharsets.UTF_8));
        })) {
            GmRun run = GmRun.of(server.url(), "check");

            assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
            assertThat(run.out())
                    .contains(
                            "warning  node-1 has the loopback address 127.0.0.1:7710",
                            "failed   node-1 runs at 10.0.0.1:7710, but the other nodes call it at 127.0.0.1:7710",
                            "warning  node-2 is in the configuration at 10.0.0.2:7710, but has never reported");
        }
    }

    @Test
    void nodesAtTheirAddressesGiveNoFinding() {
        assertThat(AddressCheck.compare(List.of(state(PEERS.getFirst(), PEERS)), REPORTED))
                .isEmpty();
    }

    @Test
    void aNodeThatWasNotAskedIsComparedByWhatItHasReported() {
        assertThat(AddressCheck.compare(
                        List.of(state(PEERS.getFirst(), PEERS)), List.of(REPORTED.getFirst(), reported(2, "10.0.0.9"))))
                .extracting(Finding::what)
                .containsExactly("node-2 runs at 10.0.0.9, but the other nodes call it at 10.0.0.2:7710");
    }

    @Test
    void aNodeOutsideTheConfigurationGetsAWarning() {
        assertThat(AddressCheck.compare(List.of(state(peer(3, "10.0.0.3"), PEERS)), REPORTED))
                .extracting(Finding::what)
                .containsExactly("node-3 runs with a volume that is not in the configuration");
    }
}
