package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.k3s.K3sContainer;

/** The tests never contact the cluster of the user's shell. A listener takes its place, and counts connections. */
@Tag("long")
@Needs({"docker", "apt", "musl", "go-or-micromamba"})
class ForeignClusterIT {
    private final AtomicInteger connections = new AtomicInteger();
    private ServerSocket listener;
    private String url;
    private Path home;
    private Path kubeconfig;

    @BeforeEach
    void aUserWithACluster(@TempDir Path directory) throws IOException {
        listener = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        Thread.startVirtualThread(this::countConnections);
        url = "http://127.0.0.1:" + listener.getLocalPort();
        home = directory;
        kubeconfig =
                Files.writeString(Files.createDirectory(home.resolve(".kube")).resolve("config"), """
                apiVersion: v1
                kind: Config
                current-context: default
                clusters: [{name: default, cluster: {server: "%s"}}]
                contexts: [{name: default, context: {cluster: default}}]
                """.formatted(url));
    }

    @AfterEach
    void close() throws IOException {
        listener.close();
    }

    @Test
    void theTestsStartTheirOwnKubernetesAndSaySo() {
        assertThat(runClients("")).contains("Starting a Kubernetes", "node/server");
        assertThat(connections).hasValue(0);
    }

    @Test
    void theTestsRefuseAKubeconfigThatDoesNotExist() {
        assertThatThrownBy(() -> runClients("missing")).hasMessageContaining("missing is not a file");
        assertThat(connections).hasValue(0);
    }

    @Test
    void onlyTheKubeconfigOfOurRunningContainerIsOurs() throws IOException {
        Path ours = home.resolve("our config");
        String id;
        try (K3sContainer server = Kubernetes.newServer()) {
            server.start();
            id = server.getContainerId();
            String address = Kubernetes.docker(
                            "inspect", "-f", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", id)
                    .strip();
            String inside = Kubernetes.docker("exec", id, "cat", "/etc/rancher/k3s/k3s.yaml");
            Files.writeString(ours, inside.replace("127.0.0.1", address));
            Path redirected =
                    Files.writeString(home.resolve("redirected"), inside.replace("https://127.0.0.1:6443", url));

            assertThat(owns(id, ours.toString())).isEqualTo("0");
            for (String other : List.of(kubeconfig.toString(), redirected.toString(), ours + ":" + kubeconfig, "")) {
                assertThat(owns(id, other)).as(other).isEqualTo("1");
            }
        }
        assertThat(owns(id, ours.toString())).isEqualTo("1");
        assertThat(connections).hasValue(0);
    }

    /** Returns what {@code cluster owns} prints, followed by its exit code. */
    private static String owns(String container, String file) {
        return Kubernetes.run(
                Namespace.TIMEOUT,
                "sh",
                "-c",
                "GM_KUBE_NAME=$1 \"$0\" owns \"$2\" 2>&1; printf $?",
                Kubernetes.HOME.resolve("tests/kubernetes/cluster").toString(),
                container,
                file);
    }

    private String runClients(String testKubeconfig) {
        return Kubernetes.run(
                Namespace.TIMEOUT,
                "env",
                "GM_TEST_KUBECONFIG=" + testKubeconfig,
                "GM_KUBERNETES_IMAGE=" + Kubernetes.image(),
                "GM_HELM=" + new Helm().program(),
                "HOME=" + home,
                "KUBECONFIG=" + kubeconfig,
                "KUBERNETES_MASTER=" + url,
                "HELM_KUBEAPISERVER=" + url,
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Dgm.home=" + Kubernetes.HOME,
                "-Dgm.server-file=" + home.resolve("server"),
                "-cp",
                System.getProperty("java.class.path"),
                Clients.class.getName(),
                home.toString());
    }

    private void countConnections() {
        while (!listener.isClosed()) {
            try (Socket _ = listener.accept()) {
                connections.incrementAndGet();
            } catch (IOException e) {
                // the test has closed the listener
            }
        }
    }

    /** Uses each kind of client as a test does, in a process with the user's environment. */
    static final class Clients {
        private Clients() {}

        public static void main(String[] arguments) throws IOException {
            Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
                failure.printStackTrace();
                System.exit(1);
            });
            Kubernetes kubernetes = Kubernetes.get();
            Workstation workstation = Workstation.of(kubernetes, Path.of(arguments[0]));
            System.out.println(kubernetes.kubectl("get", "nodes", "-o", "name"));
            kubernetes.client().nodes().list();
            new Helm().run("list", "--kubeconfig=" + workstation.kubeconfig());
            workstation.gm("check", "kubernetes");
            // the client's threads would keep the process alive
            System.exit(0);
        }
    }
}
