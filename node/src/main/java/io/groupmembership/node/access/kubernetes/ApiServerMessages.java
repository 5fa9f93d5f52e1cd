package io.groupmembership.node.access.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.Authentication;
import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.PodSource.PodIdentity;
import io.groupmembership.node.access.ResourceAttributes;
import io.groupmembership.protocol.PodRun;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Builds requests to the API server and reads its answers: TokenReview and SubjectAccessReview, and a pod's label.
 */
final class ApiServerMessages {
    static final String AUDIENCE = "groupmembership.io";
    private static final String SERVICE_ACCOUNT = "system:serviceaccount:";
    private static final String POD_NAME = "authentication.kubernetes.io/pod-name";
    private static final String POD_UID = "authentication.kubernetes.io/pod-uid";

    /** The API server's words for a token whose account has another uid now, or is missing. */
    private static final Pattern LOST_ACCOUNT =
            Pattern.compile("service account UID .* does not match|serviceaccounts? \"[^\"]*\" not found");

    private ApiServerMessages() {}

    static JsonNode tokenReview(String token) {
        ObjectNode review = review("authentication.k8s.io/v1", "TokenReview");
        ObjectNode spec = review.putObject("spec").put("token", token);
        spec.putArray("audiences").add(AUDIENCE);
        return review;
    }

    private static ObjectNode review(String version, String kind) {
        return JsonNodeFactory.instance.objectNode().put("apiVersion", version).put("kind", kind);
    }

    /** A server that returns no audience has not checked it, so the token is refused. */
    static Authentication authentication(ApiServerClient.Response answer) {
        if (answer.status() != 200 && answer.status() != 201) {
            return new Authentication.Unknown(problem(answer, "review tokens"));
        }
        JsonNode status = answer.json().path("status");
        if (!status.path("authenticated").asBoolean(false)) {
            return new Authentication.Refused(
                    LOST_ACCOUNT.matcher(status.path("error").asText("")).find()
                            ? "the token is invalid, because its ServiceAccount was deleted or recreated: restart the"
                                    + " workload's pods, so that they get new tokens"
                            : "the token is invalid, or not for the audience " + AUDIENCE);
        }
        if (!texts(status.path("audiences")).contains(AUDIENCE)) {
            return new Authentication.Refused("the token is not for the audience " + AUDIENCE);
        }
        JsonNode user = status.path("user");
        String name = user.path("username").asText("");
        if (name.isEmpty()) {
            return new Authentication.Refused("the token has no user");
        }
        return new Authentication.Known(new Caller(
                Caller.CredentialType.TOKEN,
                name,
                user.path("uid").asText(""),
                texts(user.path("groups")),
                pod(name, user)));
    }

    private static Optional<PodIdentity> pod(String user, JsonNode status) {
        String name = status.path("extra").path(POD_NAME).path(0).asText("");
        String uid = status.path("extra").path(POD_UID).path(0).asText("");
        String[] parts = user.split(":", -1);
        return user.startsWith(SERVICE_ACCOUNT) && parts.length == 4 && !name.isEmpty() && !uid.isEmpty()
                ? Optional.of(new PodIdentity(parts[2], name, uid))
                : Optional.empty();
    }

    static JsonNode subjectAccessReview(Caller caller, ResourceAttributes wanted) {
        ObjectNode review = review("authorization.k8s.io/v1", "SubjectAccessReview");
        ObjectNode spec = review.putObject("spec").put("user", caller.user());
        if (!caller.uid().isEmpty()) {
            spec.put("uid", caller.uid());
        }
        new TreeSet<>(caller.groups()).forEach(spec.putArray("groups")::add);
        ObjectNode attributes = spec.putObject("resourceAttributes")
                .put("group", ResourceAttributes.API_GROUP)
                .put("version", "v1")
                .put("resource", wanted.resource())
                .put("verb", wanted.verb());
        if (!wanted.namespace().isEmpty()) {
            attributes.put("namespace", wanted.namespace());
        }
        if (!wanted.name().isEmpty()) {
            attributes.put("name", wanted.name());
        }
        return review;
    }

    static AccessDecision decision(ApiServerClient.Response answer) {
        if (answer.status() != 200 && answer.status() != 201) {
            return new AccessDecision.Unknown(problem(answer, "review access"));
        }
        JsonNode status = answer.json().path("status");
        boolean allowed = status.path("allowed").asBoolean(false)
                && !status.path("denied").asBoolean(false);
        return allowed
                ? new AccessDecision.Allow("Kubernetes RBAC")
                : new AccessDecision.Deny("Kubernetes RBAC does not allow it");
    }

    static String podPath(PodIdentity pod) {
        return "/api/v1/namespaces/" + pod.namespace() + "/pods/" + pod.name();
    }

    /** Nodes may read pods only in namespaces that have members, so 403 means that the pod is not about to join. */
    static AccessDecision labelled(ApiServerClient.Response answer, PodIdentity pod, String group) {
        if (answer.status() != 200 && answer.status() != 403 && answer.status() != 404) {
            return new AccessDecision.Unknown(problem(answer, "read a pod"));
        }
        JsonNode metadata = answer.json().path("metadata");
        return pod.uid().equals(metadata.path("uid").textValue())
                        && group.equals(
                                metadata.path("labels").path(PodRun.GROUP_LABEL).textValue())
                ? new AccessDecision.Allow("the pod has the label of the group")
                : new AccessDecision.Deny("the pod does not have the label of the group");
    }

    /** A pod that can't be read may still exist. */
    static AccessDecision notGone(ApiServerClient.Response answer, PodIdentity pod) {
        boolean isReplaced = answer.status() == 200
                && !pod.uid().equals(answer.json().path("metadata").path("uid").textValue());
        return answer.status() == 404 || isReplaced
                ? new AccessDecision.Deny("the pod is gone")
                : new AccessDecision.Allow("the pod is not known to be gone");
    }

    /** @param selector a label selector of namespaces, in kubectl's syntax */
    static String namespacePath(String namespace, String selector) {
        return "/api/v1/namespaces?limit=1&fieldSelector=metadata.name%3D" + namespace + "&labelSelector="
                + URLEncoder.encode(selector, StandardCharsets.UTF_8);
    }

    static AccessDecision allowed(ApiServerClient.Response answer, String namespace) {
        if (answer.status() != 200) {
            return new AccessDecision.Unknown(problem(answer, "list namespaces"));
        }
        for (JsonNode one : answer.json().path("items")) {
            if (namespace.equals(one.path("metadata").path("name").asText(""))) {
                return new AccessDecision.Allow("the namespace is in gm.allowed-namespaces");
            }
        }
        return new AccessDecision.Deny("this cluster does not allow namespace " + namespace + " (allowedNamespaces)");
    }

    private static String problem(ApiServerClient.Response answer, String what) {
        return answer.status() == 0
                ? answer.problem()
                : "the Kubernetes API server answered " + answer.status() + " to a request to " + what;
    }

    private static Set<String> texts(JsonNode array) {
        Set<String> texts = new HashSet<>();
        array.forEach(one -> texts.add(one.asText("")));
        return texts;
    }
}
