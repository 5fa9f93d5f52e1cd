package io.groupmembership.node.access;

/**
 * The right that a request needs, in the terms of Kubernetes RBAC, in the API group {@code groupmembership.io}.
 *
 * @param verb get, list, watch, create, update or delete
 * @param resource as in "groups"
 * @param namespace empty for resources without a namespace, and for all namespaces
 * @param name empty for all; a member is "group/memberId"
 */
public record ResourceAttributes(String verb, String resource, String namespace, String name) {
    public static final String API_GROUP = "groupmembership.io";

    /** Returns a phrase for messages, such as "create members in namespace default". */
    public String description() {
        return verb + " " + resource + (name.isEmpty() ? "" : " " + name)
                + (namespace.isEmpty() ? "" : " in namespace " + namespace);
    }

    public boolean isWrite() {
        return switch (verb) {
            case "get", "list", "watch" -> false;
            default -> true;
        };
    }
}
