package io.groupmembership.cli.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.GmRun;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodesCommandTest {
    private static String node(int number, String more) {
        return """
                {"nodeId":"node-%d","address":"http://n","udp":"n:1","hashKey":"0","role":"follower","live":true,"members":2%s}\
                """.formatted(number, more);
    }

    /** The lines of gm nodes, with one space between columns. */
    private static List<String> shown(String more, String... nodes) {
        String answer = "{\"term\":7,\"nodes\":[" + String.join(",", nodes) + "]" + more + "}";
        try (CannedServer server = CannedServer.json(200, answer)) {
            return GmRun.of(server.url(), "nodes")
                    .out()
                    .lines()
                    .map(line -> line.replaceAll(" +", " "))
                    .toList();
        }
    }

    @Test
    void eachNodeShowsItsReleaseAndItsCurrentSupportedAndHeldFormatLevels() {
        assertThat(shown(
                        ",\"formatLevel\":2",
                        node(1, ",\"knownFormatLevel\":3,\"maxFormatLevel\":2,\"release\":\"0.7.0\""),
                        node(2, ",\"knownFormatLevel\":2"),
                        node(3, "")))
                .containsExactly(
                        "NODE ADDRESS ROLE TERM LIVE MEMBERS RELEASE FORMAT LEVEL",
                        "node-1 http://n follower 7 yes 2 0.7.0 2 (knows 3, holds at 2)",
                        "node-2 http://n follower 7 yes 2 - 2 (knows 2)",
                        "node-3 http://n follower 7 yes 2 - 2 (no answer)");
    }
}
