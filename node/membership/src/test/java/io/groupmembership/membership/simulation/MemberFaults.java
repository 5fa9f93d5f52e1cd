package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** What happens to members, to their groups, and on the way to them. */
final class MemberFaults extends Faults {
    private static final int MAX_OF_A_NAME = 3;

    MemberFaults(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
    }

    void begin() {
        long number = between(0, Long.MAX_VALUE);
        simulation.addClient(
                number,
                chance(0.8) || simulation.plan.checksLiveness() ? PAYMENTS : ORDERS,
                "m" + Long.toString(number, 36));
    }

    void kill() {
        anyMember(this::kill);
    }

    private void kill(Client client) {
        world.trace(() -> client.name() + " dies");
        client.die();
    }

    /** A part of all, or all of them. */
    void killMany() {
        some(client -> client.alive, chance(0.2) ? 1 : 0.6).forEach(this::kill);
    }

    /** The kubelet sees its containers end, and its word comes to the nodes sooner or later. */
    void killWithEvidence() {
        anyMember(client -> {
            world.trace(() -> client.name() + " dies with its application");
            client.dieWithApplication();
            long incarnation = client.heartbeat.incarnation();
            for (int i = 0; i < 2; i++) {
                Node node = anyNode();
                world.after(
                        skewedBetween(World.MILLI, 6 * World.SECOND),
                        () -> node.deliver(
                                true, () -> node.onContainerEnded(client.group, client.memberId, incarnation)));
            }
            if (chance(0.5)) {
                again(client, skewedBetween(World.MILLI, 3 * World.SECOND));
            }
        });
    }

    private void again(Client client, long nanos) {
        long number = between(0, Long.MAX_VALUE);
        world.after(nanos, () -> simulation.addClient(number, client.group, client.memberId));
    }

    void pause() {
        anyMember(client -> pause(client, false, skewedBetween(200 * World.MILLI, 15 * World.SECOND)));
    }

    void suspend() {
        anyMember(client -> pause(client, true, skewedBetween(200 * World.MILLI, 15 * World.SECOND)));
    }

    /** As when an old machine comes back, or a pod's name is used anew. */
    void secondProcess() {
        long number = between(0, Long.MAX_VALUE);
        anyMember(client -> {
            long ofThatName = simulation.clients().stream()
                    .filter(other -> other.alive && other.memberId.equals(client.memberId))
                    .count();
            if (ofThatName <= MAX_OF_A_NAME) {
                simulation
                        .addClient(number, client.group, client.memberId)
                        .ifPresent(second -> world.trace(() -> second.name() + " starts beside " + client.name()));
            }
        });
    }

    void restart() {
        anyMember(client -> {
            kill(client);
            again(client, skewedBetween(50 * World.MILLI, 4 * World.SECOND));
        });
    }

    /** It goes, and soon a process of the same name comes: an orderly restart. */
    void leave() {
        anyMember(client -> {
            world.trace(() -> client.name() + " leaves");
            client.leave();
            if (chance(0.7)) {
                again(client, skewedBetween(World.MILLI, 5 * World.SECOND));
            }
            world.after(3 * World.SECOND, client::die);
        });
    }

    void evict() {
        anyMember(this::evict);
    }

    private void evict(Client client) {
        admin(new Command.Revoke(client.group, client.memberId, OptionalLong.empty()));
    }

    /** A member that hears nothing, or is not heard, by any node. */
    void silence() {
        boolean towards = chance(0.5);
        long nanos = skewedBetween(World.SECOND, 20 * World.SECOND);
        anyMember(client -> {
            for (Node node : simulation.nodes()) {
                cutFor(towards ? node : client, towards ? client : node, nanos);
            }
        });
    }

    /** For about a lease, so that it answers again while it is being condemned. Another process may want its name. */
    void silenceBriefly() {
        anyMember(client -> {
            long nanos = leaseNanos(client) * between(70, 130) / 100;
            simulation.nodes().forEach(node -> cutFor(node, client, nanos));
            if (chance(0.2)) {
                again(client, between(0, nanos));
            }
        });
    }

    /** It loses one node or two, and may be evicted meanwhile. */
    void cutSeats() {
        anyMember(client -> {
            long nanos = skewedBetween(leaseNanos(client), 12 * World.SECOND);
            cutBothFor(anyNode(), client, nanos);
            if (chance(0.5)) {
                cutBothFor(anyNode(), client, nanos);
            }
            if (chance(0.5)) {
                world.after(between(0, nanos), () -> evict(client));
            }
        });
    }

    /** A member with one seat is suspected, and gets three while its removal is on the way. */
    void seatTheSuspected() {
        List<GroupPolicy> policies = simulation.plan.policies();
        long leaseNanos = policies.getLast().leaseMillis() * World.MILLI;
        long endNanos = Plan.FAULTS_MILLIS * World.MILLI - 3 * leaseNanos;
        if (world.now() > endNanos) {
            return;
        }
        anyMember(client -> {
            admin(new Command.PutPolicy(client.group, policies.getLast()));
            long silentNanos = between(leaseNanos, leaseNanos * 3 / 2);
            world.after(leaseNanos, () -> simulation.nodes().forEach(node -> cutFor(node, client, silentNanos)));
            world.after(leaseNanos + silentNanos - between(0, 3 * World.SECOND), () -> {
                simulation.raft.commitNanos = World.SECOND;
                admin(new Command.PutPolicy(client.group, policies.getFirst()));
                world.after(3 * World.SECOND, () -> simulation.raft.commitNanos = World.MILLI);
            });
        });
    }

    private long leaseNanos(Client client) {
        return simulation.nodes().getFirst().state.policy(client.group).leaseMillis() * World.MILLI;
    }

    /** Whichever node monitors it does not reach it any more, again and again. */
    void cutFromEachMonitor() {
        long untilNanos = world.now() + skewedBetween(4 * World.SECOND, 25 * World.SECOND);
        anyMember(client -> cutFromEachMonitor(client, untilNanos));
    }

    private void cutFromEachMonitor(Client client, long untilNanos) {
        if (world.now() < untilNanos) {
            long nanos = between(World.SECOND, 6 * World.SECOND);
            simulation
                    .monitorOf(client)
                    .ifPresent(monitor -> cutFor(monitor, client, Math.min(nanos, untilNanos - world.now())));
            world.after(between(100 * World.MILLI, 3 * World.SECOND), () -> cutFromEachMonitor(client, untilNanos));
        }
    }

    void policy() {
        GroupKey group = chance(0.8) ? PAYMENTS : ORDERS;
        admin(new Command.PutPolicy(
                group,
                simulation.plan.policies().get(oneOf(simulation.plan.policies().size()))));
    }

    /** A long lease is granted, its holder falls silent, and the policy becomes a short one. */
    void shrinkPolicy() {
        admin(new Command.PutPolicy(PAYMENTS, simulation.plan.policies().getLast()));
        world.after(6 * World.SECOND, () -> {
            silence();
            world.after(
                    between(0, 4 * World.SECOND),
                    () -> admin(new Command.PutPolicy(
                            PAYMENTS, simulation.plan.policies().getFirst())));
        });
    }

    /**
     * A long lease has been granted for a while. Its holder is cut off, and gets another monitor at the same time as a
     * short policy.
     */
    void shrinkBesideTakeover() {
        admin(new Command.PutPolicy(PAYMENTS, new GroupPolicy(3_000, 5, 1_000)));
        world.after(between(12 * World.SECOND, 16 * World.SECOND), () -> {
            Node from = anyNode();
            simulation.raft.commitNanos = 100 * World.MILLI;
            for (Client client : some(one -> one.alive && one.group.equals(PAYMENTS), 0.5)) {
                simulation.nodes().forEach(node -> cutBothFor(node, client, 14 * World.SECOND));
                client.memberIn(from.state)
                        .map(member -> new Command.Assignment(
                                PAYMENTS,
                                member.memberId(),
                                member.incarnation(),
                                member.assignmentEpoch(),
                                anyNode().nodeId,
                                true))
                        .ifPresent(
                                assignment -> simulation.raft.propose(from, new Command.Assign(List.of(assignment))));
            }
            world.after(
                    10 * World.MILLI,
                    () -> admin(new Command.PutPolicy(
                            PAYMENTS, simulation.plan.policies().getFirst())));
            world.after(World.SECOND, () -> simulation.raft.commitNanos = World.MILLI);
        });
    }

    /** Round trips of up to two leases. */
    void slowLink() {
        anyMember(client -> {
            long eachWayNanos = between(0, leaseNanos(client));
            world.trace(() -> "datagrams of " + client.name() + " take " + eachWayNanos / World.MILLI + " ms each way");
            world.slowLinkFor(client.place, eachWayNanos, skewedBetween(World.SECOND, 20 * World.SECOND));
        });
    }

    /** How the network is from now on. */
    void changeNetworkQuality() {
        world.loss = chance(0.5) ? 0 : skewedBetween(0, 40) / 100.0;
        world.duplicates = chance(0.5) ? 0 : 0.1;
        world.latePercent = chance(0.5) ? 0 : 1 + oneOf(29);
        world.maxDelayNanos = skewedBetween(10 * World.MILLI, 12 * World.SECOND);
        world.trace(() -> "loss " + world.loss + ", " + world.latePercent + " % up to "
                + world.maxDelayNanos / World.MILLI + " ms late");
    }
}
