package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster goes through the changes that need an overlap, each beside a drain and with a restart of the operator. A
 * command runs on the leader of a group all the time, and a client writes keys.
 */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class ChangesIT {
    private static final String KEYS = "/v1/namespaces/changes/kv";

    @TempDir
    private Path directory = Path.of("");

    private final Kubernetes kubernetes = Kubernetes.get();
    private final SystemDeployment operator = SystemDeployment.operator();
    private final Namespace namespace = new Namespace("changes");
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    @AfterEach
    void close() {
        operator.set("GM_CERTIFICATE_TRUST_WAIT-");
        namespace.close();
    }

    @Test
    void theCommandRunsThroughEveryChangeAndNoWriteIsLost() throws Exception {
        operator.set("GM_CERTIFICATE_TRUST_WAIT=" + (kubernetes.runsOurImage() ? "20s" : "150s"));
        namespace.apply(Manifests.cluster("demo", 3, "security: {access: open}"));
        Path theirs = createSecrets();
        namespace.awaitReady("demo", 3);
        WriterPods writers = new WriterPods(namespace);
        long token = writers.last().token();
        createPodWithoutToken();
        String ours = authorities();
        Path both = Files.writeString(directory.resolve("both.crt"), ours + Files.readString(theirs));
        namespace.kubectl("create", "rolebinding", "writer", "--clusterrole=edit", "--serviceaccount=changes:default");
        String bearer = namespace
                .kubectl("create", "token", "default", "--audience=groupmembership.io")
                .strip();
        try (OutsideClient nodes = OutsideClient.open(namespace, "demo", both, "http");
                ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor()) {
            var _ = client.scheduleWithFixedDelay(() -> write(nodes, bearer), 0, 1, TimeUnit.SECONDS);

            patch("{\"access\": \"kubernetes\"}");
            namespace.awaitClusterCondition("demo", "Refused", "MembersLackToken: .*access stays open.*: changes/old$");
            assertThat(nodes.status(nodes.get(KEYS))).isEqualTo(200);
            namespace.kubectl("delete", "pod", "old");
            finishBesideADrain();
            assertThat(nodes.status(nodes.get(KEYS))).isEqualTo(401);

            patch("{\"nodeSecretName\": \"my-nodes\", \"operatorSecretName\": \"my-operator\"}");
            finishBesideADrain();
            assertThat(authorities()).isEqualToIgnoringWhitespace(Files.readString(theirs));

            patch("{\"nodeSecretName\": null, \"operatorSecretName\": null}");
            finishBesideADrain();
            assertThat(authorities()).isEqualTo(ours);

            client.shutdown();
            for (String key : acknowledged) {
                assertThat(nodes.status(OutsideClient.as(bearer, nodes.get(KEYS + "/" + key))))
                        .isEqualTo(200);
            }
        }
        System.out.println(acknowledged.size() + " writes were acknowledged");
        assertThat(acknowledged).isNotEmpty();
        assertThat(writers.since(token).stream().map(WriterPods.Line::token).distinct())
                .containsExactly(token);
        assertThat(namespace.kubectl("logs", "-l", "app=writers", "-c", "groupmembership", "--tail=-1"))
                .doesNotContain("fenced", "none of the CAs");
        assertThat(namespace.kubectl("get", "events")).doesNotContain("QuorumLost");
    }

    private void write(OutsideClient nodes, String bearer) {
        String key = UUID.randomUUID().toString();
        HttpRequest.Builder put = nodes.get(KEYS + "/" + key).PUT(HttpRequest.BodyPublishers.ofString("value"));
        if (nodes.status(OutsideClient.as(bearer, put)) == 201) {
            acknowledged.add(key);
        }
    }

    private void patch(String security) {
        System.out.println(Instant.now() + ": security becomes " + security);
        namespace.kubectl("patch", "gmc/demo", "--type=merge", "-p", "{\"spec\": {\"security\": " + security + "}}");
    }

    /** Asks for the eviction of the leader as soon as the operator has taken a node, until it is accepted. */
    private void finishBesideADrain() {
        namespace.awaitClusterCondition("demo", "Ready", "^False NodesStarting");
        String leader =
                Objects.requireNonNullElse(namespace.cluster("demo").getStatus().leader(), "demo-0");
        String eviction =
                "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"" + leader + "\"}}";
        String path = "/api/v1/namespaces/changes/pods/" + leader + "/eviction";
        namespace.await("the eviction of " + leader + " is accepted", () -> {
            try {
                return kubernetes
                        .feedKubectl(eviction, "create", "--raw", path, "-f", "-")
                        .contains("Success");
            } catch (IllegalStateException refused) {
                return false;
            }
        });
        operator.scale(0);
        operator.restore();
        namespace.awaitReady("demo", 3);
    }

    private String authorities() {
        return namespace.kubectl(
                "get", "configmap", "groupmembership-ca.changes.demo", "-o", "jsonpath={.data.ca\\.crt}");
    }

    /** Returns the file of their CA. */
    private Path createSecrets() throws IOException {
        Path files = directory.resolve("certs");
        Workstation.of(kubernetes, directory)
                .gm(
                        "certs",
                        "init",
                        "--nodes=1",
                        "--host=*.demo-nodes.changes.svc",
                        "--host=demo.changes.svc",
                        "--directory=" + files);
        Map.of("my-nodes", "node-1", "my-operator", "admin")
                .forEach((secret, from) ->
                        namespace.kubectl("create", "secret", "generic", secret, "--from-file=" + files.resolve(from)));
        return files.resolve("ca.crt");
    }

    /** As the webhook of fcad2efe has made it. */
    private void createPodWithoutToken() {
        String manifest = Manifests.plainPod("old")
                .replace("app: plain", "groupmembership.io/group: old")
                .replace("APPLICATION_IMAGE", kubernetes.applicationImage());
        Pod pod = namespace.client().getKubernetesSerialization().unmarshal(manifest, Pod.class);
        Pod injected = namespace
                .client()
                .pods()
                .inNamespace("changes")
                .resource(pod)
                .dryRun()
                .create();
        injected.getSpec()
                .getInitContainers()
                .forEach(sidecar ->
                        sidecar.getEnv().removeIf(variable -> variable.getName().equals("GM_TOKEN_FILE")));
        namespace.client().resource(injected).create();
        namespace.awaitMembers("old", 1);
    }
}
