package io.groupmembership.bench;

import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.ApiErrors;
import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.show.Json;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.EvidenceRequest;
import io.groupmembership.protocol.api.JoinRequest;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.api.Member;
import io.groupmembership.protocol.api.Policy;
import io.groupmembership.protocol.api.View;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * A group for the load tool. Its policy reduces the influence of heartbeats on the measurement: one a minute, and ten
 * misses.
 *
 * @param name {@code bench-} and random letters
 * @param heartbeatAddress where nodes send its members' heartbeats
 * @param authHeaders the header line that identifies this caller, if there is one
 */
record BenchGroup(String name, String heartbeatAddress, List<String> authHeaders) {
    static final Policy SLOW_HEARTBEATS = new Policy(60_000L, 10, Limits.MAX_MEMBERS, null, null, null, null);

    /** A policy with the default heartbeats, for measuring their cost. */
    static final Policy DEFAULT_HEARTBEATS = new Policy(null, null, Limits.MAX_MEMBERS, null, null, null, null);

    /** The most ended members that nodes accept in one request. */
    private static final int MAX_EVIDENCE_BATCH = 1_000;

    static final String NAMESPACE = "default";

    /** Sets the group's policy; the first join creates the group. */
    static BenchGroup create(ApiClient client, String heartbeatAddress) {
        return create(client, heartbeatAddress, SLOW_HEARTBEATS);
    }

    static BenchGroup create(ApiClient client, String heartbeatAddress, Policy policy) {
        String name = "bench-"
                + Long.toString(ThreadLocalRandom.current().nextLong(1L << 40), 36)
                        .toLowerCase(Locale.ROOT);
        BenchGroup group = new BenchGroup(
                name,
                heartbeatAddress,
                client.connector().authorization().stream()
                        .map(value -> "Authorization: " + value)
                        .toList());
        group.putPolicy(policy, client);
        return group;
    }

    /**
     * Removes all members by reporting that their processes have ended. Otherwise, their leases of ten minutes would
     * have to run out first.
     */
    void removeAllMembers(ApiClient client) {
        List<EvidenceRequest.Ended> ended = new ArrayList<>();
        for (Member member : view(client).members()) {
            ended.add(new EvidenceRequest.Ended(member.memberId(), member.incarnation(), false, "the load test ended"));
            if (ended.size() == MAX_EVIDENCE_BATCH) {
                sendEvidence(ended, client);
            }
        }
        sendEvidence(ended, client);
    }

    private void sendEvidence(List<EvidenceRequest.Ended> ended, ApiClient client) {
        if (!ended.isEmpty()) {
            EvidenceRequest evidence = new EvidenceRequest("gm-bench", List.copyOf(ended), null);
            ApiErrors.requireSuccess(client.send(Request.write("POST", path() + "/evidence", Json.write(evidence))));
            ended.clear();
        }
    }

    private void putPolicy(Policy policy, ApiClient client) {
        ApiErrors.requireSuccess(
                client.send(Request.write("PUT", ApiPath.policy(NAMESPACE, name), Json.write(policy))));
    }

    String path() {
        return ApiPath.group(NAMESPACE, name);
    }

    private String pathAt(URI server) {
        return server.getRawPath() + path();
    }

    /** Reads the view, linearizably. */
    View view(ApiClient client) {
        return client.get(path(), View.class);
    }

    /** Joins a member without an agent. */
    MemberPool.Member join(String memberId, ApiClient client, MemberKeys keys) {
        JoinRequest join = new JoinRequest(
                memberId,
                "127.0.0.1:9",
                "udp",
                heartbeatAddress,
                UUID.randomUUID().toString(),
                null,
                null,
                null,
                null,
                null,
                null);
        byte[] answer = ApiErrors.requireSuccess(
                        client.send(Request.write("POST", path() + "/members", Json.write(join))))
                .body();
        keys.extractKeys(answer, answer.length);
        String own = ApiPath.member(NAMESPACE, name, memberId) + "?incarnation="
                + Json.read(answer, JoinResponse.class).incarnation();
        return () -> ApiErrors.requireSuccess(client.send(Request.write("DELETE", own, null)));
    }

    /**
     * Builds a single join. Its slots are the request's number (in the idempotency key) and the member's number, twice.
     */
    RequestTemplate join(URI server) {
        return RequestTemplate.of(
                "POST", pathAt(server) + "/members", server.getAuthority(), with(idempotencyKey()), member());
    }

    /** The join of a member without an agent; its slot is the member's number. */
    RequestTemplate plainJoin(URI server) {
        String body =
                "{\"memberId\":\"m" + RequestTemplate.slot() + "\",\"address\":\"127.0.0.1:9\",\"heartbeat\":\"tcp\"}";
        return RequestTemplate.of("POST", pathAt(server) + "/members", server.getAuthority(), authHeaders, body);
    }

    /** Builds the request that removes a member of {@link #plainJoin}. */
    RequestTemplate leave(URI server) {
        return RequestTemplate.of(
                "DELETE",
                pathAt(server) + "/members/m" + RequestTemplate.slot(),
                server.getAuthority(),
                authHeaders,
                "");
    }

    /** Builds a batch of joins. The first slot is the request's number, and two follow for each member. */
    RequestTemplate batch(URI server, int members) {
        String body = "{\"members\":[" + String.join(",", java.util.Collections.nCopies(members, member())) + "]}";
        return RequestTemplate.of(
                "POST", pathAt(server) + "/members:batch", server.getAuthority(), with(idempotencyKey()), body);
    }

    /** A linearizable read of the view. */
    RequestTemplate read(URI server) {
        return RequestTemplate.of("GET", pathAt(server), server.getAuthority(), authHeaders, "");
    }

    /** A stream of the group's changes. */
    RequestTemplate watch(URI server) {
        return RequestTemplate.of(
                "GET", pathAt(server) + "?watch=true", server.getAuthority(), with("Accept: text/event-stream"), "");
    }

    static String memberId(long number) {
        return String.format(Locale.ROOT, "m%0" + RequestTemplate.SLOT_DIGITS + "d", number);
    }

    private List<String> with(String header) {
        return Stream.concat(Stream.of(header), authHeaders.stream()).toList();
    }

    private static String idempotencyKey() {
        return "Idempotency-Key: " + UUID.randomUUID() + "-" + RequestTemplate.slot();
    }

    private String member() {
        return "{\"memberId\":\"m" + RequestTemplate.slot() + "\",\"address\":\"127.0.0.1:9\",\"heartbeat\":\"udp\","
                + "\"heartbeatAddress\":\"" + heartbeatAddress + "\",\"instance\":\"00000000-0000-4000-8000-000"
                + RequestTemplate.slot() + "\"}";
    }
}
