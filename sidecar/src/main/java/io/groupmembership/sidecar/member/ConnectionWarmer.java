package io.groupmembership.sidecar.member;

import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.timing.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/** Keeps a connection open while the member leads, so that its handover need not wait for a handshake. */
record ConnectionWarmer(NodeList nodes, LockedAgentState state, Backoff backoff) {
    private static final int MAX_BYTES = 4096;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PERIOD = Duration.ofSeconds(30);

    ConnectionWarmer(NodeList nodes, LockedAgentState state) {
        // Duration.dividedBy would initialize BigDecimal, which delays the start
        this(nodes, state, new Backoff(Duration.ofMillis(PERIOD.toMillis() / 8), PERIOD.plus(PERIOD), new Random()));
    }

    /** Waits for the lead, asks whether the node is ready, and waits until it is time to ask again. */
    void refresh() throws InterruptedException {
        state.await(agent -> Optional.of(agent).filter(ConnectionWarmer::isNeeded));
        boolean isReady = false;
        try (HttpCall call = nodes.idempotentCall(nodes.current())) {
            call.send(NodeRequest.get("/q/health/ready"), CONNECT_TIMEOUT, TIMEOUT);
            call.bodyOfAtMost(MAX_BYTES);
            isReady = call.status() == 200;
        } catch (IOException e) {
            // a handover then opens its own connection
        }
        if (isReady) {
            backoff.reset();
        }
        state.await(agent -> Optional.of(agent).filter(now -> !isNeeded(now)), isReady ? PERIOD : backoff.next());
    }

    private static boolean isNeeded(AgentState agent) {
        return agent.snapshot().leads() && agent.lifecycle().isInformed();
    }
}
