package io.groupmembership.node.access.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReachabilityTest {
    private final Reachability server = new Reachability();

    @Test
    void aCallThatFailsWhileOthersAreAnsweredIsNoOutage() {
        long slow = server.onCallStarted();
        server.onResponse(201);
        server.onCallEnded(slow);
        assertThat(server.isUnreachable()).isFalse();

        server.onCallEnded(server.onCallStarted());
        assertThat(server.isUnreachable()).isTrue();
    }

    @Test
    void aServerThatRefusesTheNodesOwnTokenIsUnreachable() {
        long call = server.onCallStarted();
        server.onResponse(401);
        server.onCallEnded(call);
        assertThat(server.isUnreachable()).isTrue();
        assertThat(server.refusesToken()).isTrue();

        server.onResponse(200);
        assertThat(server.refusesToken()).isFalse();
    }
}
