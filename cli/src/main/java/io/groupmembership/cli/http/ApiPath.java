package io.groupmembership.cli.http;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.Names;
import java.util.Optional;

/** The paths of the API. Invalid names are refused here, before a server is asked. */
public final class ApiPath {
    public static final String GROUPS = "/v1/groups";
    public static final String LIMITS = "/v1/limits";
    public static final String NAMESPACES = "/v1/namespaces";
    public static final String NODES = "/v1/nodes";
    public static final String REMOVALS = "/v1/removals";
    public static final String SILENT = "/v1/silent";
    public static final String WATCH = "/v1/watch";

    private ApiPath() {}

    public static void checkNamespace(String namespace) {
        check("namespace", namespace, Names.namespaceProblem(namespace));
    }

    public static String namespace(String namespace) {
        checkNamespace(namespace);
        return NAMESPACES + "/" + Request.encoded(namespace);
    }

    public static String group(String namespace, String group) {
        String path = namespace(namespace);
        check("group", group, Names.groupProblem(group));
        return path + "/groups/" + Request.encoded(group);
    }

    public static String members(String namespace, String group) {
        return group(namespace, group) + "/members";
    }

    public static void checkMember(String memberId) {
        check("member", memberId, Names.memberIdProblem(memberId));
    }

    public static String member(String namespace, String group, String memberId) {
        checkMember(memberId);
        return members(namespace, group) + "/" + Request.encoded(memberId);
    }

    public static String removals(String namespace, String group) {
        return group(namespace, group) + "/removals";
    }

    public static String removal(String namespace, String group, String memberId) {
        checkMember(memberId);
        return group(namespace, group) + "/removals/" + Request.encoded(memberId);
    }

    public static String policy(String namespace, String group) {
        return group(namespace, group) + "/policy";
    }

    public static String shards(String namespace, String group) {
        return group(namespace, group) + "/shards";
    }

    public static String nodeMembers(String nodeId) {
        check("node", nodeId, Names.memberIdProblem(nodeId));
        return NODES + "/" + Request.encoded(nodeId) + "/members";
    }

    public static String keys(String namespace) {
        return namespace(namespace) + "/kv";
    }

    public static String key(String namespace, String key) {
        check("key", key, Names.keyProblem(key));
        return keys(namespace) + "/" + Request.encoded(key);
    }

    /** Where a key is written only if the token leads the group. */
    public static String keyIfLeader(String namespace, String group, String token, String key) {
        return group(namespace, group) + "/if-leader" + keyWithToken(token, key);
    }

    /** Where a key is written only if the token owns the shard. */
    public static String keyIfOwner(String namespace, String group, String shard, String token, String key) {
        check("shard", shard, Names.shardProblem(shard));
        return group(namespace, group) + "/if-owner/" + shard + keyWithToken(token, key);
    }

    private static String keyWithToken(String token, String key) {
        check("token", token, Names.tokenProblem(token));
        check("key", key, Names.keyProblem(key));
        return "/" + token + "/kv/" + Request.encoded(key);
    }

    private static void check(String what, String name, Optional<String> problem) {
        problem.ifPresent(phrase -> {
            throw new CliFailure(ExitCode.USAGE, what + " '" + printable(name) + "' " + phrase);
        });
    }

    /** Shortens what the user has typed and replaces its control characters, so that a message can quote it. */
    public static String printable(String name) {
        String shown = name.length() > 80 ? name.substring(0, 80) + "…" : name;
        return shown.replaceAll("\\p{Cc}", "?");
    }
}
