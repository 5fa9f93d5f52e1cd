package io.groupmembership.sidecar.member;

import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.rules.AgentState;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Keeps a connection open while the member leads, so that its handover need not wait for a handshake. */
record LeaderConnection(NodeList nodes, StatusBoard board) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PERIOD = Duration.ofSeconds(30);
    private static final int ANSWER_BYTES = 4 * 1024;

    /** Waits for the lead, sends a request that needs no right, and waits until another is due. */
    void refresh() throws InterruptedException {
        board.await(agent -> Optional.of(agent).filter(LeaderConnection::isNeeded));
        try (HttpCall call = nodes.repeatableCall(nodes.current())) {
            call.send(NodeRequest.get("/q/health/live"), CONNECT_TIMEOUT, TIMEOUT);
            call.bodyOfAtMost(ANSWER_BYTES);
        } catch (IOException e) {
            // a handover then opens its own connection
        }
        board.await(agent -> Optional.of(agent).filter(now -> !isNeeded(now)), PERIOD);
    }

    private static boolean isNeeded(AgentState agent) {
        return agent.now().leads() && agent.life().isInformed();
    }
}
