package io.groupmembership.e2e.kubernetes;

import static io.groupmembership.e2e.kubernetes.OutsideClient.as;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.certificates.StrictPem;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.awaitility.Awaitility;

/**
 * A cluster of which nothing is said but how many nodes it has, in a namespace where pods are restricted, three pods in
 * one of its groups, and who asks it from outside.
 */
final class SecureCluster implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** What somebody may put into a namespace of their own, and what nobody can change. */
    private static final String STRANGERS_BUNDLE = """
            apiVersion: v1
            kind: ConfigMap
            metadata:
              name: groupmembership-ca.NAMESPACE.demo
              labels: {groupmembership.io/ca-of: NAMESPACE.demo}
            immutable: true
            data: {ca.crt: "none"}
            """;

    final Namespace namespace;
    final Namespace elsewhere;

    /** The paths of the group that the pods are in. */
    final String group;

    final String members;
    final List<Pod> pods;
    /** Of another namespace, and in no group. */
    final Pod stranger;

    final OutsideClient nodes;
    private final Path authorities;
    private String metricsToken = "";

    /**
     * @param name of its namespace
     * @param directory for what a pod has mounted
     */
    SecureCluster(String name, Path directory) throws Exception {
        namespace = new Namespace(name);
        elsewhere = new Namespace(name + "-elsewhere");
        group = "/v1/namespaces/" + name + "/groups/payments";
        members = group + "/members";
        authorities = directory.resolve("ca.crt");
        namespace.kubectl("label", "namespace", namespace.name(), "pod-security.kubernetes.io/enforce=restricted");
        namespace.apply(Manifests.cluster("demo", 3));
        // after the cluster: the operator deletes bundles of clusters that don't exist
        elsewhere.apply(STRANGERS_BUNDLE.replace("NAMESPACE", name));
        namespace.awaitReady("demo", 3);
        namespace.apply(Manifests.deployment("shop", "payments", 3)
                .replace("ports: [{containerPort: 8080}]", "securityContext: " + Manifests.RESTRICTED));
        namespace.awaitMembers("payments", 3);
        pods = namespace.pods("app", "shop");
        elsewhere.apply(Manifests.plainPod("stranger"));
        elsewhere.await(
                "the pod of another namespace is there",
                () -> !elsewhere.pods("app", "plain").isEmpty());
        stranger = elsewhere.pods("app", "plain").getFirst();
        writeAuthorities();
        nodes = OutsideClient.open(namespace, "demo", authorities, "http", "admin");
    }

    /** Of the first of the pods. */
    String token() {
        return OutsideClient.token(namespace, pods.getFirst());
    }

    String strangersToken() {
        return OutsideClient.token(elsewhere, stranger);
    }

    /** Writes down which CAs are trusted, as a kubelet does. */
    List<X509Certificate> writeAuthorities() throws IOException, GeneralSecurityException {
        String bundle = Objects.requireNonNull(namespace
                .client()
                .configMaps()
                .inNamespace(namespace.name())
                .withName(bundle())
                .get()
                .getData()
                .get("ca.crt"));
        Path draft = authorities.resolveSibling("ca.crt.new");
        Files.writeString(draft, bundle);
        Files.move(draft, authorities, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        return StrictPem.readCertificates(bundle);
    }

    /** The ConfigMap that has the CAs of the cluster. */
    String bundle() {
        return "groupmembership-ca." + namespace.name() + ".demo";
    }

    HttpRequest.Builder join(Pod pod, String podUid, String ip) throws IOException {
        Map<String, Object> body = Map.of(
                "memberId",
                pod.getMetadata().getName(),
                "address",
                ip + ":8080",
                "heartbeat",
                "udp",
                "heartbeatAddress",
                ip + ":7118",
                "instance",
                UUID.randomUUID().toString(),
                "metadata",
                Map.of("kubernetes.io/pod-uid", podUid));
        return nodes.get(members)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)));
    }

    HttpRequest.Builder join(Pod pod) throws IOException {
        return join(pod, pod.getMetadata().getUid(), pod.getStatus().getPodIP());
    }

    HttpRequest.Builder view(String token) {
        return as(token, nodes.get(group));
    }

    JsonNode view() throws IOException {
        return JSON.readTree(nodes.send(view(token())).body());
    }

    /** What must not change. On a busy machine, the nodes may not answer for some seconds. */
    String viewOfAMember() {
        JsonNode view = Awaitility.await("the nodes answer")
                .atMost(Namespace.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(this::view, answer -> answer.has("view"));
        return view.path("view").asText() + " " + view.path("members");
    }

    /** What the nodes have logged. */
    String logs() {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 3; i++) {
            lines.append(namespace.kubectl("logs", "demo-" + i));
        }
        return lines.toString();
    }

    /** The denials in the audit log, without those whose reason is that the API server did not answer. */
    List<String> denials() {
        return logs().lines()
                .filter(line -> line.contains("\"decision\":\"deny\"") && !line.contains("API server"))
                .toList();
    }

    /** Those of one node, whichever it is; asked as somebody who may read metrics, and nothing else. */
    String metrics() throws IOException {
        try (OutsideClient any = nodes.another()) {
            return any.send(as(readerOfMetrics(), any.get("/q/metrics"))).body();
        }
    }

    private String readerOfMetrics() {
        if (metricsToken.isEmpty()) {
            String role = metricsRole();
            namespace.kubectl("create", "serviceaccount", "metrics");
            namespace.apply("""
                    apiVersion: rbac.authorization.k8s.io/v1
                    kind: ClusterRole
                    metadata: {name: ROLE}
                    rules: [{apiGroups: [groupmembership.io], resources: [metrics], verbs: [get]}]
                    """.replace("ROLE", role));
            namespace.kubectl(
                    "create",
                    "clusterrolebinding",
                    role,
                    "--clusterrole=" + role,
                    "--serviceaccount=" + namespace.name() + ":metrics");
            metricsToken = namespace
                    .kubectl("create", "token", "metrics", "--audience", "groupmembership.io")
                    .strip();
        }
        return metricsToken;
    }

    private String metricsRole() {
        return namespace.name() + "-metrics";
    }

    /** Of all lines of a metric. */
    static double sum(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    String heartbeatSecrets() {
        String lines = namespace.kubectl("get", "secret", "demo-heartbeat", "-o", "jsonpath={.data.heartbeat}");
        return new String(Base64.getDecoder().decode(lines.strip()), StandardCharsets.US_ASCII).strip();
    }

    @Override
    public void close() {
        namespace.kubectl("delete", "clusterrole,clusterrolebinding", metricsRole(), "--ignore-not-found");
        nodes.close();
        namespace.close();
        elsewhere.close();
    }
}
