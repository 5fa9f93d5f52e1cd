package io.groupmembership.node.http.request;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.Names;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/** Parses the decoded names of a path. Throws a problem that names the invalid part. */
public final class ResourceNames {
    private ResourceNames() {}

    /** Decodes a path like a resource's path parameters: a plus sign stays a plus sign. */
    public static String decodePath(String path) {
        return URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    public static GroupKey group(String namespace, String group) {
        String validNamespace = namespace(namespace);
        Names.groupProblem(group).ifPresent(phrase -> {
            throw Problems.invalidField("group", phrase);
        });
        return new GroupKey(validNamespace, group);
    }

    public static String namespace(String namespace) {
        Names.namespaceProblem(namespace).ifPresent(phrase -> {
            throw Problems.invalidField("namespace", phrase);
        });
        return namespace;
    }

    public static String memberId(String memberId) {
        Names.memberIdProblem(memberId).ifPresent(phrase -> {
            throw Problems.invalidField("memberId", phrase);
        });
        return memberId;
    }

    /** Node ids have the syntax of member ids. */
    public static String nodeId(String nodeId) {
        Names.memberIdProblem(nodeId).ifPresent(phrase -> {
            throw Problems.invalidField("nodeId", phrase);
        });
        return nodeId;
    }

    public static int shard(String shard) {
        Names.shardProblem(shard).ifPresent(phrase -> {
            throw Problems.invalidField("shard", phrase);
        });
        return Integer.parseInt(shard);
    }

    public static long token(String token) {
        Names.tokenProblem(token).ifPresent(phrase -> {
            throw Problems.invalidField("token", phrase);
        });
        return Long.parseLong(token);
    }

    /** The store's key: the namespace and the key. */
    public static String storeKey(String namespace, String key) {
        String validNamespace = namespace(namespace);
        Names.keyProblem(key).ifPresent(phrase -> {
            throw Problems.invalidField("key", phrase);
        });
        return validNamespace + "/" + key;
    }
}
