package io.groupmembership.node.access;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * All operations that are served, and the right that each needs. Unless access is open, an operation that is missing
 * here is not served, not even to administrators: a forgotten route is closed, not open. Paths are matched by their
 * decoded segments; ambiguous paths have already been refused.
 */
public final class Operations {
    private static final String NAMESPACE = "/v1/namespaces/{namespace}";
    private static final String GROUP = NAMESPACE + "/groups/{group}";
    private static final String KEYS = NAMESPACE + "/kv";
    private static final String KEY = KEYS + "/{key*}";
    private static final String KEY_IF_LEADER = GROUP + "/if-leader/{token}/kv/{key*}";

    private static final String KEY_IF_OWNER = GROUP + "/if-owner/{shard}/{token}/kv/{key*}";
    private static final String OWN_SHARDS = GROUP + "/members/{memberId}/shards";

    /** The operations of the client port. */
    public static final Operations CLIENT_PORT = new Operations(List.of(
            Operation.open("GET", "/"),
            Operation.open("GET", "/page/{file*}"),
            Operation.open("GET", "/q/health"),
            Operation.open("GET", "/q/health/{check*}"),
            Operation.open("GET", "/q/openapi"),
            Operation.of("GET", "/q/metrics", "get", "metrics"),
            Operation.of("GET", "/v1/groups", "list", "groups"),
            Operation.of("GET", "/v1/problems", "list", "groups"),
            Operation.of("GET", "/v1/watch", "watch", "groups"),
            Operation.of("GET", "/v1/changes", "watch", "groups"),
            Operation.of("GET", "/v1/silent", "list", "members"),
            Operation.of("GET", "/v1/raft", "get", "raft"),
            Operation.of("GET", "/v1/backup", "get", "backups"),
            Operation.of("GET", "/v1/nodes", "list", "nodes"),
            Operation.of("GET", "/v1/nodes/{nodeId}/members", "list", "members"),
            Operation.of("GET", "/v1/limits", "get", "limits"),
            Operation.of("POST", "/v1/limits", "update", "limits"),
            Operation.of("PUT", "/v1/limits", "update", "limits"),
            Operation.of("GET", "/v1/namespaces", "list", "namespaces"),
            Operation.of("GET", "/v1/streams", "list", "namespaces"),
            Operation.of("DELETE", NAMESPACE, "delete", "namespaces", "namespace")
                    .accepting("evict"),
            Operation.of("GET", NAMESPACE + "/groups", "list", "groups"),
            Operation.of("GET", NAMESPACE + "/problems", "list", "groups"),
            Operation.of("GET", NAMESPACE + "/silent", "list", "groups"),
            Operation.of("GET", NAMESPACE + "/watch", "watch", "groups"),
            Operation.of("GET", NAMESPACE + "/changes", "watch", "groups"),
            Operation.of("GET", GROUP, "get", "groups", "group").or("watch", "watch", "groups"),
            Operation.of("DELETE", GROUP, "delete", "groups", "group"),
            Operation.of("GET", GROUP + "/prometheus", "get", "groups", "group"),
            Operation.of("GET", GROUP + "/silent", "get", "groups", "group"),
            Operation.of("GET", GROUP + "/problems", "get", "groups", "group"),
            Operation.of("GET", GROUP + "/drains", "get", "groups", "group"),
            Operation.of("GET", GROUP + "/policy", "get", "policies", "group"),
            Operation.of("PUT", GROUP + "/policy", "update", "policies", "group"),
            Operation.of("GET", GROUP + "/shards", "get", "groups", "group"),
            Operation.of("PUT", GROUP + "/shards", "update", "policies", "group"),
            // a new stream ends the agent's, so reading needs the agent's right
            Operation.of("GET", OWN_SHARDS, "update", "members", "group", "memberId"),
            Operation.of("POST", OWN_SHARDS, "update", "members", "group", "memberId")
                    .accepting("incarnation"),
            Operation.of("GET", "/v1/removals", "list", "removals"),
            Operation.of("GET", GROUP + "/removals", "list", "removals", "group"),
            Operation.of("GET", GROUP + "/leaders", "list", "removals", "group").or("brief", "get", "groups"),
            Operation.of("POST", GROUP + "/leaders", "update", "members", "group"),
            Operation.of("GET", GROUP + "/removals/{memberId}", "get", "removals", "group", "memberId"),
            Operation.of("POST", GROUP + "/members", "create", "members", "group"),
            Operation.of("POST", GROUP + "/members:batch", "create", "members", "group"),
            Operation.of("POST", GROUP + "/members/{memberId}", "update", "members", "group", "memberId")
                    .accepting("incarnation", "report"),
            Operation.of("DELETE", GROUP + "/members/{memberId}", "delete", "members", "group", "memberId")
                    .accepting("incarnation", "exitCode", "ranMillis", "revoke", "running", "instance", "fenced"),
            Operation.of("POST", GROUP + "/evidence", "create", "evidence", "group"),
            Operation.of("POST", GROUP + "/evidence:look", "create", "evidence", "group"),
            Operation.of("POST", GROUP + "/pods", "create", "evidence", "group"),
            Operation.of("GET", KEYS, "list", "keys"),
            Operation.of("GET", KEY, "get", "keys", "key"),
            Operation.of("PUT", KEY, "update", "keys", "key"),
            Operation.of("DELETE", KEY, "delete", "keys", "key"),
            Operation.of("PUT", KEY_IF_LEADER, "update", "keys", "key"),
            Operation.of("DELETE", KEY_IF_LEADER, "delete", "keys", "key"),
            Operation.of("PUT", KEY_IF_OWNER, "update", "keys", "key"),
            Operation.of("DELETE", KEY_IF_OWNER, "delete", "keys", "key")));

    /** The operations of the admin port. */
    public static final Operations ADMIN_PORT = new Operations(List.of(
            Operation.of("GET", "/v1/raft", "get", "raft"),
            Operation.of("GET", "/v1/backup", "get", "backups"),
            Operation.of("POST", "/v1/policy/check", "get", "policies"),
            Operation.of("POST", "/v1/raft/form", "create", "formations"),
            Operation.of("POST", "/v1/raft/secrets", "create", "formations"),
            Operation.of("POST", "/v1/raft/recover", "create", "recoveries"),
            Operation.of("POST", "/v1/raft/reset", "create", "resets"),
            Operation.of("PUT", "/v1/raft/configuration", "update", "configurations"),
            Operation.of("POST", "/v1/raft/leader", "update", "leaders"),
            Operation.of("POST", "/v1/raft/upgrade", "create", "upgrades")));

    /** The operation that a request matched. */
    public record Match(Operation operation, Map<String, String> parameters) {}

    private final List<Operation> operations;

    private Operations(List<Operation> operations) {
        this.operations = operations;
    }

    public List<Operation> all() {
        return operations;
    }

    /** All resources that a right can be granted for. */
    public static SortedSet<String> resources() {
        SortedSet<String> resources = new TreeSet<>();
        CLIENT_PORT.operations.forEach(operation -> resources.add(operation.resource()));
        ADMIN_PORT.operations.forEach(operation -> resources.add(operation.resource()));
        resources.remove("");
        return resources;
    }

    /** Finds the operation for a method and a decoded path. */
    public Optional<Match> match(String method, String path) {
        String served = method.equals("HEAD") ? "GET" : method;
        List<String> segments = Operation.segments(path);
        for (Operation operation : operations) {
            if (operation.method().equals(served)) {
                Optional<Map<String, String>> parameters = parameters(operation.template(), segments);
                if (parameters.isPresent()) {
                    return Optional.of(new Match(operation, parameters.get()));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * The methods that a path supports, as in the header Allow (RFC 9110, section 15.5.6); empty if the path does not
     * exist.
     *
     * @param path decoded, with or without a slash at its beginning
     */
    public Optional<String> allowedMethods(String path) {
        List<String> segments = Operation.segments(path.startsWith("/") ? path : "/" + path);
        String methods = operations.stream()
                .filter(operation -> parameters(operation.template(), segments).isPresent())
                .map(operation -> operation.method().equals("GET") ? "GET, HEAD" : operation.method())
                .collect(Collectors.joining(", "));
        return methods.isEmpty() ? Optional.empty() : Optional.of(methods + ", OPTIONS");
    }

    private static Optional<Map<String, String>> parameters(List<String> template, List<String> segments) {
        boolean many = !template.isEmpty() && template.getLast().endsWith("*}");
        if (many ? segments.size() < template.size() : segments.size() != template.size()) {
            return Optional.empty();
        }
        // backwards, because most paths begin alike
        for (int i = template.size() - 1; i >= 0; i--) {
            if (!template.get(i).startsWith("{") && !template.get(i).equals(segments.get(i))) {
                return Optional.empty();
            }
        }
        Map<String, String> parameters = new HashMap<>();
        for (int i = 0; i < template.size(); i++) {
            String part = template.get(i);
            if (part.endsWith("*}")) {
                parameters.put(
                        part.substring(1, part.length() - 2), String.join("/", segments.subList(i, segments.size())));
            } else if (part.startsWith("{")) {
                parameters.put(part.substring(1, part.length() - 1), segments.get(i));
            }
        }
        return Optional.of(parameters);
    }
}
