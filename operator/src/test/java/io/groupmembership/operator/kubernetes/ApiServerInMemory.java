package io.groupmembership.operator.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectRulesReview;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectRulesReviewBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.AnyNamespaceable;
import io.fabric8.kubernetes.client.dsl.Listable;
import io.fabric8.kubernetes.client.dsl.base.CustomResourceDefinitionContext;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.fabric8.mockwebserver.http.Buffer;
import io.fabric8.mockwebserver.http.Headers;
import io.fabric8.mockwebserver.http.MockResponse;
import io.fabric8.mockwebserver.http.RecordedRequest;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupMembershipCluster;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Fabric8's API server in memory, which learns server-side apply here: an object is created, or merged. */
public final class ApiServerInMemory implements AutoCloseable {
    /** It would write a line for each request. Held here, or the level would be forgotten. */
    private static final Logger REQUESTS = Logger.getLogger(MockWebServer.class.getName());

    static {
        REQUESTS.setLevel(Level.WARNING);
    }

    private final KubernetesMockServer server;
    private final KubernetesClient client;

    /** By the end of a path, what is refused, and with which words. */
    private final Map<String, String> refused = new ConcurrentHashMap<>();

    private final AtomicReference<Optional<HasMetadata>> racing = new AtomicReference<>(Optional.empty());

    private final Queue<String> reads = new ConcurrentLinkedQueue<>();

    private volatile boolean evictionsAllowed = true;

    public ApiServerInMemory() {
        Applying objects = new Applying();
        objects.expectCustomResource(
                CustomResourceDefinitionContext.fromCustomResourceType(GroupMembershipCluster.class));
        objects.expectCustomResource(CustomResourceDefinitionContext.fromCustomResourceType(Group.class));
        server = new KubernetesMockServer(new Context(), new MockWebServer(), new HashMap<>(), objects, false);
        server.init();
        client = server.createClient();
    }

    public KubernetesClient client() {
        return client;
    }

    public int port() {
        return server.getPort();
    }

    /** The paths of all GET requests so far, in order. */
    public List<String> reads() {
        return List.copyOf(reads);
    }

    /** The version of HTTP in the last request. */
    public String lastHttpVersion() throws InterruptedException {
        return server.getLastRequest().getHttpVersion();
    }

    /** Answers 403 with these words to whoever writes an object of this kind, until {@link #allow}. */
    public void refuse(String plural, String message) {
        refused.put(plural, message);
    }

    public void allow(String plural) {
        refused.remove(plural);
    }

    /** Sets whether the disruption budgets have room for an eviction. */
    public void allowEvictions(boolean allowed) {
        evictionsAllowed = allowed;
    }

    /** Somebody else creates this object just before the next server-side apply arrives. */
    public void beforeNextApply(HasMetadata object) {
        racing.set(Optional.of(object));
    }

    /** As the controller manager does some time after the owner was deleted. */
    public void deleteOwnedBy(String uid) {
        deleteOwnedBy(uid, client.apps().statefulSets());
        deleteOwnedBy(uid, client.services());
        deleteOwnedBy(uid, client.serviceAccounts());
        deleteOwnedBy(uid, client.secrets());
        deleteOwnedBy(uid, client.policy().v1().podDisruptionBudget());
        deleteOwnedBy(uid, client.rbac().roleBindings());
    }

    private void deleteOwnedBy(
            String uid,
            AnyNamespaceable<? extends Listable<? extends KubernetesResourceList<? extends HasMetadata>>> kind) {
        kind.inAnyNamespace().list().getItems().stream()
                .filter(object -> object.getMetadata().getOwnerReferences().stream()
                        .anyMatch(owner -> owner.getUid().equals(uid)))
                .forEach(object -> client.resource(object).delete());
    }

    @Override
    public void close() {
        client.close();
        server.destroy();
    }

    private final class Applying extends KubernetesCrudDispatcher {
        @Override
        public MockResponse dispatch(RecordedRequest request) {
            if (request.getMethod().equals("GET")) {
                reads.add(request.getPath());
            }
            return super.dispatch(request);
        }

        @Override
        public MockResponse handleCreate(RecordedRequest request) {
            String path = request.getPath();
            if (path.endsWith("/eviction")) {
                return evictionsAllowed
                        ? handleDelete(path.replaceFirst("/eviction$", "")).setBody("{}")
                        : problem(429, "the disruption budget has no room");
            }
            if (path.endsWith("/secrets")) {
                return super.handleCreate(request(
                        request, path, withoutStringData(request.getBody().readByteArray())));
            }
            return path.endsWith("/selfsubjectrulesreviews") ? everythingIsAllowed() : super.handleCreate(request);
        }

        @Override
        public MockResponse handlePatch(RecordedRequest request) {
            String path = request.getPath().replaceFirst("\\?.*", "");
            for (Map.Entry<String, String> refusal : refused.entrySet()) {
                if (path.contains("/" + refusal.getKey() + "/")) {
                    return problem(HttpURLConnection.HTTP_FORBIDDEN, refusal.getValue());
                }
            }
            if (!request.getHeader("Content-Type").startsWith("application/apply-patch+yaml")) {
                return super.handlePatch(request);
            }
            byte[] body = request.getBody().readByteArray();
            String object = path.replaceFirst("/status$", "");
            String collection = object.substring(0, object.lastIndexOf('/'));
            racing.getAndSet(Optional.empty())
                    .ifPresent(other -> handleCreate(request(
                            request, collection, Serialization.asJson(other).getBytes(StandardCharsets.UTF_8))));
            MockResponse there = handleGet(object);
            if (there.code() == HttpURLConnection.HTTP_NOT_FOUND) {
                return object.equals(path) ? handleCreate(request(request, collection, body)) : there;
            }
            String wanted = uid(body);
            String uid = uid(there.getBody().getBytes());
            return wanted.isEmpty() || wanted.equals(uid)
                    ? handleUpdate(request(request, path, merged(there.getBody().getBytes(), body)))
                    : problem(HttpURLConnection.HTTP_CONFLICT, "UID in precondition: " + wanted + ", is " + uid);
        }
    }

    /** Moves a Secret's {@code stringData} into its {@code data}, as a real API server does. */
    private static byte[] withoutStringData(byte[] body) {
        ObjectNode secret = (ObjectNode) read(body);
        secret.path("stringData")
                .properties()
                .forEach(field -> secret.withObjectProperty("data")
                        .put(field.getKey(), field.getValue().asText().getBytes(StandardCharsets.UTF_8)));
        secret.remove("stringData");
        return secret.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static MockResponse everythingIsAllowed() {
        SelfSubjectRulesReview review = new SelfSubjectRulesReviewBuilder()
                .withNewStatus()
                .addNewResourceRule()
                .withApiGroups("*")
                .withResources("*")
                .withVerbs("*")
                .endResourceRule()
                .endStatus()
                .build();
        return new MockResponse()
                .setResponseCode(HttpURLConnection.HTTP_CREATED)
                .setBody(Serialization.asJson(review));
    }

    /** With the lists of the latter: Fabric8's own merge appends them to those that there are. */
    private static byte[] merged(byte[] before, byte[] applied) {
        JsonNode object = read(before);
        merge((ObjectNode) object, read(applied));
        return Serialization.asJson(object).getBytes(StandardCharsets.UTF_8);
    }

    private static void merge(ObjectNode into, JsonNode from) {
        from.properties().forEach(field -> {
            if (field.getValue().isObject() && into.get(field.getKey()) instanceof ObjectNode known) {
                merge(known, field.getValue());
            } else {
                into.set(field.getKey(), field.getValue());
            }
        });
    }

    private static JsonNode read(byte[] object) {
        return Serialization.unmarshal(new String(object, StandardCharsets.UTF_8), JsonNode.class);
    }

    private static String uid(byte[] object) {
        JsonNode node = read(object);
        return node.path("metadata").path("uid").asText();
    }

    private static MockResponse problem(int code, String message) {
        Status status = new StatusBuilder()
                .withCode(code)
                .withStatus("Failure")
                .withMessage(message)
                .build();
        return new MockResponse().setResponseCode(code).setBody(Serialization.asJson(status));
    }

    private static RecordedRequest request(RecordedRequest from, String path, byte[] body) {
        Headers headers = Headers.builder()
                .add("Content-Type", "application/merge-patch+json")
                .build();
        return new RecordedRequest(from.getHttpVersion(), from.method(), path, headers, new Buffer(body));
    }
}
