package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A real HAProxy that polls {@code /leader} sends requests only to the leader among three servers: if only the leader
 * runs, and if all of them do.
 */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"cc", "python", "haproxy"})
class HaproxyIT {
    /** A lease that no test outlives, so a handover proves that the polls got no promise. */
    private static final Map<String, Integer> ENDLESS = Map.of("intervalMillis", 30_000, "misses", 10);

    /** HAProxy takes its servers in turn, so this many equal answers in a row mean that it has only one. */
    private static final int STREAK = 30;

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    private final List<WebServer> servers = new ArrayList<>();
    private final int port = FreePorts.next();

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    @AfterEach
    void endServers() {
        servers.forEach(server -> server.agent().kill());
    }

    @ParameterizedTest(name = "--while-leader: {0}")
    @ValueSource(booleans = {true, false})
    void requestsFollowADrainWithoutWaitingForTheLease(boolean whileLeader) throws Exception {
        Group group = new Group(cluster, "drained-" + whileLeader).withPolicy(ENDLESS);
        balance(group, whileLeader);

        cluster.apis().getFirst().post(group.member("a"), Map.of("drained", true));

        assertThat(answersUntilOnly("b")).doesNotContain("c");
    }

    @ParameterizedTest(name = "--while-leader: {0}")
    @ValueSource(booleans = {true, false})
    void requestsGoToTheNextLeaderAfterAKill(boolean whileLeader) throws Exception {
        Group group =
                new Group(cluster, "killed-" + whileLeader).withPolicy(Map.of("intervalMillis", 1_000, "misses", 8));
        balance(group, whileLeader);

        servers.getFirst().agent().signal(Signal.KILL);

        assertThat(answersUntilOnly("b")).doesNotContain("c");
    }

    /** Starts three servers and HAProxy, and waits until the first one gets all requests. */
    private void balance(Group group, boolean whileLeader) throws Exception {
        StringBuilder configuration = new StringBuilder("""
                listen web
                  mode http
                  bind 127.0.0.1:%d
                  balance roundrobin
                  retries 0
                  timeout connect 5s
                  timeout client 10s
                  timeout server 10s
                  timeout check 5s
                  option httpchk HEAD /leader
                  default-server check inter 100ms fall 1 rise 1
                """.formatted(port));
        String[] options = whileLeader ? new String[] {"--while-leader"} : new String[0];
        for (String id : List.of("a", "b", "c")) {
            WebServer server =
                    WebServer.join(directory, cluster, group, id, options).heal();
            if (!whileLeader) {
                // they lead in the order in which they become ready
                await().atMost(Nodes.TIMEOUT)
                        .until(() -> server.probes().get("/serving").status() == 200);
            }
            servers.add(server);
            configuration.append("  server %s 127.0.0.1:%d port %d\n"
                    .formatted(id, server.port(), server.probes().base().getPort()));
        }
        Path file = Files.writeString(directory.resolve(group.name() + ".cfg"), configuration);
        Terminal.open(List.of(), directory).type(new ManualCommand("haproxy -db -f '" + file + "' &", ""));
        answersUntilOnly("a");
    }

    /** Sends requests until only this server answers, and returns the names of all that have answered. */
    private List<String> answersUntilOnly(String id) {
        NodeApi haproxy = new NodeApi(URI.create("http://127.0.0.1:" + port));
        List<String> answers = new ArrayList<>();
        await("only " + id + " answers")
                .atMost(Nodes.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    for (int i = 0; i < STREAK; i++) {
                        NodeApi.Answer answer = haproxy.get("/");
                        if (answer.status() != 200) {
                            return false;
                        }
                        answers.add(answer.text());
                        if (!answer.text().equals(id)) {
                            return false;
                        }
                    }
                    return true;
                });
        return answers;
    }
}
