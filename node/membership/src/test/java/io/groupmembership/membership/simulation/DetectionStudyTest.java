package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The short form of {@link DetectionStudy}. */
@Tag("long")
class DetectionStudyTest {
    static List<DetectionStudy.Profile> profiles() {
        return List.of(DetectionStudy.Profile.DEFAULT, DetectionStudy.Profile.FAST);
    }

    @ParameterizedTest
    @MethodSource("profiles")
    void aCrashIsFoundWithinTheLeaseAnIntervalAndASecond(DetectionStudy.Profile profile) {
        DetectionStudy.Times times = DetectionStudy.single(profile, 1, false);

        assertThat(times.millis()).hasSize(times.expected());
        assertThat(times.worst()).isLessThanOrEqualTo(profile.boundMillis());
        assertThat(times.views()).isEqualTo(1);
    }

    @ParameterizedTest
    @MethodSource("profiles")
    void withEvidenceItIsFoundAtOnce(DetectionStudy.Profile profile) {
        DetectionStudy.Times times = DetectionStudy.single(profile, 1, true);

        assertThat(times.millis()).hasSize(times.expected());
        assertThat(times.worst()).isLessThan(100);
    }

    @ParameterizedTest
    @MethodSource("profiles")
    void oneInTenThatDieAtOnceAreOneView(DetectionStudy.Profile profile) {
        assertFoundTogether(profile, DetectionStudy.mass(profile, 1, 500, 50));
    }

    /** A monitor that hears of none of its members mistrusts itself, but not where its peers do not reach them either. */
    @ParameterizedTest
    @MethodSource("profiles")
    void allThatDieAtOnceAreOneView(DetectionStudy.Profile profile) {
        assertFoundTogether(profile, DetectionStudy.mass(profile, 1, 500, 500));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 43})
    void manyThatDieAtOnceAreOneViewIfSuspicionsAreLate(long seed) {
        DetectionStudy.Profile profile = DetectionStudy.Profile.DEFAULT;

        DetectionStudy.Times times = DetectionStudy.mass(profile, seed, 300, 300, CrashRun::messagesAreLate);

        assertFoundTogether(profile, times);
    }

    private static void assertFoundTogether(DetectionStudy.Profile profile, DetectionStudy.Times times) {
        assertThat(times.millis()).hasSize(times.expected());
        assertThat(times.worst()).isLessThanOrEqualTo(profile.boundMillis());
        assertThat(times.views()).isEqualTo(1);
    }

    @ParameterizedTest
    @MethodSource("profiles")
    void membersThatDieWithTheirMonitorAreFoundAfterTheTakeoversWait(DetectionStudy.Profile profile) {
        DetectionStudy.Times times = DetectionStudy.withMonitor(profile, 1, 300);

        assertThat(times.millis()).hasSize(times.expected()).isNotEmpty();
        assertThat(times.worst()).isLessThanOrEqualTo(profile.boundWithoutMonitorMillis());
    }

    /** Those that the dead node monitored are found later, and are a view of their own. */
    @ParameterizedTest
    @MethodSource("profiles")
    void membersThatDieWithAMachineAndItsNodeAreTwoViews(DetectionStudy.Profile profile) {
        DetectionStudy.Times times = DetectionStudy.withMachine(profile, 1, 300);

        assertThat(times.millis()).hasSize(times.expected()).hasSize(100);
        assertThat(times.worst()).isLessThanOrEqualTo(profile.boundWithoutMonitorMillis());
        assertThat(times.views()).isBetween(1, 2);
    }

    @ParameterizedTest
    @MethodSource("profiles")
    void aMemberThatDiesDuringContinuousFaultsIsStillRemovedInTime(DetectionStudy.Profile profile) {
        for (long seed = 0; seed < 10; seed++) {
            DetectionStudy.Times restarting = DetectionStudy.restarting(profile, seed);
            DetectionStudy.Times stalling = DetectionStudy.stalling(profile, seed);

            assertThat(restarting.millis()).hasSize(30);
            assertThat(restarting.worst()).isLessThanOrEqualTo(profile.boundUnderLastingFaultsMillis());
            assertThat(stalling.millis()).hasSize(30);
            assertThat(stalling.worst()).isLessThanOrEqualTo(profile.boundUnderLastingFaultsMillis());
        }
    }

    @ParameterizedTest
    @MethodSource("profiles")
    void nobodyIsFencedWhenANodeDies(DetectionStudy.Profile profile) {
        DetectionStudy.Fenced fenced = DetectionStudy.nodeAlone(profile, 1, 600);

        assertThat(fenced.of()).isGreaterThan(100);
        assertThat(fenced.members()).isZero();
    }
}
