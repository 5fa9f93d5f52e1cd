package io.groupmembership.operator.group.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.client.http.Request;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.api.GroupProblems;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import io.groupmembership.protocol.api.LeadRequest;
import io.groupmembership.protocol.api.Leaders;
import io.groupmembership.protocol.api.Policy;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.protocol.api.Removal;
import io.groupmembership.protocol.api.ShardSettings;
import io.groupmembership.protocol.api.ShardTable;
import io.groupmembership.protocol.api.SilentMembers;
import io.groupmembership.protocol.api.View;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** Sets policies, shards and leaders at the nodes, and asks who is silent, and why memberships and terms ended. */
public final class GroupApiClient {
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .build();

    /** The maximum size of a response. It is enough for the shard owners of a group of 100,000 members. */
    public static final int MAX_BYTES = 16 * 1024 * 1024;

    /** The result of a request. */
    public sealed interface PolicyResult {
        record Current(Policy policy) implements PolicyResult {}

        record Refused(String detail) implements PolicyResult {}

        record Unreachable(String detail) implements PolicyResult {}
    }

    private final AnyNodeClient node;

    public GroupApiClient(AnyNodeClient node) {
        this.node = node;
    }

    public PolicyResult policy(GroupKey group) throws InterruptedException {
        return requestPolicy(Request.get(path(group) + "/policy"));
    }

    public PolicyResult putPolicy(GroupKey group, Policy policy) throws InterruptedException, IOException {
        return requestPolicy(new Request("PUT", path(group) + "/policy", Map.of(), JSON.writeValueAsBytes(policy)));
    }

    /**
     * Reads the summary of a group's shards. If the nodes refuse or can't be reached, it throws with a message for
     * users.
     */
    public ShardTable shards(GroupKey group) throws InterruptedException, IOException {
        return JSON.readValue(sendExpectingOk(summary(group)), ShardTable.class);
    }

    /** How many shards each owner has, by incarnation; empty if that can't be read. */
    public Optional<Map<Long, Integer>> ownedShards(GroupKey group) throws InterruptedException {
        return find(path(group) + "/shards", ShardTable.class)
                .map(ShardTable::owners)
                .map(owners -> owners.stream()
                        .filter(owner -> !owner.shards().isEmpty())
                        .collect(Collectors.toUnmodifiableMap(
                                ShardTable.ShardOwner::incarnation,
                                owner -> owner.shards().size())));
    }

    /** Whether the group has shards. */
    public boolean hasShards(GroupKey group) throws InterruptedException, IOException {
        return node.send(summary(group), response -> switch (response.status()) {
            case 200 -> JSON.readValue(response.body(), ShardTable.class).count() > 0;
            case 404 -> false;
            default -> throw new IOException(detail(response));
        });
    }

    private static Request summary(GroupKey group) {
        return Request.get(path(group) + "/shards?summary=true");
    }

    public void putShards(GroupKey group, int count) throws InterruptedException, IOException {
        sendExpectingOk(new Request(
                "PUT", path(group) + "/shards", Map.of(), JSON.writeValueAsBytes(new ShardSettings(count))));
    }

    /** Requests that this member leads. Returns the reason if the nodes refuse. */
    public Optional<String> moveLead(GroupKey group, String memberId) throws InterruptedException, IOException {
        var answer = send(new Request(
                "POST", path(group) + "/leaders", Map.of(), JSON.writeValueAsBytes(new LeadRequest(memberId, null))));
        if (answer.status() == 200) {
            return Optional.empty();
        }
        return Optional.of(detail(answer));
    }

    private io.groupmembership.client.http.Answer send(Request request) throws InterruptedException, IOException {
        return node.send(request, response -> {
            if (response.status() == 429 || (response.status() >= 500 && response.status() != 507)) {
                throw new IOException(detail(response));
            }
            return response;
        });
    }

    private byte[] sendExpectingOk(Request request) throws InterruptedException, IOException {
        var answer = send(request);
        if (answer.status() != 200) {
            throw new IOException(detail(answer));
        }
        return answer.body();
    }

    /** The last removal under this id; empty if the nodes have no record, or can't be reached. */
    public Optional<Removal> removal(GroupKey group, String memberId) throws InterruptedException {
        return find(path(group) + "/removals/" + memberId, Removal.class);
    }

    /** Returns the group's recent leaders, or empty if the nodes keep no such record. */
    public Optional<Leaders> leaders(GroupKey group) throws InterruptedException, IOException {
        return get(path(group) + "/leaders", Leaders.class).filter(Leaders::recorded);
    }

    /** The view with only the member that is this pod. */
    public Optional<View> viewOf(GroupKey group, UUID pod) throws InterruptedException, IOException {
        return get(path(group) + "?metadata=" + PodRun.POD_UID + ":" + pod, View.class);
    }

    /** Returns the problems of all groups, or none if the nodes can't be reached. */
    public List<GroupProblem> problems() throws InterruptedException {
        return find("/v1/problems", GroupProblems.class)
                .map(GroupProblems::problems)
                .orElse(List.of());
    }

    /** Returns the members that are missing heartbeats, or none if the nodes can't be reached. */
    public List<SilentMembers.Silent> silent() throws InterruptedException {
        return find("/v1/silent", SilentMembers.class)
                .map(SilentMembers::members)
                .orElse(List.of());
    }

    private <T> Optional<T> find(String path, Class<T> type) throws InterruptedException {
        try {
            return get(path, type);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private <T> Optional<T> get(String path, Class<T> type) throws InterruptedException, IOException {
        return node.send(Request.get(path), response -> switch (response.status()) {
            case 200 -> Optional.of(JSON.readValue(response.body(), type));
            case 404 -> Optional.empty();
            default -> throw new IOException(detail(response));
        });
    }

    private static String path(GroupKey group) {
        return "/v1/namespaces/" + group.namespace() + "/groups/" + group.name();
    }

    private PolicyResult requestPolicy(Request request) throws InterruptedException {
        try {
            return node.send(request, GroupApiClient::answer);
        } catch (IOException e) {
            return new PolicyResult.Unreachable(String.valueOf(e.getMessage()));
        }
    }

    private static PolicyResult answer(io.groupmembership.client.http.Answer response) throws IOException {
        return switch (response.status()) {
            case 200 -> new PolicyResult.Current(JSON.readValue(response.body(), Policy.class));
            case 429, 502, 503, 504 -> throw new IOException(detail(response));
            default -> new PolicyResult.Refused(detail(response));
        };
    }

    private static String detail(io.groupmembership.client.http.Answer response) {
        try {
            return JSON.readValue(response.body(), Problem.class).detail();
        } catch (IOException e) {
            return "the nodes answered with status " + response.status();
        }
    }
}
