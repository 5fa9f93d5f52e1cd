package io.groupmembership.node.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.node.api.InMemoryReplica;
import io.groupmembership.node.monitor.FailureDetector;
import io.groupmembership.protocol.HeartbeatMode;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MonitorAssignmentsTest {
    private static final GroupKey GROUP = new GroupKey("default", "payments");
    private static final GroupPolicy LONG = new GroupPolicy(5_000, 10, 10);
    private static final GroupPolicy SHORT = new GroupPolicy(1_000, 7, 10);

    private final InMemoryReplica replica = new InMemoryReplica();

    /** The policies that the detector gets, with members or alone. Its loop may act on each before the next. */
    private final List<Object> policies = new CopyOnWriteArrayList<>();

    private final FailureDetector detector = (FailureDetector) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {FailureDetector.class}, (_, method, arguments) -> {
                if (arguments[0] instanceof MonitoredMember member) {
                    policies.add(member.policy());
                } else if (method.getName().equals("onPolicyChanged")) {
                    policies.add(arguments[1]);
                }
                return null;
            });

    @AfterEach
    void stop() {
        replica.stop();
    }

    @Test
    void aMemberComesWithThePolicyOfItsOwnCommandNotWithALaterOneOfTheEntry() {
        MemberSpec spec = MemberSpec.of("a", "h:1", HeartbeatMode.UDP, "h:1", Optional.of(new UUID(1, 1)), Map.of());
        replica.submitTogether(List.of(
                new Command.PutPolicy(GROUP, LONG),
                new Command.Join(GROUP, List.of(new Command.Joiner(spec, OptionalLong.empty())))));
        MonitorAssignments assignments = new MonitorAssignments("node-1", replica, detector);
        long incarnation = replica.read(state -> {
            assignments.onStateReplaced(state);
            return state.lastIncarnation();
        });
        replica.addListener(assignments);

        replica.submitTogether(List.of(
                new Command.Assign(List.of(new Command.Assignment(GROUP, "a", incarnation, 1, "node-1", true))),
                new Command.Revoke(GROUP, "a", OptionalLong.empty()),
                new Command.PutPolicy(GROUP, SHORT)));

        assertThat(policies).containsExactly(LONG, LONG, SHORT);
    }
}
