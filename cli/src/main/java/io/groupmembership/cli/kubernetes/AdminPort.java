package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.kubernetes.Kubectl.Forwarded;
import io.groupmembership.cli.kubernetes.KubernetesOptions.ObjectName;
import io.groupmembership.cli.show.Json;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The admin port of a node on Kubernetes, called with the operator's certificate. */
public record AdminPort(URI server, Connector connector, Process forward) implements AutoCloseable {
    private record Secret(Map<String, String> data) {}

    /**
     * Opens the admin port of a node that answered the operator's last request.
     *
     * @param named the value of --kubernetes
     */
    public static AdminPort ofAnyNode(Kubectl kubectl, String named) throws IOException {
        ObjectName name = ObjectName.parse("--kubernetes", named);
        ClusterObject cluster = new ClusterPoller(kubectl, name, _ -> {}).fetch();
        ClusterObject.Node node = cluster.status().nodes().stream()
                .filter(one -> "leader".equals(one.role()) || "follower".equals(one.role()))
                .findFirst()
                .orElseThrow(() -> new CliFailure(
                        ExitCode.UNAVAILABLE,
                        "no node of " + cluster.name() + " answers: "
                                + cluster.ready().message()));
        return open(kubectl, cluster, node.nodeId());
    }

    static AdminPort open(Kubectl kubectl, ClusterObject cluster, String nodeId) throws IOException {
        String namespace = cluster.metadata().namespace();
        boolean tls = !cluster.spec().security().transport().equals("plain");
        Connector connector = tls ? asOperator(kubectl, cluster) : Connector.PLAIN;
        Forwarded forwarded = kubectl.forward(
                namespace,
                "pod/" + nodeId,
                0,
                NodePorts.ofBase(NodePorts.DEFAULT_BASE).admin());
        return new AdminPort(KubernetesCluster.server(tls, forwarded.port()), connector, forwarded.process());
    }

    private static Connector asOperator(Kubectl kubectl, ClusterObject cluster) throws IOException {
        String namespace = cluster.metadata().namespace();
        String name = cluster.metadata().name();
        String secretName =
                Objects.requireNonNullElse(cluster.spec().security().operatorSecretName(), name + "-operator-tls");
        Secret secret = Json.read(
                kubectl.run("get", "secret/" + secretName, "-n", namespace, "-o", "json")
                        .getBytes(StandardCharsets.UTF_8),
                Secret.class);
        TlsFiles files = new TlsFiles(
                KubernetesCluster.downloadCaBundle(kubectl, namespace, name),
                Optional.of(file(secret, secretName, "tls.crt")),
                Optional.of(file(secret, secretName, "tls.key")));
        return new Connector(Optional.of(files), Optional.of(name + "." + namespace + ".svc"), Optional.empty());
    }

    /** Writes one entry of a Secret to a temporary file, which only the user can read. */
    private static Path file(Secret secret, String secretName, String key) throws IOException {
        String content = secret.data().get(key);
        if (content == null) {
            throw new CliFailure(ExitCode.ERROR, "--kubernetes: the Secret " + secretName + " has no " + key);
        }
        Path file = Files.createTempFile("gm-", key);
        file.toFile().deleteOnExit();
        return Files.write(file, Base64.getDecoder().decode(content));
    }

    @Override
    public void close() {
        forward.destroy();
    }
}
