package io.groupmembership.e2e.processes;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Python's HTTP server as the command of an agent with {@code --check}. It answers {@code /} with the member's name.
 *
 * @param health the file that the check asks for
 * @param probes the agent's {@code --probe-listen}
 */
record WebServer(AgentProcess agent, int port, Path health, NodeApi probes) {
    /** Its check fails until {@link #heal} is called. Returns once it is a member. */
    static WebServer join(Path directory, ProcessCluster cluster, Group group, String id, String... options)
            throws IOException {
        Path root = Files.createDirectory(directory.resolve(group.name() + "-" + id));
        Files.writeString(root.resolve("index.html"), id);
        int port = FreePorts.next();
        String address = "127.0.0.1:" + port;
        String probes = "127.0.0.1:" + FreePorts.next();
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--address", address, "--probe-listen", probes));
        arguments.addAll(List.of("--check", "http://" + address + "/health", "--"));
        arguments.addAll(List.of("python3", "-m", "http.server", "-b", "127.0.0.1", "-d", root.toString()));
        arguments.add(String.valueOf(port));
        AgentProcess agent =
                AgentProcess.join(directory, cluster.urls(), group.name(), id, arguments.toArray(String[]::new));
        agent.incarnation();
        return new WebServer(agent, port, root.resolve("health"), new NodeApi(URI.create("http://" + probes)));
    }

    WebServer heal() throws IOException {
        Files.writeString(health, "ok");
        return this;
    }

    /** Signals the server, and not its agent. */
    void signal(Signal signal) throws IOException, InterruptedException {
        signal.to(ProcessHandle.of(agent.pid())
                .orElseThrow()
                .descendants()
                .filter(process -> process.info().command().orElse("").contains("python"))
                .findFirst()
                .orElseThrow()
                .pid());
    }
}
