package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import io.groupmembership.testing.ProcessOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's policy for an agent, and its loop for EventSource. */
@ExtendWith(StartedResources.class)
@Needs({"cc", "eventsource"})
@Tag("long")
class ClientRecipesIT {
    @TempDir
    private Path directory = Path.of("");

    /** Returns the block of a page that has these words. */
    private static String block(String page, String words) throws IOException {
        return Stream.of(Files.readString(BuildHome.PATH.resolve("docs").resolve(page))
                        .split("(?m)^```.*\n"))
                .filter(block -> block.contains(words))
                .findFirst()
                .orElseThrow();
    }

    private static String sha256(String token) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void theRuleForAnAgentLetsItLeadOwnShardsHandOverAndLeave() throws Exception {
        String placeholder = "<64 hexadecimal digits>";
        Path policy = Files.writeString(
                directory.resolve("policy.yaml"),
                block("security.md", placeholder)
                                .replace(placeholder, sha256("worker"))
                                .replace("tokens:\n", "tokens:\n  - {name: admin, sha256: '" + sha256("admin") + "'}\n")
                        + "  - {users: [admin], verbs: ['*'], resources: ['*'], namespaces: ['*']}\n");
        ProcessCluster cluster = ProcessCluster.create(
                        directory.resolve("cluster"), "-Dgm.access=policy", "-Dgm.policy-file=" + policy)
                .startAll();
        Map<String, String> worker = environment(cluster, "worker");
        String lead = "echo leads now; exec sleep 1000";
        String own = "echo owns shard $GM_SHARD; exec sleep 1000";

        AgentProcess first = join(worker, "jobs", "a", "--while-leader", lead);
        first.awaitOutput("leads now");
        AgentProcess second = join(worker, "jobs", "b", "--while-leader", lead);
        assertThat(second.incarnation()).isPositive();
        asAdministrator(cluster, "drain", "jobs", "a");
        second.awaitOutput("leads now");

        asAdministrator(cluster, "shards", "parts", "--count", "1");
        AgentProcess owner = join(worker, "parts", "c", "--per-shard", own);
        owner.awaitOutput("owns shard 0");
        AgentProcess next = join(worker, "parts", "d", "--per-shard", own);
        assertThat(next.incarnation()).isPositive();
        asAdministrator(cluster, "drain", "parts", "c");
        next.awaitOutput("owns shard 0");

        for (AgentProcess agent : new AgentProcess[] {first, second, owner, next}) {
            agent.terminate();
            var _ = agent.exitStatus();
        }
        StringBuilder audit = new StringBuilder();
        for (String node : cluster.nodeIds()) {
            audit.append(Files.readString(cluster.log(node)));
        }
        assertThat(audit.toString().lines().filter(line -> line.contains("\"caller\":\"worker\"")))
                .anyMatch(line -> line.contains("\"verb\":\"delete\""))
                .allMatch(line -> line.contains("\"decision\":\"allow\""));
        cluster.end();
    }

    private Map<String, String> environment(ProcessCluster cluster, String token) throws IOException {
        Path file = Files.writeString(directory.resolve(token + ".token"), token);
        return Map.of("GM_SERVER", cluster.urls(), "GM_NAMESPACE", "shop", "GM_TOKEN_FILE", file.toString());
    }

    private AgentProcess join(Map<String, String> environment, String group, String id, String mode, String script)
            throws IOException {
        String servers = environment.getOrDefault("GM_SERVER", "");
        return AgentProcess.join(directory, environment, servers, group, id, mode, "--", "sh", "-c", script);
    }

    private void asAdministrator(ProcessCluster cluster, String... arguments) throws Exception {
        GmRun run = GmRun.of(
                directory,
                environment(cluster, "admin"),
                Stream.concat(Stream.of(arguments), Stream.of("--namespace", "shop"))
                        .toArray(String[]::new));
        assertThat(run.status()).as("%s", run).isZero();
    }

    @Test
    void theLoopForEventSourceOutlastsAnOutage() throws Exception {
        ProcessCluster cluster =
                ProcessCluster.create(directory.resolve("cluster")).startAll();
        Group web = new Group(cluster, "web").withPolicy(Group.SLOW_HEARTBEATS);
        web.join(cluster.api("node-1"), "before", "127.0.0.1:9", "tcp");
        Path script = Files.writeString(directory.resolve("watch.js"), block("api.md", "new EventSource") + """
                let opened = 0;
                globalThis.EventSource = class extends EventSource {
                  constructor(url) { super(url); console.log("source", ++opened); }
                };
                setInterval(() => {}, 1000);
                watch(process.argv[2], (type, data) => console.log(type, JSON.stringify(data)));
                """);
        Path log = directory.resolve("watch.log");
        String url = cluster.url("node-1") + "/v1/namespaces/default/groups/web?watch=true";
        Process watcher = new ProcessBuilder("node", "--experimental-eventsource", script.toString(), url)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            ProcessOutput output = new ProcessOutput(watcher, log, Nodes.TIMEOUT);
            output.await("snapshot", "before");

            cluster.kill("node-2", "node-3");
            output.await("source 2");
            cluster.start("node-2");
            cluster.start("node-3");
            await().atMost(Nodes.TIMEOUT).until(() -> cluster.isReady("node-2") && cluster.isReady("node-3"));
            web.join(cluster.api("node-1"), "afterwards", "127.0.0.1:9", "tcp");

            output.await("afterwards");
        } finally {
            watcher.destroyForcibly();
            cluster.end();
        }
    }
}
