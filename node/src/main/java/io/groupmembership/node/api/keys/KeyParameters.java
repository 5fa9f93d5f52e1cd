package io.groupmembership.node.api.keys;

import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.QueryParameters;
import io.groupmembership.protocol.Names;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** Checks the parameters of requests for keys. Throws a problem that names the invalid one. */
public final class KeyParameters {
    /** Parameters that users may mistake for conditions. Ignoring one would silently make the write unconditional. */
    private static final List<String> MISTAKEN_CONDITIONS =
            List.of("incarnation", "if-leader", "ifLeader", "if-owner", "ifOwner");

    private static final String USE_THE_PATH = "is not a condition on a key: to write only as the leader of a group,"
            + " use the path /v1/namespaces/NAMESPACE/groups/GROUP/if-leader/TOKEN/kv/KEY, or if-owner/SHARD/TOKEN"
            + " for the owner of a shard; for a version, use If-Match";

    private KeyParameters() {}

    /** Returns the requested prefix, or "" for all keys of the namespace. */
    public static String prefix(RoutingContext http) {
        String prefix = QueryParameters.single(http, "prefix").orElse("");
        Names.prefixProblem(prefix).ifPresent(phrase -> {
            throw Problems.invalidParameter("prefix", phrase);
        });
        return prefix;
    }

    public static void refuseMistakenConditions(RoutingContext http) {
        if (http.request().headers().contains("If-Leader")) {
            throw Problems.invalidHeader("If-Leader", USE_THE_PATH);
        }
        MISTAKEN_CONDITIONS.forEach(parameter -> refuse(http, parameter, USE_THE_PATH));
    }

    /** Refuses a request that has the parameter. */
    public static void refuse(RoutingContext http, String parameter, String phrase) {
        if (QueryParameters.has(http, parameter)) {
            throw Problems.invalidParameter(parameter, phrase);
        }
    }
}
