package io.groupmembership.membership.availability;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.heartbeat.Availability;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks which members of the whole cluster are silent or disconnected now.
 *
 * <p>A monitor sends all other nodes a probe request for such a member in each round, but at most once a second. If the
 * requests stop, the member has recovered or was removed. A member with three seats counts only while two of its seats
 * send requests. Not thread-safe.
 */
public final class UnavailableMembers {

    private static final int MAX_ENTRIES = 65_536;
    private static final long SECOND_NANOS = 1_000_000_000;

    /**
     * What is known about one unavailable member.
     *
     * @param monitor the last node that reported it
     * @param rounds for how many consecutive rounds that node has reported it
     * @param policy the policy by which it is monitored
     * @param availability silent, unless it has told this node that it is disconnected
     * @param sinceNanos the start of the first round that was reported
     */
    public record Report(
            PeerMessage.ProbeRequest member,
            String monitor,
            int rounds,
            GroupPolicy policy,
            Availability availability,
            long sinceNanos) {

        /** Members with the most rounds come first. */
        public static final Comparator<Report> ORDER = Comparator.comparingInt(Report::rounds)
                .reversed()
                .thenComparing(one -> one.member().group())
                .thenComparing(one -> one.member().memberId());
    }

    /** A node that reports the member: how many of its seats it holds, and the period that its reports cover. */
    private record Reporter(int seats, long sinceNanos, long untilNanos) {}

    private static final class Entry {
        private final Map<String, Reporter> reporters = HashMap.newHashMap(1);
        private Report report;
        private int seatsNeeded;
        private long untilNanos;
        private long answerEndsNanos;

        Entry(Report report) {
            this.report = report;
        }

        boolean isActive(long nowNanos) {
            return reporters.values().stream()
                            .filter(reporter -> reporter.untilNanos - nowNanos >= 0)
                            .mapToInt(Reporter::seats)
                            .sum()
                    >= seatsNeeded;
        }
    }

    private final Map<Long, Entry> entries = new HashMap<>();

    /** Records the members that a monitor wants probed. */
    public void onProbeRequests(PeerMessage.ProbeRequests message, MembershipState state, long nowNanos) {
        if (entries.size() + message.requests().size() > MAX_ENTRIES) {
            dropExpired(state, nowNanos);
        }
        for (PeerMessage.ProbeRequest request : message.requests()) {
            if (entries.size() < MAX_ENTRIES || entries.containsKey(request.incarnation())) {
                find(state, request).ifPresent(member -> add(message.requester(), request, member, state, nowNanos));
            }
        }
    }

    private void add(
            String nodeId, PeerMessage.ProbeRequest request, Member member, MembershipState state, long nowNanos) {
        GroupPolicy policy = state.policy(request.group()).forMember(member.spec());
        long intervalNanos = policy.intervalMillis() * 1_000_000;
        long periodNanos = Math.ceilDiv(SECOND_NANOS, intervalNanos) * intervalNanos;
        long beganNanos = nowNanos - periodNanos;
        Entry entry = entries.get(request.incarnation());
        if (entry == null || entry.untilNanos - nowNanos < 0) {
            entry = new Entry(new Report(request, nodeId, 0, policy, Availability.SILENT, beganNanos));
            entries.put(request.incarnation(), entry);
        }
        // the additional second allows for a request in transit and a late monitor
        entry.untilNanos = nowNanos + periodNanos + SECOND_NANOS;
        entry.seatsNeeded = member.hasSeats() ? 2 : 1;
        Reporter before = entry.reporters.get(nodeId);
        long sinceNanos = before == null || before.untilNanos - nowNanos < 0 ? beganNanos : before.sinceNanos;
        entry.reporters.put(
                nodeId, new Reporter(Math.max(1, seatsOf(nodeId, member, state)), sinceNanos, entry.untilNanos));
        int rounds = (int) ((nowNanos - sinceNanos + intervalNanos / 2) / intervalNanos);
        Availability availability =
                entry.answerEndsNanos - nowNanos >= 0 ? entry.report.availability : Availability.SILENT;
        entry.report = new Report(request, nodeId, rounds, policy, availability, entry.report.sinceNanos);
    }

    /**
     * Returns how many of a member's three seats a node holds, or 0 if the member has one monitor. A node that holds a
     * seat need not probe the member for the others.
     */
    public static int seatsOf(String nodeId, Member member, MembershipState state) {
        return state.node(nodeId)
                .filter(_ -> member.hasSeats())
                .map(node -> member.seatsAt(node.slot()))
                .orElse(0);
    }

    /** Records a member's answer to a probe from this node. */
    public void onAnswer(long incarnation, Availability availability) {
        Entry entry = entries.get(incarnation);
        if (entry != null && availability.isDisconnected()) {
            Report last = entry.report;
            entry.report =
                    new Report(last.member, last.monitor, last.rounds, last.policy, availability, last.sinceNanos);
            entry.answerEndsNanos = entry.untilNanos;
        }
    }

    public boolean contains(long incarnation, long nowNanos) {
        Entry entry = entries.get(incarnation);
        return entry != null && entry.isActive(nowNanos);
    }

    /** Returns the current reports, in no particular order, and drops expired ones. */
    public List<Report> all(MembershipState state, long nowNanos) {
        dropExpired(state, nowNanos);
        return entries.values().stream()
                .filter(entry -> entry.isActive(nowNanos))
                .map(entry -> entry.report)
                .toList();
    }

    private void dropExpired(MembershipState state, long nowNanos) {
        entries.values()
                .removeIf(entry -> entry.untilNanos - nowNanos < 0
                        || find(state, entry.report.member).isEmpty());
    }

    private static Optional<Member> find(MembershipState state, PeerMessage.ProbeRequest request) {
        return state.member(request.group(), request.memberId())
                .filter(member -> member.incarnation() == request.incarnation());
    }
}
