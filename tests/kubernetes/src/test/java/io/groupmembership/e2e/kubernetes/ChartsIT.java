package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.testing.DocsExampleFile;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guide to charts works as it is written, with Helm's own chart and a real Pushgateway, while requests flow. */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class ChartsIT {
    private static final Path PAGE = Kubernetes.HOME.resolve("docs/charts.md");

    private final Kubernetes kubernetes = Kubernetes.get();

    @TempDir
    Path directory;

    @Test
    void theProgramRunsOnceThroughFailoverUpgradesAndARollback() throws Exception {
        Iterator<String> blocks = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .iterator();
        prepare();
        AtomicLong maxCopies = new AtomicLong();
        try (Namespace namespace = new Namespace("charts");
                ScheduledExecutorService counter = Executors.newSingleThreadScheduledExecutor()) {
            namespace.apply(Manifests.cluster("demo", 1)).awaitReady("demo", 1);
            var _ = counter.scheduleWithFixedDelay(
                    () -> maxCopies.accumulateAndGet(copies(), Math::max), 0, 100, TimeUnit.MILLISECONDS);
            type("kubectl config set-context --current --namespace charts");

            assertThat(type(blocks.next())).contains("[\"/bin/pushgateway\"]");
            ServiceProber requests = runWithoutAStandby(namespace);
            assertThat(type(blocks.next())).contains("STATUS: deployed");
            requests.awaitAnswers();
            requests.during("chart: the leader is deleted", () -> type(blocks.next()));
            requests.during("chart: a good upgrade", () -> type(blocks.next()));
            List<String> good = pods(namespace, "2");
            assertThat(good).hasSize(2);

            requests.during(
                    "chart: a broken upgrade",
                    () -> assertThatThrownBy(() -> type(blocks.next())).hasMessageContaining("UPGRADE FAILED"));
            assertThat(pods(namespace, "2")).isEqualTo(good);
            requests.during(
                    "chart: the rollback",
                    () -> assertThat(type(blocks.next()))
                            .contains("TrialFailed", "container web exited with code 127"));
            assertThat(pods(namespace, "2")).isEqualTo(good);
            assertThat(namespace.endpoints("web")).hasSize(1);

            requests.during("chart: the way out", () -> type(blocks.next()));
            assertThat(namespace.kubectl("get", "service", "web", "-o", "yaml"))
                    .doesNotContain("groupmembership.io", "publishNotReadyAddresses");
            assertThat(namespace.endpoints("web"))
                    .isEqualTo(Set.copyOf(pods(namespace, "1")))
                    .hasSize(1);

            type("kubectl delete group web; kubectl annotate service web groupmembership.io/leader-of=web");
            namespace.await(
                    "a forgotten annotation is named",
                    () -> namespace
                            .kubectl("events", "--for", "service/web")
                            .contains("kubectl annotate service -n charts web groupmembership.io/leader-of-"));
        }
        assertThat(maxCopies).hasValue(1);
        assertThat(type(blocks.next())).contains("replicas: 2");
        assertThat(blocks.hasNext()).isFalse();
    }

    /** Measures an upgrade with one replica that is recreated, and scales it to zero. */
    private ServiceProber runWithoutAStandby(Namespace namespace) {
        type("""
    helm create web
    sed -n '/^image:/,$p' values.yaml >plain.yaml
    helm install web ./web -f plain.yaml --set readinessProbe.periodSeconds=1 --wait
    kubectl patch deployment web -p 'spec: {strategy: {type: Recreate, rollingUpdate: null}}'
    """);
        ServiceProber requests = ServiceProber.start(namespace, "web", "9091/-/ready");
        requests.during(
                "plain chart: a good upgrade",
                () -> type("helm upgrade web ./web --reuse-values --set-string image.tag=2 --wait"));
        type("""
    helm upgrade web ./web --reuse-values --set replicaCount=0
    kubectl wait --for=delete pod -l app.kubernetes.io/name=web --timeout=5m
    kubectl patch deployment web -p 'spec: {strategy: {type: RollingUpdate}}'
    """);
        return requests;
    }

    private void prepare() throws IOException {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Kubernetes.run(
                Namespace.TIMEOUT,
                Kubernetes.HOME.resolve("tests/kubernetes/pushgateway-images").toString(),
                directory.toString());
        Stream.of("1", "2", "broken").forEach(tag -> kubernetes.load(directory.resolve(tag + ".tar")));
        Kubernetes.docker("load", "-i", directory.resolve("1.tar").toString());
        Workstation.of(kubernetes, bin);
        Files.createSymbolicLink(bin.resolve("helm"), new Helm().program());
        DocsExampleFile.save(PAGE, "values.yaml", directory);
        DocsExampleFile.save(PAGE, "two-replicas/plugin.yaml", directory);
    }

    private String type(String commands) {
        String output = Kubernetes.run(
                Namespace.TIMEOUT,
                "env",
                "-C",
                directory.toString(),
                "HOME=" + directory,
                "XDG_DATA_HOME=" + directory,
                "KUBECONFIG=" + directory.resolve("bin/kubeconfig"),
                "PATH=" + directory.resolve("bin") + ":" + System.getenv("PATH"),
                "bash",
                "-ec",
                commands);
        System.out.println(commands + output);
        return output;
    }

    /** The processes of containers are among those of this machine. Only root may see their executables. */
    private static long copies() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").startsWith("/bin/pushgateway"))
                .count();
    }

    private static List<String> pods(Namespace namespace, String tag) {
        return namespace.pods("app.kubernetes.io/name", "web").stream()
                .filter(pod ->
                        pod.getSpec().getContainers().getFirst().getImage().endsWith(":" + tag))
                .map(pod -> pod.getMetadata().getName())
                .sorted()
                .toList();
    }
}
