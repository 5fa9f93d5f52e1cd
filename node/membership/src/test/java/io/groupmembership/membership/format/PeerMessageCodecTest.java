package io.groupmembership.membership.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.TestCluster;
import io.groupmembership.membership.wire.CorruptDataException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PeerMessageCodecTest {
    private static final GroupKey GROUP = new GroupKey("default", "payments");

    static List<PeerMessage> messages() {
        return List.of(
                new PeerMessage.NodeReport(new Command.Beat("node-1", -5, 17, 99), Map.of(GROUP, 3)),
                new PeerMessage.Suspicions(
                        List.of(new Command.Removal(GROUP, "a", 7, 2, LeaveReason.CRASHED, TestCluster.SILENCE))),
                new PeerMessage.SeatReports(List.of(new PeerMessage.SeatReport(
                        3,
                        PeerMessage.SeatState.EXPIRED,
                        new Command.Removal(GROUP, "a", 7, 2, LeaveReason.EVICTED, TestCluster.SILENCE)))),
                new PeerMessage.ProbeRequests("node-2", List.of(new PeerMessage.ProbeRequest(GROUP, "a", 7, 2))),
                new PeerMessage.ProbeResults("node-3", List.of(new PeerMessage.ProbeResult(7, 2, true))));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void aMessageIsReadAsItWasWritten(PeerMessage message) {
        assertThat(PeerMessageCodec.decode(PeerMessageCodec.encode(message))).isEqualTo(message);
    }

    @ParameterizedTest
    @MethodSource("messages")
    void aTruncatedOrOverlongMessageIsRejected(PeerMessage message) {
        byte[] bytes = PeerMessageCodec.encode(message);
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> PeerMessageCodec.decode(cut)).isInstanceOf(RuntimeException.class);
        }
        assertThatThrownBy(() -> PeerMessageCodec.decode(Arrays.copyOf(bytes, bytes.length + 1)))
                .isInstanceOf(CorruptDataException.class);
    }
}
