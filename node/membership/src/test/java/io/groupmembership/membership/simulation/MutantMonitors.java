package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.detection.MemberMonitor;
import io.groupmembership.membership.detection.MonitorActions;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeMonitor;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.protocol.lease.GrantedLease;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Monitors that break a rule each. */
final class MutantMonitors {
    private MutantMonitors() {}

    static final class Unreconciled extends NodeMonitor {
        Unreconciled(
                String nodeId, ClusterTiming timing, MonitorActions actions, ToLongFunction<MonitoredMember> phase) {
            super(nodeId, timing, LeaseFactory.DEFAULT, actions, phase);
        }

        /** It takes up what is new to it, and lets go of nothing. */
        @Override
        public void reconcile(Collection<MonitoredMember> members, long nowNanos) {
            members.forEach(member -> onAssigned(member, nowNanos));
        }
    }

    /** Whenever it is late it has the member assigned anew, so that the next one begins to count from nothing. */
    static final class BeginsAnewWhenLate extends NodeMonitor {
        private final String nodeId;
        private final MonitorActions actions;

        BeginsAnewWhenLate(
                String nodeId, ClusterTiming timing, MonitorActions actions, ToLongFunction<MonitoredMember> phase) {
            super(nodeId, timing, LeaseFactory.DEFAULT, actions, phase);
            this.nodeId = nodeId;
            this.actions = actions;
        }

        @Override
        public void tick(MemberMonitor memberMonitor, long nowNanos, boolean unread) {
            if (isLeaseHeld(nowNanos)
                    && memberMonitor.missedRounds() > 0
                    && nowNanos - memberMonitor.dueNanos() > memberMonitor.pingSpacingNanos()) {
                actions.assign(memberMonitor, nodeId);
            }
            super.tick(memberMonitor, nowNanos, unread);
        }
    }

    /** A longer lease by a former policy, it believes, has long been over. */
    static final class ForgetsFormerLeases extends NodeMonitor {
        ForgetsFormerLeases(
                String nodeId, ClusterTiming timing, MonitorActions actions, ToLongFunction<MonitoredMember> phase) {
            super(nodeId, timing, LeaseFactory.DEFAULT, actions, phase);
        }

        @Override
        public void onPolicyChanged(GroupKey group, GroupPolicy policy, long nowNanos) {
            super.onPolicyChanged(group, policy, nowNanos - 60 * World.SECOND);
        }
    }

    static final class SuspectsOnce extends NodeMonitor {
        SuspectsOnce(
                String nodeId, ClusterTiming timing, MonitorActions actions, ToLongFunction<MonitoredMember> phase) {
            super(nodeId, timing, LeaseFactory.DEFAULT, new Once(actions), phase);
        }

        private record Once(MonitorActions actions, Set<MemberMonitor> said) implements MonitorActions {
            Once(MonitorActions actions) {
                this(actions, new HashSet<>());
            }

            @Override
            public void suspect(MemberMonitor memberMonitor, LeaveReason reason) {
                if (said.add(memberMonitor)) {
                    actions.suspect(memberMonitor, reason);
                }
            }

            @Override
            public MemberMonitor createMonitor(
                    MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos) {
                return actions.createMonitor(member, lease, nowNanos, firstNanos);
            }

            @Override
            public void onEnded(MemberMonitor memberMonitor) {
                actions.onEnded(memberMonitor);
            }

            @Override
            public void report(MemberMonitor memberMonitor, PeerMessage.SeatState state) {
                actions.report(memberMonitor, state);
            }

            @Override
            public void ping(MemberMonitor memberMonitor, long sequence) {
                actions.ping(memberMonitor, sequence);
            }

            @Override
            public void requestPeerProbes(MemberMonitor memberMonitor) {
                actions.requestPeerProbes(memberMonitor);
            }

            @Override
            public void assign(MemberMonitor memberMonitor, String to) {
                actions.assign(memberMonitor, to);
            }

            @Override
            public void reschedule(MemberMonitor memberMonitor) {
                actions.reschedule(memberMonitor);
            }
        }
    }

    /** What it has granted, it forgets when the policy grants less. */
    static final class ShrinksAtOnce extends NodeMonitor {
        private final Shrinking leases;

        ShrinksAtOnce(
                String nodeId, ClusterTiming timing, MonitorActions actions, ToLongFunction<MonitoredMember> phase) {
            this(nodeId, timing, actions, phase, new Shrinking());
        }

        private ShrinksAtOnce(
                String nodeId,
                ClusterTiming timing,
                MonitorActions actions,
                ToLongFunction<MonitoredMember> phase,
                Shrinking leases) {
            super(nodeId, timing, leases, actions, phase);
            this.leases = leases;
        }

        @Override
        public void onPolicyChanged(GroupKey group, GroupPolicy policy, long nowNanos) {
            leases.cut(nowNanos + policy.leaseMillis() * World.MILLI);
            super.onPolicyChanged(group, policy, nowNanos);
        }

        private static final class Shrinking implements LeaseFactory {
            private final Set<Cut> made = new HashSet<>();

            void cut(long endNanos) {
                made.forEach(lease -> lease.cutNanos = endNanos);
            }

            @Override
            public GrantedLease fresh() {
                return added(new Cut());
            }

            @Override
            public GrantedLease takenOver(long nowNanos, long longestNanos, ClusterTiming timing) {
                return added(new Cut(nowNanos, longestNanos, timing));
            }

            private Cut added(Cut lease) {
                made.add(lease);
                return lease;
            }
        }

        private static final class Cut extends GrantedLease {
            private long cutNanos = Long.MAX_VALUE;

            Cut() {}

            Cut(long nowNanos, long longestNanos, ClusterTiming timing) {
                super(nowNanos, timing.nodeLeaseMillis() * World.MILLI, longestNanos, timing.drift());
            }

            @Override
            public boolean acked(long nowNanos, long termNanos) {
                cutNanos = Long.MAX_VALUE;
                return super.acked(nowNanos, termNanos);
            }

            @Override
            public long endNanos(long otherwise) {
                return Math.min(cutNanos, super.endNanos(otherwise));
            }
        }
    }

    /** When the policy grants more, it tells everybody so at once. */
    static final class RepeatsLonger extends NodeMonitor {
        private final MonitorActions actions;

        RepeatsLonger(
                String nodeId, ClusterTiming timing, MonitorActions actions, ToLongFunction<MonitoredMember> phase) {
            super(nodeId, timing, LeaseFactory.DEFAULT, actions, phase);
            this.actions = actions;
        }

        @Override
        public void onPolicyChanged(GroupKey group, GroupPolicy policy, long nowNanos) {
            for (MemberMonitor memberMonitor : monitors()) {
                if (memberMonitor.member().group().equals(group)
                        && policy.leaseMillis() > memberMonitor.policy().leaseMillis()
                        && actions instanceof NodeHeartbeats heartbeats) {
                    heartbeats.confirmAgain(memberMonitor, policy.leaseMillis() * World.MILLI);
                }
            }
            super.onPolicyChanged(group, policy, nowNanos);
        }
    }
}
