package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.LocalPortForward;
import io.groupmembership.client.KeyValues;
import io.groupmembership.client.MembershipClient;
import io.groupmembership.client.RefusedException;
import io.groupmembership.protocol.Limits;
import io.groupmembership.testing.DocsExampleFile;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application of the Spring guide, built with Java 17 from the release's libraries, on a cluster with the defaults. */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba", "java17"})
class SpringIT {
    private static final Path PAGE = Kubernetes.HOME.resolve("docs/spring.md");
    private static final String PAYMENTS = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: payments}
            spec:
              replicas: 2
              selector: {matchLabels: {app: payments}}
              template:
                metadata: {labels: {app: payments, groupmembership.io/group: payments}}
                spec: {containers: [{name: app, image: local/shop:1, ports: [{containerPort: 8080}]}]}
            """;

    @Test
    void oneApplicationCallsAnotherThroughItsBalancerAndLogsWhenItLeads(@TempDir Path directory) throws Exception {
        loadImage(directory);
        try (Namespace namespace = new Namespace("spring")) {
            namespace.apply(sample("cluster.yaml")).awaitReady("demo", 3);
            namespace.apply(PAYMENTS).apply(DocsExampleFile.read(PAGE, "shop.yaml"));
            namespace.awaitMembers("payments", 2);
            namespace.awaitMembers("shop", 1);
            String shop = pods(namespace, "shop").getFirst();
            List<String> payments = pods(namespace, "payments");
            namespace.await("the shop leads", () -> log(namespace, shop).contains("leading with token"));
            assertThat(log(namespace, shop)).contains("using Java 17");

            // without a role
            assertThat(get(namespace, shop, "/order")).doesNotContain("paid");
            namespace.await("the log has the reason", () -> log(namespace, shop).contains("answered with status 403"));

            bind(namespace, "discovery");
            namespace.await("both are called", () -> payees(namespace, shop).equals(Set.copyOf(payments)));
            assertThat(get(namespace, shop, "/actuator/health")).contains("\"status\":\"UP\"");

            // each pod joins again when its application first asks, so the lead may move until both have
            namespace.await(
                    "the first leads", () -> log(namespace, leader(namespace)).contains("leading with token"));
            String leader = leader(namespace);
            String next = payments.get(1 - payments.indexOf(leader));
            assertThat(log(namespace, next)).doesNotContain("leading");
            namespace.kubectl("annotate", "pod", leader, "groupmembership.io/drain=true");
            namespace.await("the next leads", () -> log(namespace, next).contains("leading with token"));
            assertThat(log(namespace, leader)).contains("no longer leading");
            namespace.await(
                    "only the next is called", () -> payees(namespace, shop).equals(Set.of(next)));

            keysNeedTheAnnotationAndARole(namespace, shop, next);

            namespace.apply(sample("client.yaml")
                    .replace("busybox:1", "local/shop:1")
                    .replace("args: [sleep, infinity]", "")
                    .replace(".default.", ".spring."));
            namespace.await(
                    "a pod without a sidecar calls it too",
                    () -> payees(namespace, "dashboard").equals(Set.of(next)));
        }
    }

    private static String leader(Namespace namespace) {
        return namespace.kubectl("get", "gmg", "payments", "-o", "jsonpath={.status.leader}");
    }

    private static void keysNeedTheAnnotationAndARole(Namespace namespace, String annotated, String other)
            throws Exception {
        byte[] value = new byte[Limits.VALUE_BYTES];
        try (LocalPortForward allowed = sidecar(namespace, annotated);
                LocalPortForward plain = sidecar(namespace, other)) {
            assertThatThrownBy(() -> keys(plain).get("a")).hasMessageContaining("groupmembership.io/pass-through");

            bind(namespace, "key-reader");
            namespace.await("it may read", () -> isAllowed(() -> keys(allowed).list("")));
            assertThatThrownBy(() -> keys(allowed).put("a", new byte[1])).isInstanceOf(RefusedException.class);

            bind(namespace, "key-writer");
            namespace.await("it may write", () -> isAllowed(() -> keys(allowed).put("a", value)));
            assertThat(keys(allowed).get("a").orElseThrow().value()).isEqualTo(value);
        }
    }

    private static boolean isAllowed(Callable<?> request) throws Exception {
        try {
            request.call();
            return true;
        } catch (RefusedException e) {
            return false;
        }
    }

    private static LocalPortForward sidecar(Namespace namespace, String pod) {
        return namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName(pod)
                .portForward(7117, InetAddress.getLoopbackAddress(), 0);
    }

    private static KeyValues keys(LocalPortForward sidecar) {
        return MembershipClient.builder()
                .agent("127.0.0.1:" + sidecar.getLocalPort())
                .timeout(Duration.ofMinutes(1))
                .build()
                .keys();
    }

    private static void loadImage(Path directory) throws IOException {
        String version = System.getProperty("gm.version");
        Files.writeString(
                directory.resolve("pom.xml"),
                DocsExampleFile.read(PAGE, "pom.xml").replace(">VERSION<", ">" + version + "<"));
        DocsExampleFile.save(PAGE, "src/main/java/example/Shop.java", directory);
        Kubernetes.run(
                Namespace.TIMEOUT,
                Kubernetes.HOME.resolve("tests/kubernetes/spring-image").toString(),
                version,
                directory.toString());
        Kubernetes.get().load(directory.resolve("image.tar"));
    }

    private static String sample(String name) throws IOException {
        return Files.readString(Kubernetes.HOME.resolve("deploy/samples").resolve(name));
    }

    private static void bind(Namespace namespace, String role) {
        namespace.kubectl(
                "create", "rolebinding", role, "--clusterrole=groupmembership-" + role, "--serviceaccount=spring:shop");
    }

    private static List<String> pods(Namespace namespace, String app) {
        return namespace.pods("app", app).stream()
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    private static String log(Namespace namespace, String pod) {
        return namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName(pod)
                .inContainer("app")
                .getLog();
    }

    /** Who answers four orders in a row; a failed one counts too. */
    private static Set<String> payees(Namespace namespace, String pod) {
        return Stream.generate(() -> get(namespace, pod, "/order").replace("paid at ", ""))
                .limit(4)
                .collect(Collectors.toSet());
    }

    /** With kubectl, because Fabric8 repeats a request that has failed. */
    private static String get(Namespace namespace, String pod, String path) {
        try {
            return namespace.kubectl("get", "--raw", "/api/v1/namespaces/spring/pods/" + pod + ":8080/proxy" + path);
        } catch (IllegalStateException e) {
            return "failed";
        }
    }
}
