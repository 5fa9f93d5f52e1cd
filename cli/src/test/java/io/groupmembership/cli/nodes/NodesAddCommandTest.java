package io.groupmembership.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.show.Json;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.testing.FreePorts;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How the command reaches the cluster. {@link ChangePlanTest} has the steps of the change. */
final class NodesAddCommandTest {
    private final String closed = "127.0.0.1:" + FreePorts.next();

    private GmRun add(String timeout, String... admin) {
        return GmRun.of(
                "",
                Stream.concat(
                                Stream.of("nodes", "add", "node-2", "--at", closed, "--timeout", timeout),
                                Stream.of(admin).map(address -> "--admin=" + address))
                        .toArray(String[]::new));
    }

    @Test
    void itWaitsForTheClusterUntilItsTimeLimit() {
        GmRun run = add("1s", closed);

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(run.err().lines())
                .containsExactly(
                        "waiting up to 1s for a node to answer at http://" + closed,
                        "error: no node answers at http://" + closed
                                + ": check that the node runs, and that this is its admin port");
    }

    @Test
    void aServerThatIsNotAnAdminPortIsRefusedAtOnce() {
        try (CannedServer other = CannedServer.problem(404, "no such path")) {
            GmRun run = add("60s", closed, other.address());

            assertThat(run.err()).contains("no such path").doesNotContain("waiting");
            assertThat(other.seen()).hasSize(1);
        }
    }

    @Test
    void oneNodeThatAnswersIsEnough() {
        RaftState.Peer self = new RaftState.Peer("node-1.a", "127.0.0.1:7710", "127.0.0.1:7720", "127.0.0.1:7750");
        byte[] state = Json.write(RaftState.withoutServer("some-cluster", null, 0, "node-1", self, "follower"));
        try (CannedServer other = CannedServer.problem(404, "no such path");
                CannedServer follower = CannedServer.json(200, new String(state, StandardCharsets.UTF_8))) {
            GmRun run = add("1s", closed, other.address(), follower.address());

            assertThat(run.err()).startsWith("error: not done after 1s, still waiting for a leader");
        }
    }
}
