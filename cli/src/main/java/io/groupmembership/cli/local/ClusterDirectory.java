package io.groupmembership.cli.local;

import com.fasterxml.jackson.core.JacksonException;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.certs.CertificateDirectory;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.show.Json;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.protocol.files.DurableFile;
import io.groupmembership.protocol.files.PrivateDirectory;
import io.groupmembership.protocol.files.PrivateFile;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a cluster on this machine.
 *
 * <pre>
 * cluster.json            the founding nodes; written last, so it marks the directory as complete
 * options.json            options that later starts keep, if there are any
 * secrets                 the keys that protect heartbeats, readable only by the owner
 * timing                  "fast" if the cluster was made with --fast
 * nodes.json              the nodes that run here, once gm nodes has changed them; nodes.lock: held during a change
 * tls/                    certificates, if the nodes use TLS: see gm up --tls
 * policy.yaml             who may do what, if the cluster was made with --access policy
 * removed/                directories of peers that have left the cluster for good
 * node-1/identity.json    which peer this directory belongs to, beside the node's own files
 * logs/node-1.log         what the node printed
 * up.json, up.lock        which gm up runs the cluster
 * </pre>
 *
 * <p>An identity is created once, with the cluster. A directory that has lost its identity has also lost the node's
 * votes, so the identity is never created again: {@link #refuseLostIdentities} refuses the cluster, or the node itself
 * refuses to start.
 *
 * @param path the absolute path of the directory
 */
public record ClusterDirectory(Path path) {
    static final String CLUSTER_FILE = "cluster.json";

    private static final String ADMINISTRATORS_ONLY = """
            # Who may do what. Nodes reload this file within ten seconds of a change. See docs/security.md.
            tokens: []
            rules:
              - groups: ["groupmembership.io:admins"]
                verbs: ["*"]
                resources: ["*"]
                namespaces: ["*"]
            """;

    public ClusterDirectory {
        path = path.toAbsolutePath().normalize();
    }

    public Path clusterFile() {
        return path.resolve(CLUSTER_FILE);
    }

    public Path secretsFile() {
        return path.resolve("secrets");
    }

    private Path timingFile() {
        return path.resolve("timing");
    }

    private Path optionsFile() {
        return path.resolve("options.json");
    }

    /** The options that the existing files imply. */
    public SecurityOptions impliedOptions() {
        return new SecurityOptions(tls().isEnabled(), Files.exists(policyFile()), false);
    }

    /** The options that every start keeps; none if there is no cluster. */
    public SecurityOptions savedOptions() throws IOException {
        return Files.exists(clusterFile()) ? options() : SecurityOptions.NONE;
    }

    private SecurityOptions options() throws IOException {
        if (!Files.exists(optionsFile())) {
            return new SecurityOptions(false, nodesRememberPolicy(), false);
        }
        try {
            return Json.readFile(Files.readAllBytes(optionsFile()), SecurityOptions.class);
        } catch (JacksonException e) {
            throw refusal(
                    optionsFile() + " can't be read (" + describeJsonError(e) + "): restore it, or use another --data");
        }
    }

    /** Whether a node has a copy of the last valid policy. Then the cluster had one, even if its files are lost. */
    private boolean nodesRememberPolicy() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.anyMatch(entry -> Files.exists(entry.resolve(VolumeIdentity.POLICY_FILE_NAME)));
        }
    }

    /** Saves the options that every start keeps, after creating the files that they need. */
    public void saveOptions(SecurityOptions options) throws IOException {
        ensureSecurityFiles(options);
        if (!options().equals(options)) {
            write(optionsFile(), options);
        }
    }

    private void ensureSecurityFiles(SecurityOptions options) throws IOException {
        if (options.tls()) {
            Instant now = Instant.now();
            tls().ensureAuthority(now);
            tls().ensureAdministratorCertificate(now);
        }
        if (options.policy()) {
            ensurePolicy();
        }
    }

    /** The timing that the cluster was made with; the default if there is no cluster. */
    public TimingProfile timing() throws IOException {
        return TimingProfile.read(timingFile());
    }

    public Path nodeDirectory(String nodeId) {
        return path.resolve(nodeId);
    }

    public Path logFile(String nodeId) {
        return path.resolve("logs").resolve(nodeId + ".log");
    }

    public Path upFile() {
        return path.resolve("up.json");
    }

    /** The certificates of this cluster, if it has any. */
    public LocalTls tls() {
        return new LocalTls(new CertificateDirectory(path.resolve("tls")));
    }

    /** The access policy; without this file everybody may do everything. */
    public Path policyFile() {
        return path.resolve("policy.yaml");
    }

    /** What is wrong with {@link #policyFile}, as reported by a node. The node still uses the previous rules. */
    public Optional<String> policyError(LocalNodes nodes) throws IOException {
        for (LocalNode node : nodes.running()) {
            try {
                return Optional.of(policyFile() + ": "
                        + Files.readString(nodeDirectory(node.nodeId()).resolve("policy.mistake"))
                        + ". The last valid rules, and the tokens that it still has, stay in force");
            } catch (NoSuchFileException e) {
                // this node reports no mistake
            }
        }
        return Optional.empty();
    }

    /** Connects to the nodes as an administrator. */
    public Connector connector() {
        return new Connector(tls().administrator(), Optional.empty(), Optional.empty());
    }

    /** The base URLs of the HTTP APIs of the running nodes. */
    public List<URI> urls(LocalNodes nodes) {
        Connector connector = connector();
        return nodes.running().stream().map(node -> connector.url(node.http())).toList();
    }

    private Path nodesFile() {
        return path.resolve("nodes.json");
    }

    /** Held while the nodes that run here are changed. */
    public Path nodesLockFile() {
        return path.resolve("nodes.lock");
    }

    /** The nodes that run here. */
    public LocalNodes nodes(ClusterFile cluster) throws IOException {
        if (!Files.exists(nodesFile())) {
            return LocalNodes.of(cluster);
        }
        try {
            return Json.readFile(Files.readAllBytes(nodesFile()), LocalNodes.class);
        } catch (JacksonException e) {
            throw refusal(
                    nodesFile() + " can't be read (" + describeJsonError(e) + "): restore it, or use another --data");
        }
    }

    void write(LocalNodes nodes) throws IOException {
        write(nodesFile(), nodes);
    }

    /** The peer that a node's directory belongs to; empty if its identity is lost. */
    public Optional<String> peerId(String nodeId) {
        for (String file : List.of(VolumeIdentity.FILE_NAME, "volume.json")) {
            Path identity = nodeDirectory(nodeId).resolve(file);
            if (Files.exists(identity)) {
                try {
                    return Optional.ofNullable(Json.readFile(Files.readAllBytes(identity), PeerOnly.class)
                            .peerId());
                } catch (IOException e) {
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    private record PeerOnly(@Nullable String peerId) {}

    /** Moves a node's directory into {@code removed/}; returns its new path. */
    Path archiveDirectory(String nodeId) throws IOException {
        String name = peerId(nodeId).orElse(nodeId + "." + UUID.randomUUID());
        Path to = path.resolve("removed").resolve(name);
        for (int i = 2; Files.exists(to); i++) {
            to = path.resolve("removed").resolve(name + "-" + i);
        }
        Files.createDirectories(path.resolve("removed"));
        Files.move(nodeDirectory(nodeId), to, StandardCopyOption.ATOMIC_MOVE);
        return to;
    }

    public Path lockFile() {
        return path.resolve("up.lock");
    }

    /** Describes a new cluster with these ports; writes nothing yet. */
    public static ClusterFile newClusterFile(String name, List<NodePorts> nodes) {
        List<ClusterFile.Node> founders = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            String nodeId = "node-" + (i + 1);
            founders.add(nodes.get(i).of(nodeId, nodeId + "." + UUID.randomUUID(), "127.0.0.1"));
        }
        return new ClusterFile(UUID.randomUUID().toString(), name, List.copyOf(founders));
    }

    /** Writes a new cluster into a directory that has none. */
    public void create(ClusterFile cluster, TimingProfile timing) throws IOException {
        create(cluster, timing, Optional.empty());
    }

    /** @param restored the backup that the nodes start from; empty if they start empty */
    void create(ClusterFile cluster, TimingProfile timing, Optional<VolumeIdentity.Restored> restored)
            throws IOException {
        for (ClusterFile.Node node : cluster.nodes()) {
            refuseLeftovers(nodeDirectory(node.nodeId()));
        }
        Files.createDirectories(PrivateDirectory.create(path).resolve("logs"));
        for (ClusterFile.Node node : cluster.nodes()) {
            PrivateDirectory.create(nodeDirectory(node.nodeId()));
            VolumeIdentity identity = new VolumeIdentity(
                    VolumeIdentity.FORMAT, cluster.clusterId(), node.nodeId(), node.peerId(), restored.orElse(null));
            write(identityFile(node.nodeId()), identity);
        }
        ensureSecrets();
        if (timing == TimingProfile.USUAL) {
            Files.deleteIfExists(timingFile());
        } else {
            DurableFile.replace(timingFile(), timing.text().getBytes(StandardCharsets.UTF_8));
        }
        write(clusterFile(), cluster);
    }

    /** Creates a policy that allows administrators everything and others nothing, unless there is a policy. */
    void ensurePolicy() throws IOException {
        if (!Files.exists(policyFile())) {
            DurableFile.replace(
                    policyFile(), ADMINISTRATORS_ONLY.getBytes(StandardCharsets.UTF_8), PrivateFile.OWNER_ONLY);
        }
    }

    /** Creates the secrets file if it is missing, as in directories that older versions created. */
    void ensureSecrets() throws IOException {
        if (!Files.exists(secretsFile())) {
            DurableFile.replace(
                    secretsFile(), SecretGenerator.text().getBytes(StandardCharsets.UTF_8), PrivateFile.OWNER_ONLY);
        }
    }

    /** The cluster in this directory, checked against the identities of its nodes; empty if there is none. */
    public Optional<ClusterFile> read() throws IOException {
        if (!Files.exists(clusterFile())) {
            return Optional.empty();
        }
        ClusterFile cluster;
        try {
            cluster = Json.readFile(Files.readAllBytes(clusterFile()), ClusterFile.class);
        } catch (JacksonException e) {
            throw refusal(clusterFile() + " can't be read as a cluster (" + describeJsonError(e)
                    + "): restore it, or use another --data");
        }
        for (LocalNode founder : founders(cluster)) {
            Path file = identityFile(founder.nodeId());
            if (Files.exists(file)) {
                verify(cluster, cluster.node(founder.nodeId()).orElseThrow(), file);
            }
        }
        return Optional.of(cluster);
    }

    private List<LocalNode> founders(ClusterFile cluster) throws IOException {
        return nodes(cluster).running().stream().filter(LocalNode::founder).toList();
    }

    /**
     * Refuses a cluster if the founders that still have their identities are not a majority: they could not admit new
     * peers. If they are a majority, only the other founders refuse to start, and new peers can replace them.
     */
    public void refuseLostIdentities(ClusterFile cluster) throws IOException {
        List<String> lost = founders(cluster).stream()
                .map(LocalNode::nodeId)
                .filter(nodeId -> !Files.exists(identityFile(nodeId)))
                .toList();
        if (!lost.isEmpty() && lost.size() * 2 >= nodes(cluster).running().size()) {
            throw refusal(String.join(", ", lost)
                    + (lost.size() == 1 ? " has lost its identity (" : " have lost their identities (")
                    + identityFile(lost.getFirst()) + "): a node with a wiped directory has forgotten its votes, so it"
                    + " can't come back as the same peer, and the other nodes have no majority without it. Restore the"
                    + " directory, or make a new cluster: gm up --data ANOTHER_DIR");
        }
    }

    private void verify(ClusterFile cluster, ClusterFile.Node node, Path file) throws IOException {
        VolumeIdentity identity;
        try {
            identity = Json.readFile(Files.readAllBytes(file), VolumeIdentity.class);
        } catch (JacksonException e) {
            throw refusal(file + " can't be read as an identity (" + describeJsonError(e)
                    + "): restore it, or use another --data");
        }
        boolean same = identity.clusterId().equals(cluster.clusterId())
                && identity.nodeId().equals(node.nodeId())
                && identity.peerId().equals(node.peerId());
        if (!same) {
            throw refusal(file + " belongs to another cluster or node than " + clusterFile()
                    + ": put the right directory back, or use another --data");
        }
    }

    /** Refuses a node's state without a cluster. An identity alone is fine: creating the cluster was interrupted. */
    private void refuseLeftovers(Path nodeDirectory) throws IOException {
        if (!Files.isDirectory(nodeDirectory)) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(nodeDirectory)) {
            for (Path entry : entries) {
                if (!entry.getFileName().toString().startsWith(VolumeIdentity.FILE_NAME)) {
                    throw refusal(nodeDirectory + " has a node's state, but " + clusterFile()
                            + " is missing: restore that file, or make a new cluster: gm up --data ANOTHER_DIR");
                }
            }
        }
    }

    private Path identityFile(String nodeId) {
        return nodeDirectory(nodeId).resolve(VolumeIdentity.FILE_NAME);
    }

    /** Writes the file atomically. */
    static void write(Path file, Object value) throws IOException {
        DurableFile.replace(file, (Json.pretty(value) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Where the JSON of a file is invalid, and why. */
    private static String describeJsonError(JacksonException e) {
        return (e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ")
                + String.valueOf(e.getOriginalMessage()).lines().findFirst().orElse("damaged");
    }

    private static CliFailure refusal(String message) {
        return new CliFailure(ExitCode.ERROR, message);
    }
}
