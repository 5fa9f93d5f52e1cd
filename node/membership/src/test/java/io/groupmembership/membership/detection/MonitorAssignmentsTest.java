package io.groupmembership.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventBuffer;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.TestCluster;
import io.groupmembership.protocol.HeartbeatMode;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MonitorAssignmentsTest {
    private static final GroupKey GROUP = new GroupKey("default", "payments");
    private static final GroupPolicy LONG = new GroupPolicy(5_000, 10, 10);
    private static final GroupPolicy SHORT = new GroupPolicy(1_000, 7, 10);

    private final MembershipState state = TestCluster.withNodes(1).state();

    /** The policies that the detector gets, with members or alone. Its loop may act on each before the next. */
    private final List<Object> policies = new ArrayList<>();

    private final MonitorUpdates detector = (MonitorUpdates) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {MonitorUpdates.class}, (_, method, arguments) -> {
                if (arguments[0] instanceof MonitoredMember member) {
                    policies.add(member.policy());
                } else if (method.getName().equals("onPolicyChanged")) {
                    policies.add(arguments[1]);
                }
                return null;
            });

    private final MonitorAssignments assignments = new MonitorAssignments("node-1", this::read, detector);

    @Test
    void aMemberComesWithThePolicyOfItsOwnCommandNotWithALaterOneOfTheEntry() {
        MemberSpec spec = MemberSpec.of("a", "h:1", HeartbeatMode.UDP, "h:1", Optional.of(new UUID(1, 1)), Map.of());
        applyTogether(
                new Command.PutPolicy(GROUP, LONG),
                new Command.Join(GROUP, List.of(new Command.Joiner(spec, OptionalLong.empty()))));
        assignments.onStateReplaced(state);
        long incarnation = state.lastIncarnation();

        applyTogether(
                        new Command.Assign(List.of(new Command.Assignment(GROUP, "a", incarnation, 1, "node-1", true))),
                        new Command.Revoke(GROUP, "a", OptionalLong.empty()),
                        new Command.PutPolicy(GROUP, SHORT))
                .replayTo(assignments);

        assertThat(policies).containsExactly(LONG, LONG, SHORT);
    }

    /** Applies the commands as one log entry, and returns its events. */
    private EventBuffer applyTogether(Command... commands) {
        List<CommandRequest> requests = Stream.of(commands)
                .map(command -> new CommandRequest(Optional.empty(), command))
                .toList();
        long index = state.appliedIndex() + 1;
        EventBuffer events = new EventBuffer();
        state.apply(new LogEntry("node-1", 0, new Batch(1, index, index, requests)), index, events);
        return events;
    }

    private <T> T read(Function<MembershipState, T> reader) {
        return reader.apply(state);
    }

    @Test
    void anUnchangedPolicyDoesNotReachTheDetector() {
        applyTogether(new Command.PutPolicy(GROUP, LONG), new Command.PutPolicy(GROUP, LONG))
                .replayTo(assignments);

        assertThat(policies).containsExactly(LONG);
    }
}
