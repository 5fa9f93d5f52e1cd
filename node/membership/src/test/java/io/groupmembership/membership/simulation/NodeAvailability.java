package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.availability.AvailabilityProber;
import io.groupmembership.membership.availability.FailoverCoordinator;
import io.groupmembership.membership.availability.TransfereeCheck;
import io.groupmembership.membership.availability.UnavailableMembers;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.heartbeat.Availability;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/** What stands for a node's own probes and for the thread of its {@link FailoverCoordinator}, in one life of the process. */
final class NodeAvailability implements FailoverCoordinator.Log {

    private static final long HANDOVER_TIMEOUT_NANOS = 8_000 * World.MILLI;

    final UnavailableMembers reported = new UnavailableMembers();
    final FailoverCoordinator succession;
    private final Simulation simulation;
    private final Node node;

    NodeAvailability(Simulation simulation, Node node) {
        this.simulation = simulation;
        this.node = node;
        succession = simulation.parts.failoverCoordinator(this, prober(() -> {}));
    }

    /** The schedules of the other plans were found with nodes of 0.3.0, which take every member for available. */
    boolean isCurrent() {
        return simulation.plan.hasAllFeatures();
    }

    AvailabilityProber prober(Runnable afterAnswer) {
        return simulation.parts.prober(new AvailabilityProber() {
            @Override
            public void probe(GroupKey group, Member member, Consumer<Availability> answer) {
                if (isCurrent()) {
                    node.heartbeats.probe(
                            member,
                            POLICY.intervalMillis() * World.MILLI,
                            true,
                            answer.andThen(_ -> afterAnswer.run()));
                } else {
                    answer.accept(Availability.AVAILABLE);
                }
            }

            @Override
            public boolean isReported(Member member) {
                return isCurrent() && reported.contains(member.incarnation(), node.clockNow());
            }
        });
    }

    TransfereeCheck transfereeCheck(GroupKey group, Runnable afterAnswer) {
        return new TransfereeCheck(group, prober(afterAnswer), () -> node.state.policy(group));
    }

    /** Serves an agent's request, but first checks the next in line if it hands the lead over. */
    void beforeHandover(Command command, Runnable serve) {
        switch (command) {
            case Command.Leave leave -> beforeHandover(leave.group(), leave.incarnation(), serve);
            case Command.Amend amend
            when amend.amendments().getFirst() instanceof Command.Amendment.GivesUp ->
                beforeHandover(amend.group(), amend.incarnation(), serve);
            default -> serve.run();
        }
    }

    private void beforeHandover(GroupKey group, OptionalLong incarnation, Runnable serve) {
        if (!isCurrent() || !FailoverCoordinator.needsHandoverCheck(node.state, group, incarnation.orElse(0))) {
            serve.run();
            return;
        }
        List<Runnable> waiting = new ArrayList<>(List.of(serve));
        Runnable once = () -> {
            if (!waiting.isEmpty()) {
                waiting.removeFirst().run();
            }
        };
        simulation.world.timer(node, simulation.world.now() + HANDOVER_TIMEOUT_NANOS, once);
        succession.beforeHandover(group, !simulation.groundTruth.apiServerIsDown, once);
    }

    void onViewChanged(ViewChange change) {
        if (node.leads() && isCurrent() && simulation.parts.renewsTokensOfPassedOver()) {
            FailoverCoordinator.newTokenCommands(change).forEach(command -> simulation.raft.propose(node, command));
        }
    }

    @Override
    public <T> T read(Function<MembershipState, T> reader) {
        return reader.apply(node.state);
    }

    @Override
    public void propose(Command command, Runnable done) {
        simulation.world.trace(() -> node.name() + " proposes " + command);
        simulation.raft.propose(node, command, _ -> simulation.world.timer(node, simulation.world.now(), done));
    }
}
