package io.groupmembership.operator.group.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each way in which the operator moves the lead, against each state of the pod that would get it. */
class SuccessorTest extends TrialSimulation {
    /** Longer than any time limit of a trial. */
    private static final int LONG_WAIT = 3_600;

    enum Way {
        TRIAL,
        TRIAL_AGAINST_A_HIGHER_PRIORITY,
        END_OF_A_FAILED_TRIAL,
        END_OF_A_PREVIEW,
        UNREADY_LEADER
    }

    enum State {
        FIT,
        UNFIT,
        /** It pauses after a failed check of its command. */
        WITHOUT_A_TOKEN,
        SILENT,
        DRAINED,
        TERMINATING,
        NOT_A_MEMBER;

        void applyTo(Model pod) {
            pod.isFit = this != UNFIT;
            pod.hasToken = this != WITHOUT_A_TOKEN;
            pod.answers = this != SILENT;
            pod.isDrainedByUser = this == DRAINED;
            pod.terminating = this == TERMINATING;
            pod.isMember = this != NOT_A_MEMBER;
        }
    }

    static Stream<Arguments> table() {
        return Stream.of(Way.values()).flatMap(way -> Stream.of(State.values()).map(state -> Arguments.of(way, state)));
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("table")
    void theLeaderIsStoppedOnlyForAPodThatMayLead(Way way, State state) {
        Model successor = prepare(way);
        state.applyTo(successor);
        assertThat(stopsLeader(100, LONG_WAIT)).isEqualTo(state == State.FIT);

        if (state != State.TERMINATING) {
            State.FIT.applyTo(successor);
            assertThat(stopsLeader(LONG_WAIT, 2 * LONG_WAIT))
                    .as("once it may lead")
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource(names = "FIT", mode = EnumSource.Mode.EXCLUDE)
    void aLeaderIsNotDrainedIfThePodChangesAfterItsTrialHasBegun(State state) {
        Model successor = prepare(Way.TRIAL);
        assertThat(at(100)).isEqualTo(successor.name);
        state.applyTo(successor);
        assertThat(stopsLeader(101, LONG_WAIT)).isFalse();
        assertThat(phase("b")).isEqualTo("Untried");
    }

    @Test
    void aSyncMayTakeLongerThanTheTrialLimit() {
        Model successor = prepare(Way.TRIAL);
        successor.isFit = false;
        assertThat(stopsLeader(100, LONG_WAIT)).isFalse();
        assertThat(reports).noneMatch(report -> report.startsWith("Trial"));

        successor.isFit = true;
        assertThat(at(LONG_WAIT)).isEqualTo("b1");
        lead("b1");
        at(LONG_WAIT + 1);
        successor.ready = true;
        at(LONG_WAIT + 11);
        assertThat(phase("b")).isEqualTo("Passed");
    }

    /** Returns the successor, of which the operator has not yet seen that it could take over. */
    private Model prepare(Way way) {
        return switch (way) {
            case TRIAL -> {
                passed("a1");
                yield add("b1");
            }
            case TRIAL_AGAINST_A_HIGHER_PRIORITY -> {
                preempts = true;
                passed("a1").priority = 5;
                yield add("b1");
            }
            case END_OF_A_FAILED_TRIAL -> {
                passed("a1");
                add("b1");
                at(0);
                lead("b1");
                at(1);
                add("a1").isFit = false;
                at(71);
                assertThat(phase("b")).isEqualTo("Failed");
                yield add("a1");
            }
            case END_OF_A_PREVIEW -> {
                passed("a1").isFit = false;
                add("b1").isPreview = true;
                lead("b1");
                at(0);
                yield add("a1");
            }
            case UNREADY_LEADER -> {
                passed("a1").handsOver = true;
                passed("a2");
                lead("a1");
                at(0);
                add("a1").works = false;
                yield add("a2");
            }
        };
    }

    /** Whether the operator drains the leader, or asks it to hand over, between these seconds. */
    private boolean stopsLeader(int from, int until) {
        return IntStream.range(from, until)
                .anyMatch(second -> !at(second).isEmpty() || add(leader).isHeld());
    }
}
