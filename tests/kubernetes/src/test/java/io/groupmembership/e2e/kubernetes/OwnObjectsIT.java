package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Users own their Groups: a chart can contain one, and a namespace can be restored, also under another name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class OwnObjectsIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Velero's order: some kinds first, the rest by name. */
    private static final String KINDS =
            "persistentvolumeclaims,serviceaccounts,secrets,configmaps,pods,replicasets,services,"
                    + "controllerrevisions,deployments,gmc,gmg,poddisruptionbudgets,rolebindings,statefulsets";

    @TempDir
    static Path directory;

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Helm helm = new Helm();
    private Namespace shop = new Namespace("own-shop");
    private Workstation workstation;

    @BeforeAll
    void aClusterAndAChart() throws IOException {
        workstation = Workstation.of(kubernetes, directory);
        Path templates = Files.createDirectories(directory.resolve("cart/templates"));
        Files.writeString(templates.resolveSibling("Chart.yaml"), "{apiVersion: v2, name: cart, version: 1.0.0}");
        Files.writeString(
                templates.resolve("app.yaml"),
                Manifests.servers("cart", "cart", 1).replace("APPLICATION_IMAGE", kubernetes.applicationImage()));
        Files.writeString(
                templates.resolve("group.yaml"),
                "{{ if .Values.group }}\n" + Manifests.groupWithService("cart") + "{{ end }}");
        shop.apply(Manifests.cluster("demo", 1));
        shop.awaitReady("demo", 1);
    }

    @AfterAll
    void close() {
        shop.close();
    }

    private void helm(String... arguments) {
        helm.run(Stream.concat(
                        Stream.of(arguments),
                        Stream.of(
                                "-n",
                                shop.name(),
                                "--kubeconfig",
                                workstation.kubeconfig().toString()))
                .toArray(String[]::new));
    }

    private static void awaitTraffic(Namespace namespace) {
        namespace.await("the leader's Service leads to the pod", () -> {
            List<String> pods = namespace.pods("app", "cart").stream()
                    .map(pod -> pod.getMetadata().getName())
                    .toList();
            return pods.size() == 1 && namespace.endpoints("cart-leader").equals(Set.copyOf(pods));
        });
        namespace.awaitCondition("cart", "LeaderServiceBound", "^True");
    }

    @Test
    @Order(1)
    void aChartAdoptsItsGroupAndIsInstalledAgainWithoutOptions() {
        String chart = directory.resolve("cart").toString();
        helm("install", "cart", chart);
        shop.awaitMembers("cart", 1);

        helm("upgrade", "cart", chart, "--set", "group=true", "--take-ownership");
        awaitTraffic(shop);

        helm("uninstall", "cart");
        shop.await(
                "the pod is gone",
                () -> shop.kubectl("get", "pods", "-l", "app=cart").isBlank());
        assertThat(shop.group("cart").isMissingNode()).isTrue();
        helm("install", "cart", chart, "--set", "group=true");
        awaitTraffic(shop);

        assertThat(shop.group("cart").path("spec").has("clusterRef")).isFalse();
        assertThat(shop.group("cart").at("/status/cluster").asText()).isEqualTo("own-shop/demo");
    }

    @Test
    @Order(2)
    void groupsOfOlderOperatorsCanBeReplacedAndGoWhenTheyAreEmpty() {
        String group = "{apiVersion: groupmembership.io/v1alpha1, kind: Group, metadata: {name: %s}, spec: {%s}}";
        String written = "clusterRef: {name: demo, namespace: own-shop}";
        shop.apply(group.formatted("mine", written));
        shop.awaitCondition("mine", "Ready", "^True");
        kubernetes.feedKubectl(group.formatted("mine", "maxMembers: 5"), "-n", shop.name(), "replace", "-f", "-");

        String generated = "old, labels: {app.kubernetes.io/managed-by: operator.groupmembership.io},"
                + " annotations: {groupmembership.io/auto-created: 'true'}";
        kubernetes.feedKubectl(group.formatted(generated, written), "-n", shop.name(), "create", "-f", "-");
        shop.awaitCondition("old", "Ready", "^True .*deletes it 10 minutes after");
        assertThat(shop.group("old").at("/metadata/labels")).isEmpty();

        // five seconds before its time, so that the operator's timer deletes it
        Instant emptied = Instant.now().minusSeconds(595).truncatedTo(ChronoUnit.SECONDS);
        String patch = "{\"status\":{\"changedAt\":\"" + emptied + "\"}}";
        shop.kubectl("patch", "gmg", "mine", "old", "--subresource=status", "--type=merge", "-p", patch);
        shop.await("the generated one is gone", () -> shop.group("old").isMissingNode());
        shop.kubectl("delete", "gmg", "mine");
    }

    @Test
    @Order(3)
    void aNamespaceIsRestoredBesideTheOriginalAndThenInItsPlace() throws IOException {
        awaitTraffic(shop);
        JsonNode objects = JSON.readTree(shop.kubectl("get", KINDS, "-o", "json"));
        List<String> volumes = copyVolume(2);
        JsonNode before = shop.group("cart").path("status");
        String clusterId = shop.cluster("demo").getStatus().clusterId();
        String pod = before.path("leader").asText();

        try (Namespace staging = new Namespace("own-staging")) {
            restore(objects, staging, volumes.getFirst());
            assertThat(staging.group("cart").at("/status/leader").asText())
                    .as("the restored pod")
                    .isEqualTo(pod);
            staging.await(
                    "the copy has none of the original's members",
                    () -> Integer.valueOf(1)
                            .equals(staging.cluster("demo").getStatus().members()));
        }
        assertThat(shop.group("cart").at("/status/view")).as("of the original").isEqualTo(before.path("view"));

        shop.kubectl("delete", "pvc", "--all", "--wait=false");
        shop.close();
        shop = new Namespace("own-shop");
        restore(objects, shop, volumes.getLast());
        assertThat(shop.cluster("demo").getStatus().clusterId()).isEqualTo(clusterId);
        assertThat(shop.kubectl(
                        "get", "secret", "demo-ca", "demo-heartbeat", "-o", "jsonpath={..ownerReferences[*].name}"))
                .isEqualTo("demo demo");
    }

    /** Takes snapshots of the node's volume, and returns the names of the new volumes. */
    private List<String> copyVolume(int copies) throws IOException {
        String name = shop.kubectl("get", "pvc", "data-demo-0", "-o", "jsonpath={.spec.volumeName}");
        ObjectNode volume = (ObjectNode) JSON.readTree(kubernetes.kubectl("get", "pv", name, "-o", "json"));
        String path = volume.at("/spec/local/path").asText();
        List<String> names =
                Stream.generate(() -> "copy-" + UUID.randomUUID()).limit(copies).toList();
        shop.signal("demo-0", "node", "SIGSTOP");
        try {
            names.forEach(copy -> kubernetes.onServer("cp", "-a", path, path + copy));
        } finally {
            shop.signal("demo-0", "node", "SIGCONT");
        }
        for (String copy : names) {
            volume.putObject("metadata").put("name", copy);
            volume.withObject("/spec/local").put("path", path + copy);
            // reserved, so that no other claim takes it
            volume.withObject("/spec")
                    .putObject("claimRef")
                    .put("namespace", copy.equals(names.getFirst()) ? "own-staging" : "own-shop")
                    .put("name", "data-demo-0");
            kubernetes.feedKubectl(volume.toString(), "create", "-f", "-");
        }
        return names;
    }

    /** Creates the objects as Velero does, and waits until the application works. */
    private void restore(JsonNode objects, Namespace into, String volume) {
        List<String> failures = new ArrayList<>();
        for (JsonNode object : objects.path("items")) {
            try {
                into.client()
                        .resource(asRestored(object, volume).toString())
                        .inNamespace(into.name())
                        .create();
            } catch (KubernetesClientException e) {
                // Velero skips what exists, which loses nothing if the operator or Kubernetes owns it
                if (e.getCode() != 409 || object.path("kind").asText().equals("Group")) {
                    failures.add(e.getMessage());
                }
            }
        }
        assertThat(failures).isEmpty();
        into.awaitReady("demo", 1);
        awaitTraffic(into);
    }

    private static JsonNode asRestored(JsonNode original, String volume) {
        ObjectNode object = original.deepCopy();
        object.remove("status");
        object.withObject("/metadata").retain("name", "labels", "annotations");
        object.withObject("/metadata/labels").put("velero.io/restore-name", "test");
        switch (object.path("kind").asText()) {
            case "PersistentVolumeClaim" -> {
                object.withObject("/metadata").remove("annotations");
                object.withObject("/spec").put("volumeName", volume);
            }
            case "Pod" -> object.withObject("/spec").remove(List.of("nodeName", "priority"));
            case "Service" -> {
                if (!object.at("/spec/clusterIP").asText().equals("None")) {
                    object.withObject("/spec").remove(List.of("clusterIP", "clusterIPs"));
                }
            }
            default -> {}
        }
        return object;
    }
}
