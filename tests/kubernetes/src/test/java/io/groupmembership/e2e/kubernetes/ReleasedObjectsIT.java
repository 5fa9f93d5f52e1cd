package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Today's operator takes over a namespace as each release has left it: its resources, the objects that its operator made,
 * and its volumes. The script in src/test/resources/released recorded them.
 */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class ReleasedObjectsIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Path RELEASED = Kubernetes.HOME.resolve("tests/kubernetes/src/test/resources/released");

    /** The operator may replace other objects, but these have what users would lose. */
    private static final Set<String> KEPT_KINDS =
            Set.of("GroupMembershipCluster", "Group", "Secret", "PersistentVolumeClaim", "Service", "ServiceAccount");

    @TempDir
    Path directory;

    private final Kubernetes kubernetes = Kubernetes.get();

    /** The restored objects, by their recorded UIDs. */
    private final Map<String, JsonNode> restored = new HashMap<>();

    @ParameterizedTest
    @ValueSource(strings = {"5302b4e", "378d585c", "fcad2efe", "e6671448", "940d24bf", "a54b91c6", "bbe56507"})
    void aNamespaceOfAReleaseOpensWholeAlsoWhileOneNodeIsDown(String commit) throws IOException {
        kubernetes.assumeOurImage();
        Kubernetes.run(
                Namespace.TIMEOUT,
                "tar",
                "-xzf",
                RELEASED.resolve(commit + ".tar.gz").toString(),
                "-C",
                directory.toString());
        try (Namespace shop = new Namespace("released-" + commit)) {
            List<ObjectNode> objects = JSON.readerForListOf(ObjectNode.class)
                    .readValue(directory.resolve("objects.json").toFile());
            SystemDeployment operator = SystemDeployment.named(kubernetes, "groupmembership-operator");
            operator.scale(0);
            try {
                objects.stream()
                        .sorted(Comparator.comparing(
                                object -> object.at("/metadata").has("ownerReferences")))
                        .forEach(object -> restore(shop, object));
                provideVolume(shop, "data-demo-0");
                provideVolume(shop, "data-demo-2");
            } finally {
                operator.restore();
            }

            assertHasItsData(shop);

            provideVolume(shop, "data-demo-1");

            shop.awaitReady("demo", 3);
            shop.assertRaftConfiguration("demo", 3);
            String pod = shop.pods("app", "shop").getFirst().getMetadata().getName();
            shop.await(
                    "the Service leads to the new member",
                    () -> shop.endpoints("payments").equals(Set.of(pod)));
            assertHasItsData(shop);
            restored.values().stream()
                    .filter(object -> KEPT_KINDS.contains(object.get("kind").asText()))
                    .forEach(object -> assertIsKept(shop, object));
        }
    }

    /** Keeps the status and the field managers, which the operator's migrations read. */
    private void restore(Namespace shop, ObjectNode object) {
        ObjectNode metadata = object.withObjectProperty("metadata");
        String uid = metadata.get("uid").asText();
        String kind = object.get("kind").asText();
        metadata.remove(List.of("uid", "resourceVersion"));
        if (metadata.get("name").asText().equals("default")) {
            return; // Kubernetes creates this account
        }
        for (JsonNode owner : metadata.path("ownerReferences")) {
            Optional.ofNullable(restored.get(owner.get("uid").asText()))
                    .ifPresent(known -> ((ObjectNode) owner).set("uid", known.at("/metadata/uid")));
        }
        switch (kind) {
            case "Service" -> {
                if (!object.at("/spec/clusterIP").asText().equals("None")) {
                    object.withObjectProperty("spec").remove(List.of("clusterIP", "clusterIPs"));
                }
            }
            case "PersistentVolumeClaim" -> {
                object.withObjectProperty("spec")
                        .put(
                                "volumeName",
                                shop.name() + "-" + metadata.get("name").asText());
                metadata.withObjectProperty("annotations").remove(List.of("pv.kubernetes.io/bind-completed"));
            }
            default -> {}
        }
        JsonNode created = parse(kubernetes.feedKubectl(object.toString(), "create", "-f", "-", "-o", "json"));
        restored.put(uid, created);
        if (kind.startsWith("Group")) {
            shop.kubectl(
                    "patch",
                    kind,
                    metadata.get("name").asText(),
                    "--subresource=status",
                    "--type=merge",
                    "-p",
                    "{\"status\":" + object.get("status") + "}");
        }
    }

    private void provideVolume(Namespace shop, String claim) {
        String name = shop.name() + "-" + claim;
        String path = "/var/lib/volumes/" + name;
        Kubernetes.docker(
                "cp",
                directory.resolve(claim).toString(),
                kubernetes.server().orElseThrow().containerId() + ":" + path);
        kubernetes.onServer("chown", "-R", "65532:65532", path);
        kubernetes.feedKubectl("""
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: %s}
                spec:
                  capacity: {storage: 2Gi}
                  accessModes: [ReadWriteOnce]
                  storageClassName: local
                  claimRef: {namespace: %s, name: %s}
                  local: {path: %s}
                  nodeAffinity:
                    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]}
                """.formatted(name, shop.name(), claim, path), "create", "-f", "-");
    }

    private static void assertHasItsData(Namespace shop) {
        String api = "/v1/namespaces/" + shop.name();
        assertThat(shop.get("demo", api + "/kv/kept").path("written").asText()).isEqualTo("before");
        assertThat(shop.get("demo", api + "/groups/payments/policy")
                        .path("maxMembers")
                        .asInt())
                .isEqualTo(17);
        assertThat(shop.get("demo", "/v1/nodes").path("formatLevel").asInt()).isGreaterThanOrEqualTo(8);
    }

    private static void assertIsKept(Namespace shop, JsonNode before) {
        String kind = before.get("kind").asText();
        String name = before.at("/metadata/name").asText();
        JsonNode now = parse(shop.kubectl("get", kind, name, "-o", "json"));
        assertThat(now.at("/metadata/uid")).as("%s %s", kind, name).isEqualTo(before.at("/metadata/uid"));
        if (kind.startsWith("Group")) {
            assertThat(now.get("spec")).as("%s %s", kind, name).isEqualTo(before.get("spec"));
        }
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
