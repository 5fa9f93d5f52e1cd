package io.groupmembership.node.access.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReachabilityTest {
    private final Reachability server = new Reachability();

    @Test
    void aCallThatFailsWhileOthersAreAnsweredIsNoOutage() {
        long slow = server.began();
        server.heard(201);
        server.ended(slow);
        assertThat(server.isUnreachable()).isFalse();

        server.ended(server.began());
        assertThat(server.isUnreachable()).isTrue();
    }
}
