package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.configuration.RaftAdministrator;
import io.groupmembership.node.tls.NodeCertificates;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Real Raft servers in one process, on loopback and free ports. */
public final class TestCluster implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** For tests that wait until a lost leader is noticed. On a busy machine, the leader may then change at any time. */
    public static final Duration SHORT_ELECTION_TIMEOUT = Duration.ofMillis(300);

    /**
     * The first election has a short timeout of its own. Heartbeats take half of this one, and must come more often than
     * every 2 s, after which a follower counts as silent.
     */
    private static final Duration LONG_ELECTION_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration LONG_REQUEST_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration PRODUCTION_REQUEST_TIMEOUT = Duration.ofSeconds(3);

    private final Path directory;
    private final Duration electionTimeout;
    private final Duration requestTimeout;
    private final ClusterFile cluster;
    private final Function<String, Optional<NodeCertificates>> tls;
    private final Map<String, RaftNode> nodes = new LinkedHashMap<>();
    private final List<String> exits = new CopyOnWriteArrayList<>();

    /** Creates a cluster that keeps its leader on a busy machine, and whose requests outlast an election. */
    public TestCluster(Path directory, int size) throws IOException {
        this(directory, size, _ -> Optional.empty());
    }

    /** Creates a cluster for a test of timeouts. Its requests time out as they do in production. */
    public TestCluster(Path directory, int size, Duration electionTimeout) throws IOException {
        this(directory, size, electionTimeout, PRODUCTION_REQUEST_TIMEOUT, _ -> Optional.empty());
    }

    /** @param tls what a node talks over, by its id; empty: plain text */
    TestCluster(Path directory, int size, Function<String, Optional<NodeCertificates>> tls) throws IOException {
        this(directory, size, LONG_ELECTION_TIMEOUT, LONG_REQUEST_TIMEOUT, tls);
    }

    private TestCluster(
            Path directory,
            int size,
            Duration electionTimeout,
            Duration requestTimeout,
            Function<String, Optional<NodeCertificates>> tls)
            throws IOException {
        this.tls = tls;
        this.directory = directory;
        this.electionTimeout = electionTimeout;
        this.requestTimeout = requestTimeout;
        List<ClusterFile.Node> members = new ArrayList<>();
        String clusterId = UUID.randomUUID().toString();
        for (int i = 1; i <= size; i++) {
            String nodeId = "node-" + i;
            int peerPort = FreePorts.next();
            int clientPort = FreePorts.next();
            int adminPort = FreePorts.next();
            members.add(new ClusterFile.Node(
                    nodeId, nodeId + "." + UUID.randomUUID(), "127.0.0.1", 1, peerPort, clientPort, 1, 1, adminPort));
        }
        this.cluster = new ClusterFile(clusterId, "test", members);
        ObjectMapper json = new ObjectMapper();
        Files.write(directory.resolve("cluster.json"), json.writeValueAsBytes(cluster));
        for (ClusterFile.Node node : members) {
            Files.createDirectories(directory.resolve(node.nodeId()));
            Files.write(
                    directory.resolve(node.nodeId()).resolve(VolumeIdentity.FILE_NAME),
                    json.writeValueAsBytes(new VolumeIdentity(1, clusterId, node.nodeId(), node.peerId(), null)));
        }
    }

    /** Makes the others look for a node at another host. It still listens on 127.0.0.1. */
    void announce(String nodeId, String host) throws IOException {
        ObjectMapper json = new ObjectMapper();
        JsonNode file = json.valueToTree(cluster);
        ((ObjectNode) file.get("nodes").get(nodeIds().indexOf(nodeId))).put("host", host);
        Files.write(directory.resolve("cluster.json"), json.writeValueAsBytes(file));
    }

    ClusterFile.Node member(String nodeId) {
        return cluster.node(nodeId).orElseThrow();
    }

    public List<String> nodeIds() {
        return cluster.nodes().stream().map(ClusterFile.Node::nodeId).toList();
    }

    public RaftNode start(String nodeId) {
        return start(nodeId, OptionalInt.empty());
    }

    public RaftNode start(String nodeId, OptionalInt maxFormatLevel) {
        NodeIdentity saved = NodeIdentity.load(nodeId, directory.resolve("cluster.json"), directory.resolve(nodeId));
        RaftNode node = new RaftNode(
                new NodeIdentity(
                        saved.dataDirectory(),
                        "127.0.0.1",
                        saved.cluster(),
                        saved.self(),
                        saved.volume(),
                        saved.restored()),
                new Settings(nodeId, directory, electionTimeout, requestTimeout, maxFormatLevel),
                tls.apply(nodeId),
                (code, line) -> {
                    exits.add(nodeId + ": " + line);
                    throw new IllegalStateException("ended with " + code + ": " + line);
                });
        node.start();
        nodes.put(nodeId, node);
        return node;
    }

    /** Interrupts the node's Ratis threads whose class matches this pattern, and returns whether there were any. */
    boolean interrupt(String nodeId, String className) {
        String name = member(nodeId).peerId() + ".*-(" + className + ")\\d*";
        List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches(name))
                .toList();
        threads.forEach(Thread::interrupt);
        return !threads.isEmpty();
    }

    /** The nodes that would have ended their process, and why. */
    public List<String> exits() {
        return List.copyOf(exits);
    }

    public TestCluster startAll() {
        nodeIds().forEach(this::start);
        return this;
    }

    /**
     * Leaves the volumes of a cluster that is at the lowest format level, like one that an older release has founded.
     */
    public TestCluster foundAtFloor() {
        nodeIds().forEach(nodeId -> start(nodeId, OptionalInt.of(FormatLevel.FLOOR.number())));
        register();
        stopAll();
        return this;
    }

    /** Registers a node, as each process does once it is ready. The cluster is then no longer new. */
    void register() {
        Command up =
                new Command.NodeUp("node-1", "http://h:1", "h:1", NodeRecord.hashKey("node-1", "http://h:1", "test"));
        Awaitility.await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            node(leader()).submit(new CommandRequest(Optional.empty(), up)).join();
            return true;
        });
    }

    public RaftNode node(String nodeId) {
        RaftNode node = nodes.get(nodeId);
        if (node == null) {
            throw new IllegalArgumentException(nodeId + " does not run");
        }
        return node;
    }

    public void stop(String nodeId) {
        node(nodeId).stop(Duration.ofMillis(200));
        nodes.remove(nodeId);
    }

    void stopAll() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }

    public String leader() {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .until(
                        () -> nodes.entrySet().stream()
                                .filter(e -> e.getValue().status().isLeader()
                                        && e.getValue().status().ready())
                                .map(Map.Entry::getKey)
                                .findFirst()
                                .orElse(""),
                        id -> !id.isEmpty());
    }

    /** Reads on all nodes; one that meets an election does write. */
    void awaitReadsThatWriteNothing() {
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            long before = lastIndex();
            for (int i = 0; i < 60; i++) {
                node(nodeIds().get(i % nodeIds().size())).barrier().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            return lastIndex() == before;
        });
    }

    private long lastIndex() {
        return node(leader()).status().state().lastLogIndex();
    }

    /** Returns an administrator that allows for the rare heartbeats of this cluster, and for a busy machine. */
    public static RaftAdministrator administrator(RaftNode node) {
        return new RaftAdministrator(node, TIMEOUT, TIMEOUT);
    }

    /** Waits until one of these nodes leads and is ready. */
    public static RaftNode leaderOf(List<RaftNode> nodes) {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .until(
                        () -> nodes.stream()
                                .filter(node -> node.status().isLeader()
                                        && node.status().ready())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /**
     * Adds a node to the configuration. Only an election makes it try again: even a lone leader steps down after its
     * process was paused for a second.
     */
    public static void admit(List<RaftNode> running, RaftNode joiner) {
        long firstTerm = leaderOf(running).status().state().term();
        Awaitility.await("the admission")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> tryToAdmit(leaderOf(running), joiner, firstTerm));
    }

    private static boolean tryToAdmit(RaftNode leader, RaftNode joiner, long firstTerm) throws Exception {
        List<RaftState.Peer> peers = Stream.concat(leader.status().state().peers().stream(), Stream.of(joiner.self()))
                .distinct()
                .toList();
        try {
            RaftState changed = new RaftAdministrator(leader)
                    .changeConfiguration(Optional.empty(), peers)
                    .get();
            assertThat(changed.peers()).containsAll(peers);
            return true;
        } catch (ExecutionException e) {
            if (leader.status().isLeader() && leader.status().state().term() == firstTerm) {
                throw e;
            }
            return false;
        }
    }

    public String follower() {
        String leader = leader();
        return nodes.keySet().stream()
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        stopAll();
    }

    public static NodeSettings settings(NodeIdentity identity) {
        return settings(identity, OptionalInt.empty());
    }

    public static NodeSettings settings(NodeIdentity identity, Duration electionTimeout) {
        return new Settings(
                identity.nodeId(),
                identity.dataDirectory().resolveSibling(""),
                electionTimeout,
                PRODUCTION_REQUEST_TIMEOUT,
                OptionalInt.empty());
    }

    static NodeSettings settingsForAStableLeader(NodeIdentity identity) {
        return new Settings(
                identity.nodeId(),
                identity.dataDirectory().resolveSibling(""),
                LONG_ELECTION_TIMEOUT,
                LONG_REQUEST_TIMEOUT,
                OptionalInt.empty());
    }

    static NodeSettings settings(NodeIdentity identity, OptionalInt maxFormatLevel) {
        Path directory = identity.dataDirectory().toAbsolutePath().getParent();
        if (directory == null) {
            throw new IllegalArgumentException(identity.dataDirectory() + " has no parent");
        }
        return new Settings(
                identity.self().nodeId(),
                directory,
                SHORT_ELECTION_TIMEOUT,
                PRODUCTION_REQUEST_TIMEOUT,
                maxFormatLevel);
    }

    private record Settings(
            String nodeId,
            Path directory,
            Duration electionTimeout,
            Duration requestTimeout,
            OptionalInt maxFormatLevel)
            implements NodeSettings {
        @Override
        public Optional<Path> clusterFile() {
            return Optional.of(directory.resolve("cluster.json"));
        }

        @Override
        public Optional<String> host() {
            return Optional.empty();
        }

        @Override
        public String bind() {
            return "127.0.0.1";
        }

        @Override
        public int basePort() {
            return 7700;
        }

        @Override
        public Path dataDir() {
            return directory.resolve(nodeId);
        }

        @Override
        public Duration nodeTimeout() {
            return Duration.ofSeconds(2);
        }

        @Override
        public Duration tick() {
            return Duration.ofMillis(500);
        }

        @Override
        public Optional<Integer> healthPort() {
            return Optional.empty();
        }

        @Override
        public Optional<String> machine() {
            return Optional.empty();
        }

        @Override
        public Optional<String> nodeLease() {
            return Optional.empty();
        }

        @Override
        public Optional<Path> secretsFile() {
            return Optional.empty();
        }

        @Override
        public Duration secretsGrace() {
            return Duration.ofMinutes(5);
        }

        @Override
        public int queueCapacity() {
            return 1_000;
        }

        @Override
        public long snapshotEntries() {
            return 100;
        }

        @Override
        public int maxWatchers() {
            return 10;
        }

        @Override
        public Optional<List<String>> trustedProxies() {
            return Optional.empty();
        }

        @Override
        public Optional<List<String>> probeNetworks() {
            return Optional.empty();
        }

        @Override
        public Optional<String> access() {
            return Optional.empty();
        }

        @Override
        public Optional<Path> policyFile() {
            return Optional.empty();
        }

        @Override
        public String kubernetesUrl() {
            return "https://127.0.0.1";
        }

        @Override
        public Path kubernetesCredentials() {
            return directory;
        }

        @Override
        public Optional<String> allowedNamespaces() {
            return Optional.empty();
        }

        @Override
        public int addressRate() {
            return 1;
        }

        @Override
        public int callerRate() {
            return 1;
        }

        @Override
        public Optional<Path> tlsDir() {
            return Optional.empty();
        }

        @Override
        public Optional<String> traces() {
            return Optional.empty();
        }

        @Override
        public boolean logJson() {
            return false;
        }

        @Override
        public boolean insecure() {
            return false;
        }
    }
}
