package io.groupmembership.node.admin;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsServer;
import io.groupmembership.node.access.Caller;
import io.groupmembership.node.http.auth.WriteParameters;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.RequestId;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.request.WebPageGuard;
import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.identity.SecretsFile;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.tls.NodeTls;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the ports of a node with an empty volume until the node is formed, that is, told which cluster it belongs to.
 * At the admin port it reports the node's identity, and accepts a backup and the request to form it. At the clients'
 * port it is alive but not ready, and answers everything else with 503. A node never creates a cluster on its own: two
 * nodes that did would be two clusters.
 */
public final class BootstrapServer implements AutoCloseable {
    private static final int BACKLOG = 16;
    private static final String NOT_FORMED = "this node has an empty volume and waits to be formed";
    private static final Pattern EPOCH = Pattern.compile("recoveryEpoch=([0-9]{1,9})");

    private final Path dataDirectory;
    private final VolumeMetadata volume;
    private final ClusterFile.Node self;
    private final UploadedBackup backup;
    private final HttpServer admin;
    private final HttpServer clients;
    private final CompletableFuture<VolumeMetadata> formed = new CompletableFuture<>();

    private BootstrapServer(
            Path dataDirectory, VolumeMetadata volume, String host, String bind, NodePorts ports, NodeTls tls)
            throws IOException {
        this.dataDirectory = dataDirectory;
        this.volume = volume;
        this.self = ports.of(volume.nodeId(), volume.peerId(), host);
        this.backup = new UploadedBackup(dataDirectory);
        this.admin = open(bind, ports.admin(), tls.bootstrapAdminPort());
        try {
            this.clients = open(bind, ports.http(), tls.bootstrapClientPort());
        } catch (IOException e) {
            admin.stop(0);
            throw e;
        }
        admin.createContext("/", this::serveAdmin);
        clients.createContext("/", BootstrapServer::serveClient);
        admin.start();
        clients.start();
    }

    private static HttpServer open(String bind, int port, Optional<HttpsConfigurator> configurator) throws IOException {
        InetSocketAddress at = new InetSocketAddress(bind, port);
        if (configurator.isEmpty()) {
            return HttpServer.create(at, BACKLOG);
        }
        HttpsServer server = HttpsServer.create(at, BACKLOG);
        server.setHttpsConfigurator(configurator.get());
        return server;
    }

    /**
     * Waits until the node is formed. When this returns, the volume is written and the ports are closed.
     *
     * @param host the name or address at which others reach this node
     * @throws InvalidSetupException if a port can't be opened
     */
    public static VolumeMetadata awaitFormation(
            Path dataDirectory, VolumeMetadata volume, String host, String bind, NodePorts ports, NodeTls tls) {
        System.out.println(
                "gm-node: " + volume.peerId() + " has an empty volume and waits to be formed at port " + ports.admin());
        try (BootstrapServer server = new BootstrapServer(dataDirectory, volume, host, bind, ports, tls)) {
            return server.formed.join();
        } catch (IOException e) {
            throw new InvalidSetupException(
                    "the ports " + ports.admin() + " and " + ports.http() + " can't both be opened: " + e.getMessage());
        }
    }

    private void serveAdmin(HttpExchange exchange) throws IOException {
        Optional<VolumeMetadata> now = Optional.empty();
        try (exchange) {
            Optional<ProblemException> refusal = refusal(exchange);
            if (refusal.isPresent()) {
                refuse(exchange, refusal.get());
                return;
            }
            switch (exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath()) {
                case "GET /v1/raft" -> answer(exchange, 200, StrictJson.write(state()));
                case "POST /v1/raft/form" -> now = form(exchange);
                case "PUT /v1/backup" -> receiveBackup(exchange);
                default -> refuse(exchange, Problems.unavailable(NOT_FORMED));
            }
        }
        // only after the answer is sent, because this closes the ports
        now.ifPresent(formed::complete);
    }

    private Optional<ProblemException> refusal(HttpExchange exchange) {
        URI uri = exchange.getRequestURI();
        if (exchange.getRequestMethod().equals("POST")
                && !Objects.toString(uri.getQuery(), "").isEmpty()) {
            return Optional.of(
                    WriteParameters.unknown(uri.getQuery().split("[=&]", -1)[0], List.of(), Optional.empty()));
        }
        return admin.getAddress().getAddress().isLoopbackAddress()
                ? WebPageGuard.refusal(uri.getPath(), exchange.getRequestHeaders()::getFirst)
                : Optional.empty();
    }

    /**
     * Handles a request to form the node, and returns the new metadata if it succeeded. Requests don't run
     * concurrently: the server has one thread.
     */
    private Optional<VolumeMetadata> form(HttpExchange exchange) throws IOException {
        try {
            byte[] body = exchange.getRequestBody().readNBytes(AdminRoutes.BODY_BYTES + 1);
            if (body.length > AdminRoutes.BODY_BYTES) {
                throw Problems.bodyTooLarge(AdminRoutes.BODY_BYTES);
            }
            FormRequest request = StrictJson.read(body, FormRequest.class);
            Optional<ClusterFormation> wanted = AdminRoutes.decideFormation(volume, request);
            byte[] before = StrictJson.write(state());
            backup.beforeForming(wanted.orElseThrow(), self);
            if (request.secrets() == null) {
                // an earlier request may have failed after it had saved them
                Files.deleteIfExists(dataDirectory.resolve(VolumeIdentity.SECRETS_FILE_NAME));
            } else {
                SecretsFile.save(dataDirectory, request.secrets());
            }
            VolumeMetadata now = volume.form(wanted.orElseThrow(), dataDirectory);
            backup.afterForming();
            audit(exchange, "create", "formations");
            answer(exchange, 200, before);
            return Optional.of(now);
        } catch (ProblemException e) {
            refuse(exchange, e);
            return Optional.empty();
        } catch (IOException e) {
            refuse(exchange, Problems.unavailable("the volume can't be written: " + e.getMessage()));
            return Optional.empty();
        }
    }

    private void receiveBackup(HttpExchange exchange) throws IOException {
        try {
            Matcher query =
                    EPOCH.matcher(String.valueOf(exchange.getRequestURI().getQuery()));
            if (!query.matches()) {
                throw Problems.invalidParameter("recoveryEpoch", "is required, and must be a number");
            }
            backup.receive(exchange.getRequestBody(), Long.parseLong(query.group(1)));
            audit(exchange, "update", "backups");
            answer(exchange, 200, StrictJson.write(state()));
        } catch (ProblemException e) {
            refuse(exchange, e);
        } catch (IOException e) {
            refuse(exchange, Problems.unavailable("the backup can't be stored: " + e.getMessage()));
        }
    }

    /** Prints an audit line to standard output, because logging is not set up yet. */
    private static void audit(HttpExchange exchange, String verb, String resource) throws IOException {
        String caller = exchange instanceof HttpsExchange tls
                ? tls.getSSLSession().getPeerPrincipal().getName()
                : Caller.ANONYMOUS.user();
        Map<String, String> line = new TreeMap<>(Map.of(
                "time",
                Instant.now().toString(),
                "caller",
                caller,
                "verb",
                verb,
                "resource",
                resource,
                "decision",
                "allow",
                "remote",
                exchange.getRemoteAddress().getAddress().getHostAddress()));
        System.out.println("gm-node: audit " + new String(StrictJson.write(line), StandardCharsets.UTF_8));
    }

    private RaftState state() throws IOException {
        return RaftState.withoutServer("", null, backup.recoveryEpoch(), volume.nodeId(), self.peer(), "unformed");
    }

    private static void serveClient(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (path.equals("/q/health/live") || path.equals("/q/health/started")) {
                answer(exchange, 200, "{\"status\":\"UP\",\"checks\":[]}".getBytes(StandardCharsets.UTF_8));
            } else {
                refuse(exchange, Problems.unavailable(NOT_FORMED));
            }
        }
    }

    private static void refuse(HttpExchange exchange, ProblemException problem) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", Problems.MEDIA_TYPE);
        problem.headers().forEach(exchange.getResponseHeaders()::set);
        String requestId =
                RequestId.of(Optional.ofNullable(exchange.getRequestHeaders().get(RequestId.HEADER))
                        .orElse(List.of()));
        exchange.getResponseHeaders().set(RequestId.HEADER, requestId);
        send(
                exchange,
                problem.problem().status(),
                StrictJson.write(problem.problem().withRequestId(requestId)));
    }

    private static void answer(HttpExchange exchange, int status, byte[] json) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        send(exchange, status, json);
    }

    private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.getResponseHeaders().set("Connection", "close");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        admin.stop(0);
        clients.stop(0);
    }
}
