package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.state.BackupRestore;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.SimulatedState;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;

/** The cluster continues from a state that lacks what happened last: a forced recovery, or a restore. */
final class RecoveryFaults extends Faults {
    private static final long EPOCH = 1;
    private static final GroupPolicy LONG = new GroupPolicy(5_000, 6, 1_000);
    private static final long MAX_BEHIND_NANOS = 12 * World.SECOND;

    RecoveryFaults(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
    }

    /** One node falls behind while the lead moves on, and then it is the only one left. */
    void forceRecovery() {
        Node survivor = anyNode();
        long behindNanos = between(World.MILLI, MAX_BEHIND_NANOS);
        simulation.nodes().stream()
                .filter(other -> other != survivor)
                .forEach(other -> cutBothFor(survivor, other, behindNanos));
        moveLead(behindNanos);
        world.after(behindNanos - 1, () -> {
            world.trace(() -> "all nodes but " + survivor.name() + " are lost");
            long proven = survivor.state.lastIncarnation();
            endCluster(survivor.receivedTo() + 1, Optional.of(survivor));
            survivor.restart();
            // it has applied only its snapshot so far
            long leaseMillis = Math.max(
                    survivor.state.longestHeldLeaseMillis(),
                    simulation.plan.policy().leaseMillis());
            world.after(leaseMillis * World.MILLI, () -> {
                boolean renews =
                        simulation.plan.faults().stream().noneMatch(one -> one.kind() == Fault.Kind.KEEP_TOKENS);
                if (!renews) {
                    simulation.leadChecks.forgetOrders();
                }
                append(new Command.Recover(EPOCH, proven, renews && simulation.parts.recoveryRenewsTokens()));
                begin();
            });
        });
    }

    /** The cluster is stopped some time after a backup, and a new one starts from that at once. */
    void restore() {
        restore(between(World.MILLI, MAX_BEHIND_NANOS));
    }

    private void restore(long behindNanos) {
        Optional<MembershipState> found = simulation.mostRecent().map(node -> node.state);
        if (found.isEmpty()) {
            return;
        }
        MembershipState backup =
                SimulatedState.restore(SimulatedState.snapshot(found.get()), simulation.cluster, simulation.parts);
        moveLead(behindNanos);
        world.after(behindNanos, () -> {
            world.trace(() -> "the cluster is restored from a backup");
            endCluster((int) backup.appliedIndex() + 1, Optional.empty());
            simulation.cluster = new UUID(3, 4);
            simulation.restored = Optional.of(BackupRestore.of(backup, simulation.cluster, EPOCH, 0));
            begin();
        });
    }

    /**
     * Members get leases of 30 s, and the leader is cut off. The policy becomes a short one before the backup, or after
     * the restore. Then new members come.
     */
    void restoreWithLongLeases() {
        Command shorten = new Command.PutPolicy(PAYMENTS, simulation.plan.policy());
        simulation.raft.propose(anyNode(), new Command.PutPolicy(PAYMENTS, LONG));
        world.after(7 * World.SECOND, () -> {
            new LeadFaults(simulation, new SplittableRandom(0)).cutOffLeader(30 * World.SECOND);
            if (chance(0.5)) {
                simulation.raft.propose(anyNode(), shorten);
            }
        });
        world.after(8 * World.SECOND, () -> {
            // leases that are longer than the backup knows are the administrator's task
            if (simulation
                    .mostRecent()
                    .filter(node -> node.appliedTo == simulation.log.size() - 1)
                    .isPresent()) {
                restore(0);
            }
            admin(shorten);
            for (int i = 0; i < 2; i++) {
                simulation.addClient(between(0, Long.MAX_VALUE), PAYMENTS, "after-" + i);
            }
        });
    }

    private void moveLead(long nanos) {
        LeadFaults faults = new LeadFaults(simulation, new SplittableRandom(between(0, Long.MAX_VALUE)));
        if (chance(0.5)) {
            faults.drain();
        } else {
            faults.cutOffLeader(nanos);
        }
    }

    private void endCluster(int entries, Optional<Node> survivor) {
        simulation.nodes().forEach(node -> node.crash(!survivor.equals(Optional.of(node))));
        simulation.recoveryEpoch = EPOCH;
        simulation.raft.stop();
        simulation.log.truncate(entries);
        simulation.checks.forgetLostEntries();
        world.dropMessagesTo(Node.class::isInstance);
    }

    private void begin() {
        append(new Command.PutPolicy(PAYMENTS, simulation.plan.policy()));
        append(new Command.PutPolicy(ORDERS, simulation.plan.policies().getFirst()));
        simulation.raft.resume();
        simulation.nodes().stream().filter(node -> !node.alive).forEach(Node::restart);
    }

    private void append(Command command) {
        simulation.log.append("disaster", world.now(), List.of(new Log.Proposal(command, _ -> {})));
    }
}
