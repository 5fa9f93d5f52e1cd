package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.api.model.Secret;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/**
 * The ready nodes of a cluster, which a test calls as an administrator, over TLS and through a port of the machine.
 * kube-proxy chooses the node for each connection.
 */
final class ClusterNodes implements Nodes {
    private final NodeApi outside;

    ClusterNodes(Namespace namespace, String cluster) {
        OutsidePorts ports = OutsidePorts.open(namespace, cluster, "http");
        try {
            this.outside = new NodeApi(
                    URI.create("https://" + ports.machine() + ":" + ports.port("http")),
                    OutsideClient.httpClient(OutsideClient.context(copyAdminCertificate(namespace, cluster))));
        } catch (IOException | TlsException | GeneralSecurityException e) {
            throw new IllegalStateException("can't use the administrator's certificate of " + cluster, e);
        }
        // This waits until kube-proxy knows the port.
        get("/v1/groups");
    }

    private static TlsFiles copyAdminCertificate(Namespace namespace, String cluster) throws IOException {
        Secret secret = namespace
                .client()
                .secrets()
                .inNamespace(namespace.name())
                .withName(cluster + "-operator-tls")
                .require();
        Path directory = Files.createTempDirectory("administrator");
        directory.toFile().deleteOnExit();
        for (Map.Entry<String, String> file : secret.getData().entrySet()) {
            Files.write(directory.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue()))
                    .toFile()
                    .deleteOnExit();
        }
        return TlsFiles.in(directory);
    }

    /** Waits until a node is available, and returns its answer, which is missing if the status is 404. */
    JsonNode get(String path) {
        Answer answer = Awaitility.await("a node answers GET " + path)
                .atMost(Namespace.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> outside.get(path), one -> one.status() != 503);
        assertThat(answer.status()).as("GET %s: %s", path, answer).isIn(200, 404);
        try {
            return answer.status() == 404 ? MissingNode.getInstance() : answer.json();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As host:port. It accepts connections, so made-up members can name it for their heartbeats. */
    String address() {
        return outside.base().getAuthority();
    }

    /** Returns the line of a cluster's spec that lets its nodes send heartbeats to {@link #address}. */
    static String probeNetworksSpec(Namespace namespace) {
        return "env: [{name: GM_PROBE_NETWORKS, value: " + OutsidePorts.findMachine(namespace) + "/32}]";
    }

    @Override
    public List<NodeApi> apis() {
        return List.of(outside);
    }

    void disconnect() {
        outside.client().shutdownNow();
    }
}
