package io.groupmembership.node.detection;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.KeptMembers;
import io.groupmembership.membership.state.KeptMembers.KeptMember;
import io.groupmembership.membership.state.MembershipState;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Function;

/**
 * Lets kept members rejoin. The leader probes them, once per heartbeat interval of their group. Those that answer twice
 * in a row rejoin: a single answer may be the last of a process that is ending. Used only on the thread of
 * {@link LeaderLoop}.
 */
final class KeptMemberRejoiner {
    private static final int REQUIRED_ANSWERS = 2;
    private static final int PAGE_SIZE = 1_000;

    /**
     * How many probes run at a time. It is low enough that current members are still probed in time, even if none of
     * the kept ones answers.
     */
    private static final int MAX_PROBES = 64;

    private static final long SCAN_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

    /** How many intervals a probe may take before it counts as failed: a dropped one never reports. */
    private static final long TIMEOUT_INTERVALS = 3;

    /** What this class needs from the node. */
    interface Actions {
        <T> T read(Function<MembershipState, T> reader);

        /** Starts a probe. The result is passed to {@link #onProbeResult} with the same incarnation. */
        void probe(MonitoredMember member);

        void join(KeptMember kept);

        void submit(Command command);
    }

    private static final class AbsentMember {
        private final KeptMember kept;
        private long intervalNanos;
        private long dueNanos;
        private int answers;
        private boolean cancelled;

        private AbsentMember(KeptMember kept, long dueNanos) {
            this.kept = kept;
            this.dueNanos = dueNanos;
        }
    }

    private final Actions actions;
    private final Map<String, AbsentMember> absent = new HashMap<>();
    private final PriorityQueue<AbsentMember> waiting =
            new PriorityQueue<>(Comparator.comparingLong(one -> one.dueNanos));

    /** Probes in progress, by a number that stands in for the incarnation. It is negative, unlike any incarnation. */
    private final Map<Long, AbsentMember> probed = new HashMap<>();

    private long lastNumber;
    private long nextScanNanos;

    KeptMemberRejoiner(Actions actions, long nowNanos) {
        this.actions = actions;
        this.nextScanNanos = nowNanos;
    }

    void runOnce(long nowNanos) {
        if (nowNanos - nextScanNanos >= 0) {
            nextScanNanos = nowNanos + SCAN_INTERVAL_NANOS;
            scan(nowNanos);
        }
        List<Long> lost = probed.entrySet().stream()
                .filter(entry -> nowNanos - entry.getValue().dueNanos >= 0)
                .map(Map.Entry::getKey)
                .toList();
        lost.forEach(number -> onProbeResult(number, false, nowNanos));
        while (probed.size() < MAX_PROBES && !waiting.isEmpty() && nowNanos - waiting.peek().dueNanos >= 0) {
            AbsentMember next = waiting.remove();
            if (!next.cancelled) {
                probe(next, nowNanos);
            }
        }
    }

    private void scan(long nowNanos) {
        Set<String> stillAbsent = new HashSet<>();
        String after = "";
        int size;
        do {
            String from = after;
            List<Map.Entry<KeptMember, KeptMembers.Status>> page =
                    actions.read(state -> KeptMembers.list(state, from, PAGE_SIZE).stream()
                            .map(kept -> Map.entry(kept, KeptMembers.status(state, kept)))
                            .toList());
            size = page.size();
            for (Map.Entry<KeptMember, KeptMembers.Status> entry : page) {
                KeptMember kept = entry.getKey();
                after = kept.key();
                switch (entry.getValue()) {
                    case PRESENT -> {}
                    case ENDED -> actions.submit(KeptMembers.forget(kept));
                    case AWAITED -> {
                        stillAbsent.add(kept.key());
                        track(kept, nowNanos);
                    }
                }
            }
        } while (size == PAGE_SIZE);
        absent.values().removeIf(one -> {
            one.cancelled = !stillAbsent.contains(one.kept.key());
            return one.cancelled;
        });
    }

    private void track(KeptMember kept, long nowNanos) {
        AbsentMember before = absent.get(kept.key());
        if (before == null || !before.kept.equals(kept)) {
            if (before != null) {
                before.cancelled = true;
            }
            AbsentMember begun = new AbsentMember(kept, nowNanos);
            absent.put(kept.key(), begun);
            waiting.add(begun);
        }
    }

    private void probe(AbsentMember next, long nowNanos) {
        long number = --lastNumber;
        Member member = new Member(next.kept.spec(), number, 0, -1, 0, 0, null, null, List.of());
        MonitoredMember target = actions.read(
                state -> new MonitoredMember(next.kept.group(), member, state.policy(next.kept.group()), 0));
        next.intervalNanos = target.intervalNanos();
        next.dueNanos = nowNanos + TIMEOUT_INTERVALS * next.intervalNanos;
        probed.put(number, next);
        actions.probe(target);
    }

    void onProbeResult(List<PeerMessage.ProbeResult> findings, long nowNanos) {
        findings.forEach(finding -> onProbeResult(finding.incarnation(), finding.reached(), nowNanos));
    }

    private void onProbeResult(long number, boolean reached, long nowNanos) {
        AbsentMember one = probed.remove(number);
        if (one == null || one.cancelled) {
            return;
        }
        one.answers = reached ? one.answers + 1 : 0;
        if (one.answers == REQUIRED_ANSWERS) {
            // if the join is refused, the next scan finds the member again
            absent.remove(one.kept.key());
            actions.join(one.kept);
        } else {
            one.dueNanos = nowNanos + one.intervalNanos;
            waiting.add(one);
        }
    }
}
