package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.JoinHeaders;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.api.JoinRequest;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.cluster.OwnStateJson;
import io.groupmembership.sidecar.rules.membership.AnnouncedAddresses;
import io.groupmembership.sidecar.rules.membership.JoinStage;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends the requests of {@link JoinStage}. */
final class JoinCalls {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(10);
    private static final int ANSWER_BYTES = 64 * 1024;

    /** The size of the agent's own metadata entry, which is omitted if the user's entries leave no room for it. */
    private static final int MAX_ASKED_BYTES = 64;

    private final NodeList nodes;
    private final MemberPaths paths;
    private final LockedAgentState state;
    private final AtomicBoolean isRepeating = new AtomicBoolean();

    /** The metadata of the next join: that of the options, until the nodes show that it was changed in place. */
    private volatile Map<String, String> metadata;

    private long metadataView;

    /** When the join was first requested, by the boot clock and the wall clock. Its retries must have the same body. */
    private long requestedNanos;

    private long requestedSeconds;

    JoinCalls(NodeList nodes, MemberPaths paths, LockedAgentState state, Map<String, String> metadata) {
        this.nodes = nodes;
        this.paths = paths;
        this.state = state;
        this.metadata = metadata;
    }

    /** Records the member's metadata in a view, unless that comes from a node that lags behind. */
    void onMetadata(Map<String, String> current, long view) {
        if (view >= metadataView) {
            metadataView = view;
            metadata = current;
        }
    }

    /** Sends the join, and reports the result to its stage. Returns whether to try another node. */
    boolean send(HttpCall call, LifecycleAction.Join action) {
        JoinStage.Request join = action.request();
        JoinStage joinStage = action.joinStage();
        String node = call.node().toString();
        if (join.requestedNanos() != requestedNanos) {
            requestedNanos = join.requestedNanos();
            requestedSeconds = System.currentTimeMillis() / 1_000;
        }
        NodeRequest request = request(join, requestedSeconds).with(JoinHeaders.IDLE_STATE, "true");
        if (state.settings().whileLeader().isPresent()) {
            request = request.with(JoinHeaders.WHILE_LEADER, "true");
        }
        if (join.drained()) {
            request = request.with(JoinHeaders.DRAINED, "true");
        }
        if (!join.repeats()) {
            request = request.with(JoinHeaders.REACHABLE_BY, JoinHeaders.ALL_NODES);
        }
        try {
            call.send(request, CONNECT_TIMEOUT, ATTEMPT_TIMEOUT);
            ByteArrayInputStream answer = new ByteArrayInputStream(call.bodyOfAtMost(ANSWER_BYTES));
            int status = call.status();
            if (status == 200 || status == 201) {
                JoinResponse membership = ClusterJson.joinResponse(answer);
                answer.reset();
                Optional<OwnState> own = OwnStateJson.ofJoin(answer, this::onMetadata);
                state.update(_ -> joinStage.onAccepted(membership, own, status == 201));
                return false;
            }
            Problem problem = ClusterJson.problem(status, answer);
            if (call.lostKeptConnection()) {
                return state.apply(_ -> joinStage.onNoResponse(node + ": " + problem.detail(), true));
            }
            return state.apply(_ -> joinStage.onRefused(node, status, call.retryAfter(), problem, remoteNodes(call)));
        } catch (IOException e) {
            return state.apply(_ -> joinStage.onNoResponse(ErrorLog.describe(call, e), call.wasConnected()));
        }
    }

    /** Repeats the join in the background, unless an earlier repetition still waits for its response. Thread-safe. */
    void repeat(JoinStage.Request join) {
        if (isRepeating.compareAndSet(false, true)) {
            Thread.ofPlatform().name("repeated-join").daemon().start(() -> {
                int status = statusOf(join);
                isRepeating.set(false);
                state.update(agent -> {
                    if (agent.snapshot().instance().equals(join.instance())) {
                        agent.presence().onCheckResponse(status);
                    }
                });
            });
        }
    }

    /** Sends the join, and returns the HTTP status; 0 if there is no response. */
    private int statusOf(JoinStage.Request join) {
        try (HttpCall call = nodes.idempotentCall(nodes.current())) {
            call.send(request(join, System.currentTimeMillis() / 1_000), CONNECT_TIMEOUT, ATTEMPT_TIMEOUT);
            call.skipBody();
            return call.status();
        } catch (IOException e) {
            return 0;
        }
    }

    private NodeRequest request(JoinStage.Request join, long epochSeconds) {
        AnnouncedAddresses addresses = join.addresses();
        Candidacy.Role role = state.settings().role();
        String body = ClusterJson.joinRequest(new JoinRequest(
                paths.memberId(),
                addresses.application(),
                addresses.heartbeat(),
                addresses.heartbeatAddress(),
                join.instance() == null ? null : join.instance().toString(),
                join.replaces(),
                metadata(epochSeconds),
                addresses.keep() ? true : null,
                role == Candidacy.Role.LEADS_WHEN_READY ? false : null,
                role == Candidacy.Role.STANDS_BY ? true : null,
                state.settings().standbyCheck().isPresent() ? false : null));
        return NodeRequest.write("POST", paths.join(), join.key(), body);
    }

    private Map<String, @Nullable String> metadata(long epochSeconds) {
        Map<String, @Nullable String> all = new LinkedHashMap<>(metadata);
        int bytes = metadata.entrySet().stream()
                .mapToInt(one -> (one.getKey() + one.getValue()).getBytes(StandardCharsets.UTF_8).length)
                .sum();
        if (state.settings().isPod()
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
