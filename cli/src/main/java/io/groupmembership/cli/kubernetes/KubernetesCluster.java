package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.kubernetes.KubernetesOptions.ObjectName;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How to call the nodes of a cluster on Kubernetes from this machine.
 *
 * @param server a local port that is forwarded to a node while this process lives
 * @param serverName the name in the node's certificate
 * @param files the CAs to trust; empty if the nodes use plain text
 * @param token a token of the service account, valid for at least half an hour; empty if the cluster needs none
 */
public record KubernetesCluster(
        URI server, String serverName, Optional<TlsFiles> files, Optional<Supplier<String>> token) {
    private static final String AUDIENCE = "groupmembership.io";
    private static final Duration TOKEN_LIFETIME = Duration.ofHours(1);
    private static final Request ALIVE = Request.get("/q/health/live");
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    /** Calls the nodes with these credentials. */
    public Connector connector() {
        return new Connector(files, Optional.of(serverName), token);
    }

    /** @param role the ClusterRole to suggest if the account is missing */
    static KubernetesCluster find(
            Kubectl kubectl, ObjectName wanted, Optional<ObjectName> account, String role, Duration probeInterval) {
        ConnectionSpec found = ConnectionSpec.of(kubectl, wanted);
        String namespace = found.namespace();
        if (!found.open() && account.isEmpty()) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--service-account: is required, because " + namespace + "/" + wanted.name()
                            + " authenticates its callers. To create an account that may read: kubectl create serviceaccount gm"
                            + " -n " + namespace + "; kubectl create rolebinding gm -n " + namespace
                            + " --clusterrole=" + role + " --serviceaccount=" + namespace + ":gm."
                            + " On a shared cluster, do that in your own namespace, and give NAMESPACE/gm");
        }
        return connect(kubectl, found, account, probeInterval);
    }

    /** What the spec of a cluster says about calling it. */
    record ConnectionSpec(String namespace, String name, boolean tls, boolean open) {
        static ConnectionSpec of(Kubectl kubectl, ObjectName wanted) {
            String[] found = get(
                            kubectl,
                            "groupmembershipcluster/" + wanted.name(),
                            wanted.namespace(),
                            "{.metadata.namespace} {.spec.security.transport} {.spec.security.access} .")
                    .split(" ", -1);
            return new ConnectionSpec(found[0], wanted.name(), !"plain".equals(found[1]), "open".equals(found[2]));
        }
    }

    static KubernetesCluster connect(
            Kubectl kubectl, ConnectionSpec wanted, Optional<ObjectName> account, Duration probeInterval) {
        String namespace = wanted.namespace();
        boolean tls = wanted.tls();
        Optional<TlsFiles> files = tls
                ? Optional.of(new TlsFiles(
                        downloadCaBundle(kubectl, namespace, wanted.name()), Optional.empty(), Optional.empty()))
                : Optional.empty();
        Optional<Supplier<String>> token = wanted.open()
                ? Optional.empty()
                : account.map(name -> new ServiceAccountToken(kubectl, name, namespace));
        String serverName = wanted.name() + "." + namespace + ".svc";
        Connector anybody = new Connector(files, Optional.of(serverName), Optional.empty());
        int port = new PortForward(
                        kubectl,
                        namespace,
                        new NodePodChooser(kubectl, namespace, wanted.name()),
                        NodePorts.DEFAULT_BASE,
                        probeInterval)
                .open(forwarded -> ApiClient.sendOnce(anybody, server(tls, forwarded), ALIVE, ANSWER_TIMEOUT)
                        .isPresent());
        return new KubernetesCluster(server(tls, port), serverName, files, token);
    }

    static URI server(boolean tls, int port) {
        return URI.create((tls ? "https" : "http") + "://127.0.0.1:" + port);
    }

    private static String get(Kubectl kubectl, String object, Optional<String> namespace, String path) {
        String output = "jsonpath=" + path;
        return namespace
                .map(name -> kubectl.run("get", object, "-n", name, "-o", output))
                .orElseGet(() -> kubectl.run("get", object, "-o", output));
    }

    /** The ConfigMap with the CAs. */
    static String caConfigMapName(String namespace, String cluster) {
        return "groupmembership-ca." + namespace + "." + cluster;
    }

    /** Writes the CAs that the operator publishes to a file. */
    static Path downloadCaBundle(Kubectl kubectl, String namespace, String cluster) {
        String bundle = get(
                kubectl,
                "configmap/" + caConfigMapName(namespace, cluster),
                Optional.of(namespace),
                "{.data.ca\\.crt}");
        try {
            Path file = Files.createTempFile("gm-ca", ".crt");
            file.toFile().deleteOnExit();
            return Files.writeString(file, bundle);
        } catch (IOException e) {
            throw new CliFailure(ExitCode.ERROR, "--kubernetes: can't write the CAs to a file: " + e.getMessage());
        }
    }

    /** Supplies a service account's token, and renews it after half of its lifetime. */
    private static final class ServiceAccountToken implements Supplier<String> {
        private final Kubectl kubectl;
        private final ObjectName account;
        private final String namespace;
        private String token = "";
        private long madeNanos;

        ServiceAccountToken(Kubectl kubectl, ObjectName account, String clusterNamespace) {
            this.kubectl = kubectl;
            this.account = account;
            this.namespace = account.namespace().orElse(clusterNamespace);
        }

        @Override
        public synchronized String get() {
            if (token.isEmpty()
                    || System.nanoTime() - madeNanos
                            > TOKEN_LIFETIME.dividedBy(2).toNanos()) {
                madeNanos = System.nanoTime();
                token = kubectl.run(
                                "create",
                                "token",
                                account.name(),
                                "-n",
                                namespace,
                                "--audience",
                                AUDIENCE,
                                "--duration",
                                TOKEN_LIFETIME.toSeconds() + "s")
                        .strip();
            }
            return token;
        }
    }
}
