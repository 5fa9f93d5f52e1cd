import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A simulated API server for the training run. It accepts every request and token unchecked, stores objects, lists and
 * watches them, and treats every patch as a merge. It also does some of a kubelet's work: it creates the pods of
 * StatefulSets, at NETWORK.1 and up, and writes each Secret to a directory of its name. Once a pod's node is ready, it
 * reports that, and creates the file POD.ready. No test uses it: the tests run on a real Kubernetes.
 *
 * <p>Run from source, with the operator's libraries on the class path: {@code FakeKubernetes.java PORT KEYSTORE
 * PASSWORD NETWORK}.
 */
public final class FakeKubernetes {
    private record Watcher(String collection, OutputStream out) {}

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The status of each kind of review. */
    private static final Map<String, String> REVIEWS = Map.of(
            "selfsubjectrulesreviews", """
                    {"incomplete":false,"resourceRules":[{"apiGroups":["*"],"resources":["*"],"verbs":["*"]}]}""",
            "subjectaccessreviews", """
                    {"allowed":true}""",
            "tokenreviews", """
                    {"authenticated":true,"audiences":["groupmembership.io"],"user":{"username":"system:serviceaccount:default:default",
                    "extra":{"authentication.kubernetes.io/pod-name":["agent"],"authentication.kubernetes.io/pod-uid":["uid"]}}}""");

    private final Map<String, ObjectNode> objects = new TreeMap<>();
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final String network;
    private long version = 1;

    private FakeKubernetes(String network) {
        this.network = network;
    }

    public static void main(String[] arguments) throws Exception {
        char[] password = arguments[2].toCharArray();
        KeyStore keys = KeyStore.getInstance(Path.of(arguments[1]).toFile(), password);
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, password);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[0])), 64);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        FakeKubernetes kubernetes = new FakeKubernetes(arguments[3]);
        server.createContext("/", kubernetes::serve);
        server.start();
        while (true) {
            Thread.sleep(1000);
            kubernetes.runPods();
        }
    }

    private void serve(HttpExchange http) throws IOException {
        URI uri = http.getRequestURI();
        byte[] body = http.getRequestBody().readAllBytes();
        String query = String.valueOf(uri.getQuery());
        String path = uri.getPath();
        if (http.getRequestHeaders().containsKey("Upgrade")) {
            http.sendResponseHeaders(200, -1); // no web sockets: the client then watches with a plain request
            http.close();
            return;
        }
        if (query.contains("watch=true")) {
            http.getResponseHeaders().set("Content-Type", "application/json");
            http.sendResponseHeaders(200, 0);
            http.getResponseBody().write(' '); // otherwise, the response headers would wait for the first event
            http.getResponseBody().flush();
            watchers.add(new Watcher(path, http.getResponseBody()));
            return;
        }
        boolean isStatus = path.endsWith("/status");
        String name = isStatus ? path.substring(0, path.length() - "/status".length()) : path;
        JsonNode sent = body.length == 0 ? JSON.createObjectNode() : new YAMLMapper().readTree(body);
        String verdict = REVIEWS.get(path.substring(path.lastIndexOf('/') + 1));
        if (verdict != null) {
            answer(http, 201, ((ObjectNode) sent).set("status", JSON.readTree(verdict)));
            return;
        }
        synchronized (this) {
            switch (http.getRequestMethod()) {
                case "POST" -> answer(http, 201, put(name + "/" + sent.at("/metadata/name").asText(UUID.randomUUID().toString()), sent));
                case "PUT", "PATCH" -> answer(http, 200, put(name, sent));
                case "DELETE" -> {
                    ObjectNode gone = objects.remove(name);
                    if (gone != null) {
                        tell("DELETED", name, gone);
                    }
                    answer(http, 200, JSON.createObjectNode());
                }
                default -> get(http, name);
            }
        }
    }

    private void get(HttpExchange http, String path) throws IOException {
        ObjectNode object = objects.get(path);
        if (object != null) {
            answer(http, 200, object);
        } else if (path.matches("/version|/apis?")) {
            answer(http, 200, JSON.createObjectNode().put("major", "1").put("minor", "35").put("gitVersion", "v1.35.0"));
        } else if (isCollection(path)) {
            ObjectNode list = JSON.createObjectNode().put("apiVersion", "v1").put("kind", "List");
            list.putObject("metadata").put("resourceVersion", Long.toString(version));
            ArrayNode items = list.putArray("items");
            objects.forEach((key, value) -> {
                if (isIn(path, key)) {
                    items.add(value);
                }
            });
            answer(http, 200, list);
        } else {
            answer(http, 404, JSON.createObjectNode().put("kind", "Status").put("apiVersion", "v1").put("status", "Failure")
                    .put("reason", "NotFound").put("message", "not found").put("code", 404));
        }
    }

    /**
     * Whether the path ends with KIND or namespaces/NAMESPACE/KIND, after /api/VERSION or /apis/GROUP/VERSION. An
     * object's path has one more part.
     */
    private static boolean isCollection(String path) {
        return path.split("/").length % 2 == (path.startsWith("/apis/") ? 1 : 0);
    }

    /** Whether an object belongs to a collection, which is that of one namespace or of all. */
    private static boolean isIn(String collection, String key) {
        String kind = collection.substring(collection.lastIndexOf('/') + 1);
        String group = collection.replaceAll("/(namespaces/[^/]+/)?[^/]+$", "");
        return key.startsWith(group + "/")
                && key.replaceAll("/[^/]+$", "").endsWith("/" + kind)
                && (!collection.contains("/namespaces/") || key.startsWith(collection + "/"));
    }

    private ObjectNode put(String key, JsonNode sent) {
        ObjectNode before = objects.get(key);
        ObjectNode after = before == null ? JSON.createObjectNode() : before.deepCopy();
        if (sent instanceof ObjectNode object) {
            merge(after, object);
        }
        ObjectNode metadata = after.withObject("/metadata");
        metadata.put("resourceVersion", Long.toString(++version)).put("generation", 1);
        if (before == null) {
            metadata.put("uid", metadata.path("uid").asText(UUID.randomUUID().toString())).put("creationTimestamp", Instant.now().toString());
            if (!metadata.has("name")) {
                metadata.put("name", key.substring(key.lastIndexOf('/') + 1));
            }
        }
        if (after.remove("stringData") instanceof ObjectNode plain) {
            plain.properties().forEach(field -> after.withObject("/data").put(
                    field.getKey(), Base64.getEncoder().encodeToString(field.getValue().asText().getBytes(StandardCharsets.UTF_8))));
        }
        if (key.contains("/secrets/")) {
            mount(after);
        }
        if (key.contains("/statefulsets/")) {
            after.withObject("/status").put("updateRevision", "r").put("currentRevision", "r").put("observedGeneration", 1);
        }
        if (!after.equals(before)) {
            objects.put(key, after);
            tell(before == null ? "ADDED" : "MODIFIED", key, after);
        }
        return after;
    }

    private static void merge(ObjectNode into, ObjectNode from) {
        from.properties().forEach(field -> {
            if (field.getValue() instanceof ObjectNode object && into.get(field.getKey()) instanceof ObjectNode known) {
                merge(known, object);
            } else {
                into.set(field.getKey(), field.getValue());
            }
        });
    }

    private void runPods() {
        Map<String, ObjectNode> sets = new TreeMap<>();
        synchronized (this) {
            objects.forEach((key, value) -> {
                if (key.contains("/statefulsets/")) {
                    sets.put(key, value);
                }
            });
        }
        sets.forEach((key, set) -> {
            String namespace = key.replaceAll(".*/namespaces/([^/]+)/.*", "$1");
            for (int i = 0; i < set.at("/spec/replicas").asInt(); i++) {
                runPod(namespace, set, i);
            }
        });
    }

    private void runPod(String namespace, ObjectNode set, int ordinal) {
        String name = set.at("/metadata/name").asText() + "-" + ordinal;
        String address = network + "." + (ordinal + 1);
        String ready = isReady(name, address) ? "True" : "False";
        String key = "/api/v1/namespaces/" + namespace + "/pods/" + name;
        synchronized (this) {
            ObjectNode known = objects.get(key);
            if (known != null && known.at("/status/conditions/0/status").asText().equals(ready)) {
                return;
            }
            ObjectNode pod = JSON.createObjectNode().put("apiVersion", "v1").put("kind", "Pod");
            ObjectNode metadata = pod.putObject("metadata").put("name", name).put("namespace", namespace);
            ObjectNode labels = metadata.putObject("labels").put("controller-revision-hash", "r");
            if (set.at("/spec/template/metadata/labels") instanceof ObjectNode wanted) {
                labels.setAll(wanted);
            }
            metadata.putArray("ownerReferences").addObject().put("apiVersion", "apps/v1").put("kind", "StatefulSet")
                    .put("name", set.at("/metadata/name").asText()).put("uid", set.at("/metadata/uid").asText()).put("controller", true);
            pod.putObject("spec").putArray("containers").addObject().put("name", "node").put("image", "node");
            ObjectNode status = pod.putObject("status").put("phase", "Running").put("podIP", address);
            status.putArray("podIPs").addObject().put("ip", address);
            status.putArray("conditions").addObject().put("type", "Ready").put("status", ready);
            put(key, pod);
        }
    }

    private static boolean isReady(String pod, String address) {
        Path mark = Path.of(pod + ".ready");
        try {
            // curl writes the file only after a success
            return Files.exists(mark) || new ProcessBuilder("curl", "-fsk", "--noproxy", "*", "--max-time", "5", "-o", mark.toString(),
                    "https://" + address + ":7700/q/health/ready").start().waitFor() == 0;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void mount(ObjectNode secret) {
        try {
            Path directory = Files.createDirectories(Path.of(secret.at("/metadata/name").asText()));
            for (Map.Entry<String, JsonNode> file : secret.path("data").properties()) {
                Files.write(directory.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue().asText()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void tell(String type, String key, ObjectNode object) {
        for (Watcher watcher : watchers) {
            if (isIn(watcher.collection(), key)) {
                try {
                    ObjectNode event = JSON.createObjectNode().put("type", type);
                    event.set("object", object);
                    watcher.out().write((event + "\n").getBytes(StandardCharsets.UTF_8));
                    watcher.out().flush();
                } catch (IOException e) {
                    watchers.remove(watcher);
                }
            }
        }
    }

    private static void answer(HttpExchange http, int status, ObjectNode object) throws IOException {
        byte[] bytes = JSON.writeValueAsBytes(object);
        http.getResponseHeaders().set("Content-Type", "application/json");
        http.sendResponseHeaders(status, bytes.length);
        http.getResponseBody().write(bytes);
        http.close();
    }
}
