package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A member whose application does not work neither leads nor gets requests, although its agent answers. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"cc", "python"})
class CheckIT {
    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    @Test
    void aServerLeadsAndIsListedOnlyWhileItAnswers() throws Exception {
        Group group = new Group(cluster, "hanging");
        WebServer a = WebServer.join(directory, cluster, group, "a");
        a.agent().awaitOutput("\" 404 ");
        assertThat(group.view().hasNonNull("leader")).isFalse();
        awaitServing(group, List.of(), a);

        a.heal();
        awaitLeader(group, "a");
        WebServer b = WebServer.join(directory, cluster, group, "b").heal();
        awaitServing(group, List.of(a, b));

        a.signal(Signal.STOP);
        awaitLeader(group, "b");
        awaitServing(group, List.of(b), a);
        assertThat(a.probes().get("/leader").status()).isEqualTo(503);

        a.signal(Signal.CONT);
        awaitServing(group, List.of(a, b));
        JsonNode view = group.view();
        assertThat(view.path("leader").asText()).isEqualTo("b");
        assertThat(Group.incarnations(view)).containsEntry("a", a.agent().incarnation());
        a.agent().awaitOutput("not-ready hanging/a: ");
        assertThat(a.agent().linesWith("removed ")).isEmpty();
    }

    @Test
    void aDrainedServerThatWorksIsNotServing() throws Exception {
        Group group = new Group(cluster, "drained");
        WebServer a = WebServer.join(directory, cluster, group, "a").heal();
        awaitServing(group, List.of(a));

        cluster.apis().getFirst().post(group.member("a"), Map.of("drained", true));

        await().atMost(Nodes.TIMEOUT).until(() -> a.probes().get("/serving").status() == 503);
    }

    @Test
    void theLeadFollowsAPortAndAShellCommand() throws Exception {
        Group group = new Group(cluster, "kinds");
        int port = FreePorts.next();
        Path healthy = directory.resolve("healthy");
        join(group, "port", "--check", "tcp://127.0.0.1:" + port).incarnation();
        join(group, "shell", "--check", "test -e '" + healthy + "'").incarnation();
        assertThat(group.view().hasNonNull("leader")).isFalse();

        try (Listener _ = new Listener(port)) {
            awaitLeader(group, "port");
            Files.createFile(healthy);
        }
        awaitLeader(group, "shell");
        Files.delete(healthy);
        group.awaitView("nobody leads", view -> !view.hasNonNull("leader"));
    }

    @Test
    void aCommandThatNeverWorksIsStoppedAndTriedAgainWithANewToken() throws Exception {
        Group group = new Group(cluster, "broken");
        WebServer a = WebServer.join(directory, cluster, group, "a", "--while-leader", "--check-start", "1s");

        await("a second run")
                .atMost(Nodes.TIMEOUT)
                .until(() -> a.agent().linesWith("started broken/a ").stream()
                                .map(line -> line.substring(0, line.indexOf(" pid ")))
                                .distinct()
                                .count()
                        > 1);

        a.agent().awaitOutput("stopped broken/a token ");
        awaitServing(group, List.of(), a);
        assertThat(a.probes().get("/leader").status()).isEqualTo(503);
    }

    @Test
    void anAgentWithoutALeaseRejoinsOnlyOnceItsServerAnswers() throws Exception {
        Group group = new Group(cluster, "unleased").withPolicy(Group.QUICK);
        int port = FreePorts.next();
        String address = "127.0.0.1:" + port;
        join(group, "tcp", "--heartbeat", "tcp", "--address", address);
        join(group, "http", "--heartbeat", "http", "--address", address, "--heartbeat-address", address + "/");
        group.awaitRemoval("tcp");
        group.awaitRemoval("http");
        JsonNode empty = group.view();
        assertThat(empty.path("members")).isEmpty();

        await("both stay out for four leases")
                .during(Duration.ofSeconds(12))
                .atMost(Nodes.TIMEOUT)
                .failFast(() -> !group.view().equals(empty))
                .until(() -> true);

        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
        server.start();
        try {
            group.awaitView("both are back", view -> view.path("members").size() == 2);
        } finally {
            server.stop(0);
        }
    }

    private static AgentProcess join(Group group, String id, String... options) throws Exception {
        String[] arguments = Stream.concat(Stream.of(options), Stream.of("--", "sleep", "600"))
                .toArray(String[]::new);
        return AgentProcess.join(directory, cluster.urls(), group.name(), id, arguments);
    }

    private static void awaitLeader(Group group, String id) {
        group.awaitView(id + " leads", view -> view.path("leader").asText().equals(id));
    }

    /** Waits until Prometheus's list of targets and the probes agree on who gets requests. */
    private static void awaitServing(Group group, List<WebServer> serving, WebServer... others) {
        await().atMost(Nodes.TIMEOUT).untilAsserted(() -> {
            JsonNode targets =
                    cluster.apis().getFirst().get(group.path() + "/prometheus").json();
            assertThat(targets.isArray()).isTrue();
            assertThat(targets.valueStream()
                            .map(target -> target.at("/targets/0").asText()))
                    .containsExactlyInAnyOrderElementsOf(serving.stream()
                            .map(server -> "127.0.0.1:" + server.port())
                            .toList());
            for (WebServer server : serving) {
                assertThat(server.probes().get("/serving").status()).isEqualTo(200);
            }
            for (WebServer server : others) {
                assertThat(server.probes().get("/serving").status()).isEqualTo(503);
            }
        });
    }
}
