package io.groupmembership.node.access;

import java.util.List;
import java.util.Map;

/**
 * One HTTP method and path that a port serves, with the right that it needs.
 *
 * @param method GET, PUT, POST or DELETE; HEAD counts as GET
 * @param template segments; a name in braces stands for one segment, or for one or more if it ends with a star, as only
 *     the last may
 * @param nameOf the path parameters that form the name, joined by slashes
 * @param watchable whether {@code GET} with {@code watch=true} is a stream that needs the verb watch
 */
public record Operation(
        String method,
        List<String> template,
        String verb,
        String resource,
        List<String> nameOf,
        boolean open,
        boolean watchable) {
    static Operation of(String method, String path, String verb, String resource, String... nameOf) {
        return new Operation(method, segments(path), verb, resource, List.of(nameOf), false, false);
    }

    static Operation open(String method, String path) {
        return new Operation(method, segments(path), "", "", List.of(), true, false);
    }

    static Operation getOrWatch(String path, String resource, String... nameOf) {
        return new Operation("GET", segments(path), "get", resource, List.of(nameOf), false, true);
    }

    static List<String> segments(String path) {
        return path.equals("/") ? List.of() : List.of(path.substring(1).split("/", -1));
    }

    /** The path as in the OpenAPI document: "/v1/nodes/{nodeId}/members". */
    public String path() {
        return "/" + String.join("/", template).replace("*}", "}");
    }

    /** The right that a call of this operation needs. */
    public ResourceAttributes attributes(Map<String, String> parameters, boolean watch) {
        String name = String.join(
                "/",
                nameOf.stream()
                        .map(parameter -> parameters.getOrDefault(parameter, ""))
                        .toList());
        return new ResourceAttributes(
                watch && watchable ? "watch" : verb, resource, parameters.getOrDefault("namespace", ""), name);
    }
}
