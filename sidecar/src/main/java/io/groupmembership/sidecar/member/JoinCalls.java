package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.JoinHeaders;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.api.JoinRequest;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.rules.Addresses;
import io.groupmembership.sidecar.rules.Errand;
import io.groupmembership.sidecar.rules.Joining;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends the requests of {@link Joining}. */
final class JoinCalls {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(10);
    private static final int ANSWER_BYTES = 64 * 1024;

    /** The size of the agent's own metadata entry, which is omitted if the user's entries leave no room for it. */
    private static final int MAX_ASKED_BYTES = 64;

    private final NodeList nodes;
    private final GroupPath path;
    private final StatusBoard board;
    private final Map<String, String> metadata;
    private final AtomicBoolean isRepeating = new AtomicBoolean();

    /** When the join was first requested, by two clocks. Its repetitions must have the same body. */
    private long askedNanos;

    private long askedSeconds;

    JoinCalls(NodeList nodes, GroupPath path, StatusBoard board, Map<String, String> metadata) {
        this.nodes = nodes;
        this.path = path;
        this.board = board;
        this.metadata = metadata;
    }

    /** Returns whether to try another node. */
    boolean send(HttpCall call, Errand.Join errand) {
        Joining.Request join = errand.request();
        Joining joining = errand.joining();
        String node = call.node().toString();
        if (join.askedNanos() != askedNanos) {
            askedNanos = join.askedNanos();
            askedSeconds = System.currentTimeMillis() / 1_000;
        }
        NodeRequest request = request(join, askedSeconds);
        if (board.settings().whileLeader().isPresent()) {
            request = request.with(JoinHeaders.WHILE_LEADER, "true");
        }
        if (join.drained()) {
            request = request.with(JoinHeaders.DRAINED, "true");
        }
        if (!join.repeats()) {
            request = request.with(JoinHeaders.REACHABLE_BY, JoinHeaders.ALL_NODES);
        }
        try {
            call.send(request, CONNECT_LIMIT, ATTEMPT_LIMIT);
            ByteArrayInputStream answer = new ByteArrayInputStream(call.bodyOfAtMost(ANSWER_BYTES));
            int status = call.status();
            if (status == 200 || status == 201) {
                JoinResponse membership = ClusterJson.joinResponse(answer);
                board.tell(_ -> joining.accepted(membership, status == 201));
                return false;
            }
            Problem problem = ClusterJson.problem(status, answer);
            if (call.wasResent()) {
                return board.apply(_ -> joining.unanswered(node + ": " + problem.detail(), true));
            }
            return board.apply(_ -> joining.refused(node, status, call.retryAfter(), problem, remoteNodes(call)));
        } catch (IOException e) {
            return board.apply(_ -> joining.unanswered(ErrorLines.describe(call, e), call.wasConnected()));
        }
    }

    /** Returns at once, and does nothing while an earlier repetition waits for its answer. Thread-safe. */
    void repeat(Joining.Request join) {
        if (isRepeating.compareAndSet(false, true)) {
            Thread.ofPlatform().name("repeated-join").daemon().start(() -> {
                int status = statusOf(join);
                isRepeating.set(false);
                board.tell(agent -> {
                    if (agent.now().instance().equals(join.instance())) {
                        agent.podApplication().checked(status);
                    }
                });
            });
        }
    }

    /** 0 if there is no answer. */
    private int statusOf(Joining.Request join) {
        try (HttpCall call = nodes.repeatableCall(nodes.current())) {
            call.send(request(join, System.currentTimeMillis() / 1_000), CONNECT_LIMIT, ATTEMPT_LIMIT);
            call.skipBody();
            return call.status();
        } catch (IOException e) {
            return 0;
        }
    }

    private NodeRequest request(Joining.Request join, long epochSeconds) {
        Addresses addresses = join.addresses();
        Candidacy.Role role = board.settings().role();
        String body = ClusterJson.joinRequest(new JoinRequest(
                path.memberId(),
                addresses.application(),
                addresses.heartbeat(),
                addresses.heartbeatAddress(),
                join.instance() == null ? null : join.instance().toString(),
                join.replaces(),
                metadata(epochSeconds),
                addresses.keep() ? true : null,
                role == Candidacy.Role.LEADS_WHEN_READY ? false : null,
                role == Candidacy.Role.STANDS_BY ? true : null));
        return NodeRequest.write("POST", path.join(), join.key(), body);
    }

    private Map<String, @Nullable String> metadata(long epochSeconds) {
        Map<String, @Nullable String> all = new LinkedHashMap<>(metadata);
        int bytes = metadata.entrySet().stream()
                .mapToInt(one -> (one.getKey() + one.getValue()).getBytes(StandardCharsets.UTF_8).length)
                .sum();
        if (board.settings().isPod()
                && metadata.size() < Limits.METADATA_ENTRIES
                && bytes <= Limits.METADATA_BYTES - MAX_ASKED_BYTES) {
            all.put(PodRun.ASKED, Long.toString(epochSeconds));
        }
        return all;
    }

    private static List<HostPort> remoteNodes(HttpCall call) {
        try {
            return call.header(JoinHeaders.NODES).stream()
                    .flatMap(nodes -> Stream.of(nodes.split(",")))
                    .map(HostPort::parse)
                    .toList();
        } catch (IllegalArgumentException e) {
            // the refusal then stands, and says what is wrong
            return List.of();
        }
    }
}
