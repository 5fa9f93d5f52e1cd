package io.groupmembership.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.show.Json;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import io.groupmembership.testing.FreePorts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The refusals of {@code gm recover --admin}; {@code ThreeMachinesIT} recovers a real cluster. */
final class AdminRecoveryTest {
    private static final RaftState.Peer SURVIVOR = peer("node-1", FreePorts.next());
    private static final RaftState.Peer GONE = peer("node-3", FreePorts.next());

    /** The peer whose admin API is at this port. */
    private static RaftState.Peer peer(String nodeId, int adminPort) {
        String address = "127.0.0.1:" + FreePorts.next();
        return new RaftState.Peer(nodeId + "." + UUID.randomUUID(), address, address, "127.0.0.1:" + (adminPort + 10));
    }

    private static RaftState state(RaftState.Peer self, @Nullable String leader, List<RaftState.Peer> peers) {
        return new RaftState(
                "c",
                0,
                PeerId.nodeId(self.peerId()),
                self.peerId(),
                "follower",
                3,
                leader,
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
    }

    private static CannedServer node(Supplier<RaftState> state) {
        return new CannedServer(exchange -> CannedServer.send(
                exchange, 200, "application/json", new String(Json.write(state.get()), StandardCharsets.UTF_8)));
    }

    private static int port(CannedServer server) {
        return URI.create(server.url()).getPort();
    }

    /** Runs the command with and without JSON; both must fail alike, and tell the survivor nothing. */
    private static void assertRefused(RaftState survivor, String words, int exitCode, String... arguments) {
        try (CannedServer node = node(() -> survivor)) {
            for (String format : List.of("table", "json")) {
                List<String> all =
                        new ArrayList<>(List.of("recover", "--admin", "127.0.0.1:" + port(node), "-o", format));
                all.addAll(List.of(arguments));
                GmRun run = GmRun.withInput("", "n\n", all.toArray(String[]::new));

                assertThat(run.exitCode()).as("%s", run).isEqualTo(exitCode);
                assertThat(run.err()).contains(words);
                assertThat(run.out().isEmpty()).isEqualTo(format.equals("json"));
            }
            assertThat(node.seen()).allMatch(request -> request.method().equals("GET"));
        }
    }

    @Test
    void everyOtherNodeMustBeNamedAndTheUserMustAgree() {
        RaftState survivor = state(SURVIVOR, null, List.of(SURVIVOR, peer("node-2", FreePorts.next()), GONE));

        assertRefused(survivor, "use --destroyed node-2,node-3", ExitCode.USAGE, "node-1", "--yes");
        assertRefused(survivor, "use --destroyed node-2,node-3", ExitCode.USAGE, "--destroyed", "node-2");
        assertRefused(survivor, "--destroyed 'node-1'", ExitCode.USAGE, "--destroyed", "node-1,node-2,node-3");
        assertRefused(survivor, "is node-1, not node-2", ExitCode.CONFLICT, "node-2", "--destroyed", "node-1,node-3");
        assertRefused(survivor, "not confirmed", ExitCode.ERROR, "--destroyed", "node-2,node-3");
    }

    @Test
    void aClusterWithALeaderIsNotRecovered() {
        assertRefused(
                state(SURVIVOR, "node-3", List.of(SURVIVOR, GONE)),
                "node-3 leads",
                ExitCode.CONFLICT,
                "node-1",
                "--destroyed",
                "node-3",
                "--yes");
    }

    @Test
    void aDestroyedNodeThatAnswersWithDataStopsTheRecovery() {
        RaftState.Peer volume = peer("node-2", 1);
        try (CannedServer other = node(() -> state(volume, null, List.of()))) {
            assertRefused(
                    state(SURVIVOR, null, List.of(SURVIVOR, peer("node-2", port(other)), GONE)),
                    "answers with data",
                    ExitCode.CONFLICT,
                    "node-1",
                    "--destroyed",
                    "node-2,node-3",
                    "--yes");
        }
    }

    @Test
    void aDestroyedNodeThatRefusesTheCallerStopsTheRecovery() {
        try (CannedServer other = CannedServer.problem(403, "not allowed")) {
            assertRefused(
                    state(SURVIVOR, null, List.of(SURVIVOR, peer("node-2", port(other)), GONE)),
                    "may still run",
                    ExitCode.CONFLICT,
                    "node-1",
                    "--destroyed",
                    "node-2,node-3",
                    "--yes");
        }
    }

    @Test
    void anEmptyNodeOrAnotherClusterAtTheAddressIsNoObstacleButAStartingNodeIs() {
        RaftState survivor = state(SURVIVOR, null, List.of(SURVIVOR, GONE));
        RaftState.Peer successor = peer("node-3", 1);

        assertThat(List.of(
                        RaftState.withoutServer("", null, 0, "node-3", successor, Observation.UNFORMED),
                        RaftState.withoutServer("other", "other", 0, "node-3", successor, "follower"),
                        RaftState.withoutServer("c", "demo", 0, "node-3", successor, "follower"),
                        RaftState.withoutServer("c", "demo", 0, "node-3", GONE, "starting")))
                .map(state -> LostNode.of(survivor, GONE, Optional.of(state), false)
                        .objection()
                        .isPresent())
                .containsExactly(false, false, false, true);
    }
}
