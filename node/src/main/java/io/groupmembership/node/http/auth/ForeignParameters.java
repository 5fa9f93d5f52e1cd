package io.groupmembership.node.http.auth;

import java.util.List;
import java.util.Optional;

/** Knows our equivalents of the parameters with which etcd and Consul change what a write of a key does. */
final class ForeignParameters {

    private record Advice(List<String> names, String text) {}

    private static final String NO_EXPIRY =
            "keys don't expire: put data that must end with a process into the metadata of its member";
    private static final String SEND_BODY = "send the whole value as the body";
    private static final List<Advice> ADVICE = List.of(
            new Advice(
                    List.of(
                            "cas",
                            "prevIndex",
                            "version",
                            "mod_revision",
                            "modRevision",
                            "create_revision",
                            "createRevision"),
                    "send the header If-Match: \"VERSION\", or If-None-Match: * to write only a new key"),
            new Advice(
                    List.of("prevExist"),
                    "send the header If-Match: * if the key must exist, or If-None-Match: * if it must not"),
            new Advice(
                    List.of("prevValue"), "read the key, compare its value, and send its ETag in the header If-Match"),
            new Advice(
                    List.of("acquire", "release"),
                    "a lock is the lead of a group: join one, and write to"
                            + " /v1/namespaces/NAMESPACE/groups/GROUP/if-leader/TOKEN/kv/KEY"),
            new Advice(
                    List.of("incarnation", "token", "if-leader", "ifLeader", "if-owner", "ifOwner", "if-match"),
                    "to write only as the leader of a group, use the path"
                            + " /v1/namespaces/NAMESPACE/groups/GROUP/if-leader/TOKEN/kv/KEY, or if-owner/SHARD/TOKEN for the"
                            + " owner of a shard; for a version, use the header If-Match"),
            new Advice(List.of("ttl"), NO_EXPIRY),
            new Advice(List.of("lease"), NO_EXPIRY),
            new Advice(List.of("refresh"), NO_EXPIRY),
            new Advice(
                    List.of("recurse", "recursive", "dir", "prefix", "range_end", "rangeEnd"),
                    "a request changes one key: list the keys with GET .../kv?prefix=PREFIX, and send a request for each"),
            new Advice(List.of("value"), SEND_BODY),
            new Advice(List.of("ignore_value", "ignoreValue"), SEND_BODY),
            new Advice(List.of("flags"), "a key has only its value: put the flags into it"),
            new Advice(
                    List.of("namespace", "ns", "partition", "dc"),
                    "the path names the namespace, and the URL's host names the cluster"));

    private ForeignParameters() {}

    static Optional<String> advice(String parameter) {
        return ADVICE.stream()
                .filter(advice -> advice.names.stream().anyMatch(parameter::equalsIgnoreCase))
                .map(Advice::text)
                .findFirst();
    }
}
