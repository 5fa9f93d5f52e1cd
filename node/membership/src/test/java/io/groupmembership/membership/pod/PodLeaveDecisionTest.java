package io.groupmembership.membership.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.pod.ObservedPod.Container;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.PodRun;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodLeaveDecisionTest {
    private static final OptionalLong NOT_DELETED = OptionalLong.empty();
    private static final Container RUNNING = new Container("app", Optional.of("id-1"), "", List.of());
    private static final Container EXITED = new Container(
            "app", Optional.empty(), "Error", List.of(new ObservedPod.Termination("id-1", "Error", 1, 1_000)));
    private static final MemberSpec MEMBER = MemberSpec.of(
            "pod",
            "10.0.0.1:7000",
            HeartbeatMode.UDP,
            "10.0.0.1:7118",
            Optional.of(new UUID(1, 1)),
            Map.of(PodRun.POD_UID, "uid", PodRun.METADATA, "app=id-1"));

    private static PodLeaveDecision goodbye(String uid, OptionalLong graceLeftSeconds, Container app) {
        return PodLeaveDecision.of(
                new ObservedPod(
                        uid,
                        Optional.of("payments"),
                        true,
                        graceLeftSeconds,
                        ObservedPod.RestartPolicy.ALWAYS,
                        List.of(app),
                        false,
                        0,
                        List.of()),
                MEMBER);
    }

    @Test
    void anAgentThatStopsAloneDoesNotSpeakForItsApplication() {
        assertThat(goodbye("uid", NOT_DELETED, RUNNING)).isEqualTo(PodLeaveDecision.RUNS);
    }

    @Test
    void anEndThatTheKubeletReportsCountsEvenAfterTheGracePeriod() {
        assertThat(goodbye("uid", NOT_DELETED, EXITED)).isEqualTo(PodLeaveDecision.ENDED);
        assertThat(goodbye("uid", OptionalLong.of(-5), EXITED)).isEqualTo(PodLeaveDecision.ENDED);
    }

    @ParameterizedTest
    @CsvSource({"30, ENDED", "2, ENDED", "1, UNCERTAIN", "0, UNCERTAIN", "-2, UNCERTAIN"})
    void theSidecarStopsLastOnlyWhileTheGracePeriodLasts(long graceLeftSeconds, PodLeaveDecision expected) {
        assertThat(goodbye("uid", OptionalLong.of(graceLeftSeconds), RUNNING)).isEqualTo(expected);
    }

    @Test
    void anotherPodWithTheSameNameSaysNothingAboutTheMember() {
        assertThat(goodbye("other", NOT_DELETED, EXITED)).isEqualTo(PodLeaveDecision.UNCERTAIN);
    }
}
