package io.groupmembership.node;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** The settings of a node, as {@code -Dgm.name=value} or {@code GM_NAME=value}. */
@ConfigMapping(prefix = "gm")
public interface NodeSettings {
    /** The node's name in the cluster file. Without a cluster file, its permanent name. */
    String nodeId();

    /** The file with the founding nodes; absent if an operator forms the cluster. */
    Optional<Path> clusterFile();

    /** The name or address at which others reach this node. Required without a cluster file, unused otherwise. */
    Optional<String> host();

    /** The address to listen on. Only without a cluster file. */
    @WithDefault("0.0.0.0")
    String bind();

    /**
     * The first of the node's six ports, in steps of ten: HTTP, Raft, forwarded requests, heartbeats, administration,
     * Raft administration. Only without a cluster file.
     */
    @WithDefault("7700")
    int basePort();

    /** A port that answers only /q/health/live and /q/health/ready, in plain text and ahead of all clients. */
    Optional<Integer> healthPort();

    /** The directory for the node's identity, log and snapshots. Required. */
    Path dataDir();

    /** How long a request may take before it is answered with 503. */
    @WithDefault("5s")
    Duration requestTimeout();

    /** How long a node may go without a valid beat before the leader declares it down. The same on all nodes. */
    @WithDefault("2s")
    Duration nodeTimeout();

    /** The time between two beats of a node. The same on all nodes. */
    @WithDefault("500ms")
    Duration tick();

    /** Names what this node fails together with, such as a host or a rack; if absent, the running kernel. */
    Optional<String> machine();

    /**
     * Obsolete and ignored, because all nodes must agree on it. Still accepted, so that nodes that still set it can
     * start.
     */
    Optional<String> nodeLease();

    /**
     * The file with the cluster's secrets, the same on all nodes; reloaded every ten seconds. If absent:
     * heartbeat.secrets in the data directory.
     */
    Optional<Path> secretsFile();

    /** How long a new secret waits before it is used, so that every node has read it by then. */
    @WithDefault("5m")
    Duration secretsGrace();

    /** How many requests may wait for a batch; more get 429. Leaves, deletions and handovers have twice the room. */
    @WithDefault("16384")
    int queueCapacity();

    /** Log entries between two snapshots, unless the log reaches 64 MiB or an hour passes first. */
    @WithDefault("100000")
    long snapshotEntries();

    /** The shortest time without a message from the leader before an election; the longest is twice that, or up to eight times while the node starts or lacks CPU. A node without a majority ends its streams after six times this, and 3 s at least. */
    @WithDefault("500ms")
    Duration electionTimeout();

    /**
     * The highest format level that the cluster may rise to, so that an upgrade can be rolled back. One node with this
     * setting holds the whole cluster. It does not lower a level that was reached. A value below 8 counts as 8.
     */
    OptionalInt maxFormatLevel();

    /** How many streams of changes one node serves; more get 503. */
    @WithDefault("20000")
    int maxWatchers();

    /**
     * A directory with ca.crt, tls.crt and tls.key, which are reloaded when they change. If it is set, all TCP ports
     * use TLS.
     */
    Optional<Path> tlsDir();

    /** Whether to write the log as JSON, one object per line. */
    @WithDefault("false")
    boolean logJson();

    /** The collector for traces, by OTLP over HTTP, as in {@code http://collector:4318}. Without it no traces are sent. */
    Optional<String> traces();

    /** Whether the node may listen without TLS on addresses other than loopback. Access is then open by default. */
    @WithDefault("false")
    boolean insecure();

    /**
     * The access control: open (everyone may do everything), certificate (everyone with a certificate of the CA may),
     * policy (a file with tokens and rules) or kubernetes (its tokens and RBAC). If absent: policy with a policy file,
     * otherwise certificate with TLS, otherwise open.
     */
    Optional<String> access();

    /** The file with tokens and rules, YAML or JSON; reloaded every ten seconds. It turns access=policy on. */
    Optional<Path> policyFile();

    /** The API server in which pods are looked up. With access=kubernetes, it also checks tokens and rights. */
    @WithDefault("https://kubernetes.default.svc")
    String kubernetesUrl();

    /** The directory with the token and the ca.crt for calls to the API server. */
    @WithDefault("/var/run/secrets/kubernetes.io/serviceaccount")
    Path kubernetesCredentials();

    /**
     * The namespaces that may use the cluster, with access=kubernetes: a label selector, as in {@code team=a}; all if
     * absent.
     */
    Optional<String> allowedNamespaces();

    /** Requests per second from one client address, with access=policy or kubernetes; bursts may be twice as large. */
    @WithDefault("5000")
    int addressRate();

    /**
     * The addresses and networks of the proxies whose X-Forwarded-For names the client, for the audit log and the rate
     * limit by address; none if absent.
     */
    Optional<List<String>> trustedProxies();

    /** Requests per second from one caller, with access=policy or kubernetes; bursts may be twice as large. */
    @WithDefault("2000")
    int callerRate();

    /**
     * The networks that members with tcp or http heartbeats may be in, as in 10.0.0.0/8. If absent: any network if
     * access is open or certificate, otherwise only this machine.
     */
    Optional<List<String>> probeNetworks();
}
