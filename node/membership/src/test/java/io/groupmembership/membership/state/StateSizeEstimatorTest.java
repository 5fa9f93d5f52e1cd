package io.groupmembership.membership.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.StateSize;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class StateSizeEstimatorTest {
    /**
     * What a request may add unannounced: a blank group and its namespace, of which there is a bounded number, or the changes that a kept
     * member takes along when it is removed.
     */
    private static final StateSize SLACK = new StateSize(1_024 + 256, 192);

    @Provide
    Arbitrary<Schedule> schedules() {
        return Schedule.ofSingleCommands(80);
    }

    @Property(tries = 200)
    void noRequestAddsMoreThanWasExpectedOfIt(@ForAll("schedules") Schedule schedule) {
        MembershipState state = new MembershipState(TestCluster.ID);
        StateSizeEstimator meter = new StateSizeEstimator(state, 3);
        for (int i = 0; i < schedule.entries().size(); i++) {
            LogEntry entry = schedule.entries().get(i);
            StateSize expected =
                    entry.batch().requests().stream().map(meter::growth).reduce(meter.size(), StateSize::plus);
            for (CommandRequest request : entry.batch().requests()) {
                if (!StateSizeEstimator.mayGrow(request.command())) {
                    assertThat(meter.growth(request)).isEqualTo(StateSize.ZERO);
                }
            }

            var _ = state.apply(entry, Schedule.index(i), EventSink.NONE);

            assertThat(meter.size().excessOver(expected.plus(SLACK)))
                    .as("%s", entry)
                    .isEqualTo(StateSize.ZERO);
        }
    }

    @Property(tries = 200)
    void theSizeDependsOnTheStateAndNotOnItsPast(@ForAll("schedules") Schedule schedule) {
        MembershipState state = schedule.play(EventSink.NONE);

        assertThat(new StateSizeEstimator(state, 3).size())
                .isEqualTo(new StateSizeEstimator(TestCluster.restore(TestCluster.snapshot(state)), 3).size());
    }
}
