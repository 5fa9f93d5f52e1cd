package io.groupmembership.node.api.openapi;

import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.media.Schema;

/** Describes the fields that their names don't explain. */
final class FieldDescriptions {
    private static final Map<String, List<String>> REQUIRED = Map.of(
            "JoinRequest", List.of("memberId", "address"),
            "BatchJoinRequest", List.of("members"),
            "EvidenceRequest", List.of("by", "members"),
            "Ended", List.of("memberId", "incarnation", "failed", "detail"),
            "LeadRequest", List.of("memberId"),
            "Problem", List.of("type", "title", "status", "detail"));

    private static final Map<String, Map<String, String>> DESCRIPTIONS = Map.ofEntries(
            Map.entry(
                    "JoinRequest",
                    Map.of(
                            "memberId",
                            "ASCII letters, digits, '.', '_' and '-', at most 253",
                            "address",
                            "the application's address: host:port, an IPv6 address in brackets",
                            "heartbeat",
                            "udp (answered by an agent), tcp (accepting a connection is the answer) or http (a GET is"
                                    + " answered with 200 to 399); tcp if absent",
                            "heartbeatAddress",
                            "where heartbeats are sent, `address` if absent; with http a path may follow the port",
                            "instance",
                            "a UUID that an agent generates at each start of its process; required with udp",
                            "replaces",
                            "the current incarnation under this memberId, which the joiner replaces",
                            "metadata",
                            "at most 64 entries, 4 KiB of keys and values in UTF-8; keys are printable ASCII",
                            "keep",
                            "only without an agent: whether the member rejoins when it answers again after a removal,"
                                    + " until it leaves",
                            "ready",
                            "false: it joins as not ready, and can't lead until it is reported ready",
                            "standby",
                            "only with `udp`: it joins as not ready, but may lead all the same")),
            Map.entry(
                    "JoinResponse",
                    Map.of(
                            "incarnation",
                            "larger than that of every earlier join in the cluster. A leader's fencing token may be larger",
                            "view",
                            "the first view with this incarnation of the member",
                            "monitor",
                            "the node that monitors the member; empty if no node is live")),
            Map.entry(
                    "Member",
                    Map.of(
                            "hasAddress",
                            "false if the member gave no address, so that `address` is that of its agent; otherwise absent",
                            "hasAgent",
                            "whether it has an agent, and so is always fenced before it is removed",
                            "fenced",
                            "the old name of `hasAgent`. It does not say that the member is fenced now",
                            "standby",
                            "true if its command runs only while it leads; otherwise absent",
                            "drained",
                            "whether to send it no more work; absent in most members, like `ready` and `leadOrder`",
                            "ready",
                            "false: its application is not ready for work. Only a standby can lead then",
                            "leadOrder",
                            "the member with the smallest value leads; the incarnation if absent; 0: it can't lead",
                            "monitor",
                            "the node that monitors the member; empty if no node is live")),
            Map.entry(
                    "AmendRequest",
                    Map.of(
                            "drained",
                            "true: it gets no more work and can't lead",
                            "failedToken",
                            "sent alone, by the member itself: its work as the leader has failed with this token",
                            "keep",
                            "only with drained true: every member with this id joins drained, until a drain is undone. The member may be absent: the answer then has incarnation 0",
                            "ready",
                            "false: its application is not ready, so it can't lead",
                            "lead",
                            "sent by the member itself. false: it gives up the lead, and its application knows. true:"
                                    + " it may lead again",
                            "metadata",
                            "replaces all of its metadata, as in a JoinRequest; not allowed for a pod",
                            "token",
                            "only with lead false: the token that the member gives up. If it has another one by now, it"
                                    + " keeps that one, so the request may be repeated or arrive late")),
            Map.entry(
                    "AmendResponse",
                    Map.of(
                            "view",
                            "a view that includes the change",
                            "leadOrder",
                            "the member with the smallest value leads, and uses it as its fencing token; 0: it can't"
                                    + " lead")),
            Map.entry(
                    "LeadRequest",
                    Map.of(
                            "memberId", "the member that is to lead",
                            "token", "if present, the request is refused unless this token leads")),
            Map.entry(
                    "LeadResponse",
                    Map.of(
                            "view", "a view that includes the change",
                            "token", "the fencing token that the member leads with",
                            "withdrawn", "the member leads, but had been asked to hand over, and may still do so")),
            Map.entry(
                    "View",
                    Map.of(
                            "view", "grows by one with each change",
                            "leader", "the member that leads; absent if none does, as in an empty view",
                            "members", "in join order")),
            Map.entry("ViewChange", Map.of("summary", "what happened, for people; the wording may change")),
            Map.entry(
                    "Leaders",
                    Map.of(
                            "recorded", "false below format level 8, at which the record begins",
                            "terms", "the newest first; between two terms, there may be a time without a leader")),
            Map.entry(
                    "Term",
                    Map.of(
                            "token", "the leader's fencing token",
                            "view", "the first view with this leader; absent if it led already when the record began",
                            "since", "by the clock of the node that led then, RFC 3339 in UTC",
                            "end", "absent while it leads")),
            Map.entry(
                    "TermEnd",
                    Map.of(
                            "view", "the first view after the term",
                            "reason",
                                    "left, crashed, evicted, replaced, drained, not-ready, gave-up, handed-over, recovered or restored",
                            "why", "the reason in words that follow the member's name")),
            Map.entry(
                    "Policy",
                    Map.of(
                            "intervalMillis",
                            "the time between two heartbeats, 100 to 60,000; 5,000 by default",
                            "misses",
                            "how many unanswered heartbeats in a row count as a crash, 1 to 10; 3 by default",
                            "maxMembers",
                            "how large the group may grow, 1 to 1,000,000; 100,000 by default",
                            "seats",
                            "how many nodes monitor each member. In a request, 1 forbids three; in an answer, 3 or absent",
                            "preempt",
                            "whether a member with a higher priority takes the lead back; in an answer, true or absent",
                            "outlastMillis",
                            "how long work goes on while all nodes are down, 10,000 to 420,000. It chooses intervalMillis and misses",
                            "warning",
                            "in an answer: why members have one seat, although the policy needs three")),
            Map.entry(
                    "Removal",
                    Map.of(
                            "view",
                            "the first view without the member",
                            "reason",
                            "left, crashed, evicted or replaced",
                            "committedBy",
                            "the node that led when the removal was committed",
                            "removedAt",
                            "by the clock of that node, RFC 3339 in UTC",
                            "lastAckMillisAgo",
                            "how long the member had been silent; absent if silence was not the reason",
                            "kept",
                            "true if it rejoins when it answers again",
                            "command",
                            "how its command ended, if it left for that reason")),
            Map.entry(
                    "Node",
                    Map.of(
                            "udp", "the address that heartbeats come from, host:port",
                            "hashKey", "MD5 of nodeId, address and cluster name: the node's key for rendezvous hashing",
                            "role", "leader or follower; or candidate, if that is how the answering node sees itself",
                            "live", "whether the node takes part in monitoring",
                            "members", "how many members it monitors",
                            "knownFormatLevel",
                                    "the highest format level that its release knows; absent if it did not answer",
                            "maxFormatLevel",
                                    "the format level at which it holds the cluster; absent if it holds none")),
            Map.entry("Nodes", Map.of("formatLevel", "the level of the formats in the cluster's log; it never falls")),
            Map.entry(
                    "EvidenceRequest",
                    Map.of(
                            "by",
                            "who reports it, as shown in the record of the removal",
                            "members",
                            "at most 1,000",
                            "byPerson",
                            "true if a person says so. The request is then refused unless all of them are missing heartbeats")),
            Map.entry(
                    "Ended",
                    Map.of(
                            "incarnation", "the one whose process has ended; any other under this memberId stays",
                            "failed", "true if it crashed (reason crashed), false if it ended normally (reason left)",
                            "detail", "what was reported, at most 64 characters")),
            Map.entry(
                    "Problem",
                    Map.of(
                            "type", "urn:groupmembership:problem: and a short code that never changes",
                            "field", "the invalid field, header or parameter, as in members[3].address",
                            "incarnation", "the current one, if a join or leave conflicts with it",
                            "requestId", "identifies the request in the node's log, as in the header X-Request-Id")),
            Map.entry(
                    "Change",
                    Map.of(
                            "at",
                                    "by the clock of the node that led then, RFC 3339 in UTC; absent if the answering"
                                            + " node does not know it",
                            "leader", "the member that leads in the new view; absent if none does",
                            "summary", "what happened, for people; the wording may change",
                            "joined", "how many joined",
                            "left", "how many left, by reason: left, crashed, evicted, replaced",
                            "members",
                                    "up to three names: of members that left, else of those that joined, else of those"
                                            + " that changed")),
            Map.entry(
                    "ShardTable",
                    Map.of(
                            "nextCount",
                            "the count that applies once all owners have released their shards",
                            "moving",
                            "how many of the owned shards are recalled",
                            "takers",
                            "how many members can get shards",
                            "least",
                            "the fewest shards that a taker has",
                            "most",
                            "the most shards that a taker has",
                            "failing",
                            "names a shard whose command keeps failing, or has failed before it moved",
                            "problem",
                            "why shards have no owner, or don't move; absent if all is well",
                            "owners",
                            "a hint: they may have changed by the time a request arrives")),
            Map.entry("ShardProblem", Map.of("reason", "NoTakers, AtCapacity, Stuck, Resizing or Assigning")),
            Map.entry(
                    "ShardReport",
                    Map.of(
                            "capacity",
                            "how many shards the member takes at most",
                            "failures",
                            "replace the member's earlier ones; ignored below format level 8")),
            Map.entry("ShardFailure", Map.of("avoided", "whether the member asks that others take the shard")),
            Map.entry(
                    "GroupProblem",
                    Map.of(
                            "work",
                            "lead or shards",
                            "severity",
                            "critical if work is not being done; otherwise warning or info",
                            "reason",
                            "one word in CamelCase; later releases may add others")),
            Map.entry(
                    "SilentMembers",
                    Map.of(
                            "total", "the number of silent members",
                            "members", "the first 1,000, those with the most missed heartbeats first")),
            Map.entry(
                    "Key",
                    Map.of(
                            "bytes", "the size of the value",
                            "value",
                                    "if asked for, and if it is UTF-8 without control characters except tabs and line breaks",
                            "valueBase64", "if asked for, and if it is no such text")),
            Map.entry(
                    "Silent",
                    Map.of(
                            "monitor", "the node that gets no answer",
                            "missed", "how many heartbeats in a row",
                            "misses", "how many count as a crash, by the policy of its group")));

    private FieldDescriptions() {}

    static void addTo(OpenAPI api) {
        Map<String, Schema> schemas = api.getComponents().getSchemas();
        REQUIRED.forEach((schema, fields) -> {
            if (schemas.containsKey(schema)) {
                schemas.get(schema).setRequired(fields);
            }
        });
        DESCRIPTIONS.forEach((schema, fields) -> {
            if (schemas.containsKey(schema)) {
                Map<String, Schema> properties = schemas.get(schema).getProperties();
                fields.forEach((field, description) -> {
                    if (properties.containsKey(field)) {
                        properties.get(field).setDescription(description);
                    }
                });
            }
        });
    }
}
