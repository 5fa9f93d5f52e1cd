package io.groupmembership.sidecar.localapi;

import io.groupmembership.protocol.Names;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests the agent passes on to the nodes: reads of groups, and requests for keys. The agent's identity
 * may do more, such as end its membership, so the path for the node is built anew from names that were checked.
 */
final class PassThroughPaths {
    private static final Pattern PATH = Pattern.compile("/v1(?:/namespaces/(?<namespace>[^/]*))?(?<rest>"
            + "/groups/(?<read>[^/]*)(?:/shards|/leaders)?"
            + "|/kv"
            + "|(?:/groups/(?<group>[^/]*)/(?:if-leader|if-owner/(?<shard>[^/]*))/(?<token>[^/]*))?/kv/(?<key>.*))");

    private PassThroughPaths() {}

    /** Whether the path is one of the nodes' API, and not of the agent's own. */
    static boolean isNodePath(String path) {
        return path.startsWith("/v1/groups") || path.startsWith("/v1/kv") || path.startsWith("/v1/namespaces/");
    }

    /**
     * The path for the node; empty if the agent does not pass such a request on.
     *
     * @param ownNamespace for paths without a namespace
     * @throws IllegalArgumentException if a name is invalid; the message says which
     */
    static Optional<String> of(String method, String encoded, String ownNamespace) {
        if (encoded.equals("/v1/groups")) {
            return method.equals("GET") ? Optional.of(encoded) : Optional.empty();
        }
        Matcher path = PATH.matcher(decoded(encoded));
        if (!path.matches()) {
            return Optional.empty();
        }
        boolean writes = method.equals("PUT") || method.equals("DELETE");
        if (writes ? path.group("key") == null : !method.equals("GET") || path.group("token") != null) {
            return Optional.empty();
        }
        String namespace = Optional.ofNullable(path.group("namespace")).orElse(ownNamespace);
        check("namespace", namespace, Names::namespaceProblem);
        check("group", path.group("read"), Names::groupProblem);
        check("group", path.group("group"), Names::groupProblem);
        check("shard", path.group("shard"), Names::shardProblem);
        check("token", path.group("token"), Names::tokenProblem);
        check("key", path.group("key"), Names::keyProblem);
        return Optional.of("/v1/namespaces/" + namespace + path.group("rest"));
    }

    private static String decoded(String path) {
        try {
            return URLDecoder.decode(path, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the path must have two hexadecimal digits after each %", e);
        }
    }

    private static void check(String field, @Nullable String name, Function<String, Optional<String>> rule) {
        Optional<String> problem = Optional.ofNullable(name).flatMap(rule);
        if (problem.isPresent()) {
            throw new IllegalArgumentException(field + " " + problem.get());
        }
    }
}
