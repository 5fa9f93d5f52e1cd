package io.groupmembership.node.raft.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.node.raft.replica.UnavailableException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.junit.jupiter.api.Test;

class AdministrationFailureTest {
    private static RuntimeException ofTransfer(String result) {
        return AdministrationFailure.of(new TransferLeadershipException(
                "a@group: Failed to transfer leadership to b (the current leader is a): " + result));
    }

    @Test
    void aTransferThatHasTimedOutMayStillTakeEffect() {
        assertThat(ofTransfer("TIMED_OUT(3.000s)"))
                .isInstanceOfSatisfying(
                        UnavailableException.class,
                        e -> assertThat(e.outcomeUnknown()).isTrue());
    }

    @Test
    void aTransferThatCouldNotBeginIsRefused() {
        assertThat(ofTransfer("NULL_FOLLOWER")).isInstanceOf(RefusedException.class);
    }
}
