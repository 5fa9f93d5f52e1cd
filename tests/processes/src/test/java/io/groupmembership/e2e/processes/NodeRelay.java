package io.groupmembership.e2e.processes;

import io.groupmembership.e2e.client.StartedResources;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** Stands between an agent and a node. It can silence the open connections, and deliver a request again later. */
final class NodeRelay implements StartedResources.Part {
    /** An agent sends several requests on one connection. */
    private static final Pattern REQUEST_START = Pattern.compile("(?=(GET|POST|DELETE) /)");

    private final ServerSocket listening = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
    private final URI node;
    private final List<Connection> connections = new CopyOnWriteArrayList<>();

    private static final class Connection {
        final Socket agent;
        final Socket node;
        volatile String request = "";
        volatile boolean silent;
        final AtomicLong receivedBytes = new AtomicLong();

        Connection(Socket agent, Socket node) {
            this.agent = agent;
            this.node = node;
        }
    }

    private NodeRelay(URI node) throws IOException {
        this.node = node;
    }

    static NodeRelay to(URI node) throws IOException {
        NodeRelay relay = StartedResources.add(new NodeRelay(node));
        Thread.ofVirtual().start(relay::accept);
        return relay;
    }

    String url() {
        return "http://127.0.0.1:" + listening.getLocalPort();
    }

    /** The open connections bring nothing more, as from a frozen node. New ones work. */
    void silence() {
        connections.forEach(connection -> connection.silent = true);
    }

    /** What the node has sent so far. */
    long receivedBytes() {
        return connections.stream().mapToLong(one -> one.receivedBytes.get()).sum();
    }

    /** Sends the first request that contains this text again, and returns the status line of the response. */
    String repeat(String text) throws IOException {
        String request = connections.stream()
                .flatMap(connection -> REQUEST_START.splitAsStream(connection.request))
                .filter(one -> one.contains(text))
                .findFirst()
                .orElseThrow();
        try (Socket socket = new Socket(node.getHost(), node.getPort())) {
            socket.setSoTimeout((int) ProcessCluster.TIMEOUT.toMillis());
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }
    }

    private void accept() {
        try {
            while (true) {
                Connection connection = new Connection(listening.accept(), new Socket(node.getHost(), node.getPort()));
                connections.add(connection);
                Thread.ofVirtual().start(() -> copy(connection, connection.agent, connection.node));
                Thread.ofVirtual().start(() -> copy(connection, connection.node, connection.agent));
            }
        } catch (IOException e) {
            // the relay has ended
        }
    }

    private static void copy(Connection connection, Socket from, Socket to) {
        byte[] buffer = new byte[8 * 1024];
        try (to) {
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                if (from.equals(connection.agent)) {
                    connection.request =
                            connection.request.concat(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
                } else {
                    connection.receivedBytes.addAndGet(count);
                }
                if (!connection.silent) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        } catch (IOException e) {
            // the other direction has closed the connection
        }
    }

    @Override
    public void end() {
        try {
            listening.close();
            for (Connection connection : connections) {
                connection.agent.close();
            }
        } catch (IOException e) {
            // nothing else to do
        }
    }

    @Override
    public String lastWords() {
        return "";
    }
}
