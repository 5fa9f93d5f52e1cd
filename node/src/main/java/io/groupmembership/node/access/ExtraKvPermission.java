package io.groupmembership.node.access;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the second right that some requests for keys need, because their responses reveal more than the operation's own
 * right covers.
 */
public final class ExtraKvPermission {
    private ExtraKvPermission() {}

    /** @param isTrue whether a query parameter is true */
    public static Optional<ResourceAttributes> of(
            Caller caller, Operations.Match match, ResourceAttributes wanted, Predicate<String> isTrue) {
        if (!wanted.resource().equals("keys")) {
            return Optional.empty();
        }
        if (wanted.verb().equals("list") && (isTrue.test("values") || isTrue.test("watch"))) {
            return Optional.of(new ResourceAttributes("get", "keys", wanted.namespace(), ""));
        }
        // A pod can join any group of its namespace, and then read it. One that was removed must get 409, not 403.
        if (caller.pod()
                .filter(pod -> pod.namespace().equals(wanted.namespace()))
                .isPresent()) {
            return Optional.empty();
        }
        // the answer to a write with a token tells whether that token is valid in the group
        return Optional.ofNullable(match.parameters().get("group"))
                .map(group -> new ResourceAttributes("get", "groups", wanted.namespace(), group));
    }
}
