package io.groupmembership.node.api.keys;

import io.groupmembership.node.http.problem.Problems;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Set;

/**
 * Refuses the parameters with which etcd and Consul change what a write or a deletion does. If one were ignored, the
 * request would succeed with another effect than its sender expects.
 */
final class ForeignParameters {
    /** @param harmless the values that ask for what happens anyway */
    private record Refusal(List<String> names, Set<String> harmless, String advice) {}

    private static final String NO_EXPIRY =
            "keys don't expire: put data that must end with a process into the metadata of its member";
    private static final String SEND_BODY = "send the whole value as the body";
    private static final List<Refusal> REFUSALS = List.of(
            new Refusal(
                    List.of(
                            "cas",
                            "prevIndex",
                            "version",
                            "mod_revision",
                            "modRevision",
                            "create_revision",
                            "createRevision"),
                    Set.of(),
                    "send the header If-Match: \"VERSION\", or If-None-Match: * to write only a new key"),
            new Refusal(
                    List.of("prevExist"),
                    Set.of(),
                    "send the header If-Match: * if the key must exist, or If-None-Match: * if it must not"),
            new Refusal(
                    List.of("prevValue"),
                    Set.of(),
                    "read the key, compare its value, and send its ETag in the header If-Match"),
            new Refusal(
                    List.of("acquire", "release"),
                    Set.of(),
                    "a lock is the lead of a group: join one, and write to"
                            + " /v1/namespaces/NAMESPACE/groups/GROUP/if-leader/TOKEN/kv/KEY"),
            new Refusal(List.of("ttl"), Set.of(""), NO_EXPIRY),
            new Refusal(List.of("lease"), Set.of("0"), NO_EXPIRY),
            new Refusal(List.of("refresh"), Set.of("false"), NO_EXPIRY),
            new Refusal(
                    List.of("recurse", "recursive", "dir", "prefix", "range_end", "rangeEnd"),
                    Set.of("false"),
                    "a request changes one key: list the keys with GET .../kv?prefix=PREFIX, and send a request for each"),
            new Refusal(List.of("value"), Set.of(), SEND_BODY),
            new Refusal(List.of("ignore_value", "ignoreValue"), Set.of("false"), SEND_BODY),
            new Refusal(List.of("flags"), Set.of("0"), "a key has only its value: put the flags into it"),
            new Refusal(
                    List.of("ns", "partition", "dc"),
                    Set.of(""),
                    "the path names the namespace, and the URL's host names the cluster"));

    private ForeignParameters() {}

    /** Throws a problem that names the parameter and our equivalent. */
    static void refuse(RoutingContext http) {
        if (http.request().query() == null) {
            return;
        }
        for (Refusal refusal : REFUSALS) {
            for (String name : refusal.names) {
                if (!refusal.harmless.containsAll(http.queryParams().getAll(name))) {
                    throw Problems.invalidParameter(name, "is not supported; " + refusal.advice);
                }
            }
        }
    }
}
