package io.groupmembership.operator.cluster;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.node.NodeHttpClient;
import io.groupmembership.protocol.api.ConfigurationRequest;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.api.LeaderRequest;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.api.RaftState.Peer;
import io.groupmembership.protocol.api.RecoverRequest;
import io.groupmembership.protocol.api.ResetRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The admin ports of a cluster's nodes, over a model of their Raft group. Real nodes refuse an unsafe request. These
 * record it as a violation, so that the operator must be safe on its own.
 */
final class FakeNodes implements AutoCloseable {
    static final long STATE_BYTES = 12_345;

    /** A node's data, which outlives its pod. */
    static final class Volume {
        String peerId;
        String clusterId = "";
        long epoch;
        List<Peer> knownPeers = List.of();

        /** The HTTP status with which the node answers a reset. */
        int resetStatus = 204;

        Volume(String nodeId) {
            peerId = nodeId + "." + UUID.randomUUID();
        }
    }

    private final ObjectMapper json = new ObjectMapper();
    private final ClusterNames names;
    private final HttpServer server;
    private final HttpClient client;
    private final Map<Integer, Volume> running = new TreeMap<>();
    private final Set<String> everAdmitted = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private List<Peer> configuration = List.of();
    private String clusterId = "";
    private long epoch;
    private int leader;
    private boolean changing;

    FakeNodes(ClusterNames names) throws IOException {
        this.names = names;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
        // as a proxy, one free port serves the addresses of all pods
        client = HttpClient.newBuilder()
                .proxy(ProxySelector.of(server.getAddress()))
                .build();
    }

    NodeHttpClient client() {
        return new NodeHttpClient(client, "http");
    }

    static String address(int ordinal) {
        return "127.0.1." + ordinal;
    }

    synchronized void start(int ordinal, Volume volume) {
        running.put(ordinal, volume);
    }

    synchronized void stop(int ordinal) {
        running.remove(ordinal);
    }

    synchronized void elect(int ordinal) {
        leader = ordinal;
    }

    /** Sets whether the leader is copying its data to a new peer, and so refuses other changes. */
    synchronized void setChanging(boolean value) {
        changing = value;
    }

    synchronized List<String> peerIds() {
        return configuration.stream().map(Peer::peerId).sorted().toList();
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    synchronized boolean hasMajority() {
        return runningVoters().size() > configuration.size() / 2;
    }

    synchronized boolean isReady(int ordinal) {
        return hasMajority() && runningVoters().contains(ordinal);
    }

    private List<Integer> runningVoters() {
        return running.entrySet().stream()
                .filter(node -> peerIds().contains(node.getValue().peerId))
                .map(Map.Entry::getKey)
                .toList();
    }

    private synchronized void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            int ordinal = Integer.parseInt(exchange.getRequestURI().getHost().replaceFirst(".*\\.", ""));
            byte[] body = exchange.getRequestBody().readAllBytes();
            Volume volume = running.get(ordinal);
            if (hasMajority() && !isReady(leader)) {
                leader = runningVoters().getFirst();
            }
            String path = exchange.getRequestURI().getPath();
            exchange.getResponseHeaders().set("Connection", "close");
            if (volume == null) {
                exchange.sendResponseHeaders(503, -1);
            } else if (path.equals("/v1/raft")) {
                answer(exchange, 200, state(ordinal, volume));
            } else if (path.equals("/v1/raft/reset") && volume.resetStatus != 204) {
                answer(exchange, volume.resetStatus, Map.of("detail", "the volume needs 9 MiB more"));
            } else if (path.equals("/v1/raft/configuration") && changing) {
                answer(exchange, 409, Map.of("detail", "another change is in progress"));
            } else {
                execute(ordinal, volume, path, body);
                running.values().stream()
                        .filter(other -> peerIds().contains(other.peerId))
                        .forEach(voter -> voter.knownPeers = configuration);
                exchange.sendResponseHeaders(204, -1);
            }
        }
    }

    private void answer(HttpExchange exchange, int status, Object value) throws IOException {
        byte[] body = json.writeValueAsBytes(value);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    private void execute(int ordinal, Volume volume, String path, byte[] body) throws IOException {
        switch (path) {
            case "/v1/raft/form" -> form(ordinal, volume, json.readValue(body, FormRequest.class));
            case "/v1/raft/configuration" -> configure(ordinal, json.readValue(body, ConfigurationRequest.class));
            case "/v1/raft/leader" -> {
                require(ordinal == leader, "only the leader transfers leadership");
                leader = ClusterNames.ordinal(
                        String.valueOf(json.readValue(body, LeaderRequest.class).nodeId()));
                require(isReady(leader), "the new leader is ready");
            }
            case "/v1/raft/reset" -> {
                require(
                        json.readValue(body, ResetRequest.class)
                                .equals(new ResetRequest(
                                        volume.peerId,
                                        volume.clusterId,
                                        volume.epoch,
                                        new ArrayList<>(configuration),
                                        STATE_BYTES)),
                        "a reset names the peer, its cluster and the configuration");
                require(!peerIds().contains(volume.peerId), "a voter is not reset");
                volume.peerId = new Volume(names.nodeId(ordinal)).peerId;
                volume.clusterId = "";
                volume.epoch = 0;
                volume.knownPeers = List.of();
            }
            case "/v1/raft/recover" -> {
                require(
                        json.readValue(body, RecoverRequest.class)
                                .equals(new RecoverRequest(volume.peerId, clusterId, epoch + 1)),
                        "a recovery names the peer and the next epoch");
                volume.epoch++;
                beginGroup(ordinal, volume);
            }
            default -> require(path.equals("/v1/policy/check"), path + " exists");
        }
    }

    private void form(int ordinal, Volume volume, FormRequest request) {
        require(volume.peerId.equals(request.peerId()) && volume.clusterId.isEmpty(), "only an empty node is formed");
        volume.clusterId = Objects.requireNonNull(request.clusterId());
        volume.epoch = Objects.requireNonNull(request.recoveryEpoch());
        if (clusterId.isEmpty()) {
            // the first node that is formed need not be the founder
            clusterId = volume.clusterId;
            epoch = volume.epoch;
        }
        require(volume.clusterId.equals(clusterId) && volume.epoch == epoch, "a node is formed for this cluster");
        if (Objects.requireNonNull(request.founder())) {
            require(configuration.isEmpty(), "a cluster is founded once");
            beginGroup(ordinal, volume);
        }
    }

    private void beginGroup(int ordinal, Volume volume) {
        clusterId = volume.clusterId;
        epoch = volume.epoch;
        configuration = List.of(peer(ordinal, volume));
        everAdmitted.add(volume.peerId);
    }

    private void configure(int ordinal, ConfigurationRequest request) {
        List<String> before = peerIds();
        require(ordinal == leader && before.equals(request.expected()), "a change is based on the leader's peers");
        configuration = Objects.requireNonNull(request.peers()).stream()
                .map(Objects::requireNonNull)
                .toList();
        require(Math.abs(before.size() - configuration.size()) <= 1, "a change adds or removes one peer at most");
        require(isReady(leader), "a change keeps the leader and its majority");
        for (String peerId : peerIds()) {
            require(before.contains(peerId) || everAdmitted.add(peerId), "a removed peer is never admitted again");
        }
    }

    private void require(boolean holds, String rule) {
        if (!holds) {
            violations.add(rule);
        }
    }

    private Peer peer(int ordinal, Volume volume) {
        return ClusterNames.PORTS.peer(volume.peerId, names.host(names.nodeId(ordinal)));
    }

    /** A node with the volume of another cluster leads that cluster alone, and in a later term than ours. */
    private RaftState state(int ordinal, Volume volume) {
        String nodeId = names.nodeId(ordinal);
        Peer self = peer(ordinal, volume);
        if (volume.clusterId.isEmpty()) {
            return RaftState.withoutServer("", null, volume.epoch, nodeId, self, "unformed");
        }
        boolean foreign = !volume.clusterId.equals(clusterId);
        String knownLeader = foreign ? nodeId : isReady(ordinal) ? names.nodeId(leader) : null;
        return new RaftState(
                volume.clusterId,
                volume.epoch,
                nodeId,
                volume.peerId,
                nodeId.equals(knownLeader) ? "leader" : "follower",
                foreign ? 9 : 1,
                knownLeader,
                7,
                7,
                -1,
                1,
                7,
                foreign ? List.of(self) : volume.knownPeers,
                List.of(),
                List.of(),
                names.name(),
                self,
                null,
                null,
                null,
                List.of(
                        new RaftState.Limit(RaftState.Limit.MEMORY, 1, 2),
                        new RaftState.Limit(RaftState.Limit.DISK, STATE_BYTES, 1 << 30)),
                null,
                null);
    }

    @Override
    public void close() {
        client.shutdownNow();
        server.stop(0);
    }
}
