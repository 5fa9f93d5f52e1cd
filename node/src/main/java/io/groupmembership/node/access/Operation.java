package io.groupmembership.node.access;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One HTTP method and path that a port serves, with the right that it needs.
 *
 * @param method GET, PUT, POST or DELETE; HEAD counts as GET
 * @param template segments; a name in braces stands for one segment, or for one or more if it ends with a star, as only
 *     the last may
 * @param nameOf the path parameters that form the name, joined by slashes
 * @param variant another right, which a {@code GET} needs instead if it has a certain query parameter
 * @param queryParameters all that a write accepts
 */
public record Operation(
        String method,
        List<String> template,
        String verb,
        String resource,
        List<String> nameOf,
        boolean open,
        Optional<Variant> variant,
        List<String> queryParameters) {
    /** The right that is needed if this parameter is true. */
    public record Variant(String parameter, String verb, String resource) {}

    static Operation of(String method, String path, String verb, String resource, String... nameOf) {
        return new Operation(
                method, segments(path), verb, resource, List.of(nameOf), false, Optional.empty(), List.of());
    }

    static Operation open(String method, String path) {
        return new Operation(method, segments(path), "", "", List.of(), true, Optional.empty(), List.of());
    }

    Operation or(String parameter, String otherVerb, String otherResource) {
        return new Operation(
                method,
                template,
                verb,
                resource,
                nameOf,
                open,
                Optional.of(new Variant(parameter, otherVerb, otherResource)),
                queryParameters);
    }

    Operation accepting(String... names) {
        return new Operation(method, template, verb, resource, nameOf, open, variant, List.of(names));
    }

    static List<String> segments(String path) {
        return path.equals("/") ? List.of() : List.of(path.substring(1).split("/", -1));
    }

    /** The path as in the OpenAPI document: "/v1/nodes/{nodeId}/members". */
    public String path() {
        return "/" + String.join("/", template).replace("*}", "}");
    }

    /**
     * The right that a call of this operation needs.
     *
     * @param isTrue tests a query parameter
     */
    public ResourceAttributes attributes(Map<String, String> parameters, Predicate<String> isTrue) {
        String name = String.join(
                "/",
                nameOf.stream()
                        .map(parameter -> parameters.getOrDefault(parameter, ""))
                        .toList());
        String namespace = parameters.getOrDefault("namespace", "");
        return variant.filter(other -> isTrue.test(other.parameter()))
                .map(other -> new ResourceAttributes(other.verb(), other.resource(), namespace, name))
                .orElseGet(() -> new ResourceAttributes(verb, resource, namespace, name));
    }
}
