package io.groupmembership.membership.detection;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Removal;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.format.RemoveCommandPacker;
import io.groupmembership.membership.peers.PeerMessage.SeatReport;
import io.groupmembership.membership.peers.PeerMessage.SeatState;
import io.groupmembership.membership.state.MembershipState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Counts the reports of seats on the leader, and ends the memberships of members with three seats in two steps.
 *
 * <ol>
 *   <li>If two seats are silent, the member is revoked in the log. Silence is only a hint, which counts for one
 *       interval, in the seat's current epoch, and not after a pause of the leader.
 *   <li>If two seats have expired, the member is removed. Those reports stay true under any leader: earlier holders of
 *       a seat were waited for, and later ones apply the revocation before they get the seat.
 * </ol>
 *
 * <p>Members that die together must leave in one view. So each step waits while another member of the group is about to
 * need it too, but for two intervals at most. A leader that is new, or was paused, first listens for half an interval,
 * in which all reports are repeated. A proposal is retried until it is applied. Not thread-safe.
 */
public class SeatVoteCounter {
    private static final int MAJORITY = 2;
    private static final long PAUSE_THRESHOLD_NANOS = 250_000_000;

    /** The time to read the hints that have piled up during a pause. */
    private static final long CATCH_UP_NANOS = 100_000_000;

    /**
     * The maximum delay before a proposal is retried. It is short, so that a leader that is paused again and again gets
     * several attempts between its pauses.
     */
    private static final long RETRY_NANOS = 250_000_000;

    private enum Step {
        REVOKE,
        REMOVE
    }

    private record Vote(SeatReport report, long atNanos) {}

    /** The votes about one member, by seat. */
    private static final class Ballot {
        private final Removal target;
        private final Map<Integer, Vote> votes = new TreeMap<>();
        private final Map<Integer, Evidence> evidence = new TreeMap<>();

        /** The step that has its majority, and since when. */
        private @Nullable Step won;

        private long wonNanos;
        private @Nullable Step proposed;
        private long proposedNanos;

        Ballot(Removal target) {
            this.target = target;
        }

        long count(SeatState state) {
            return votes.values().stream()
                    .filter(vote -> vote.report().state() == state)
                    .count();
        }
    }

    private record Due(Ballot ballot, Member member) {}

    /** The members of one group that need the same step. */
    private static final class StepBatch {
        private final List<Due> due = new ArrayList<>();
        private boolean mayGrow;
        private boolean isOverdue;
    }

    private record BatchKey(GroupKey group, Step step) {}

    private final Map<Long, Ballot> ballots = new LinkedHashMap<>();
    private long lastTickNanos;
    private long ignoreHintsUntilNanos;

    public SeatVoteCounter(long nowNanos) {
        lastTickNanos = nowNanos;
        ignoreHintsUntilNanos = nowNanos;
    }

    public void onReport(SeatReport report, long nowNanos) {
        tick(nowNanos);
        boolean isHint = report.state() != SeatState.EXPIRED;
        if (isHint && nowNanos - ignoreHintsUntilNanos < 0) {
            return;
        }
        Ballot ballot = ballots.computeIfAbsent(report.target().incarnation(), _ -> new Ballot(report.target()));
        Vote before = ballot.votes.get(report.seat());
        if (before == null || before.report().state() != SeatState.EXPIRED) {
            ballot.votes.put(report.seat(), new Vote(report, nowNanos));
        }
        // a revoked member may answer again, but its removal record must show why it was revoked
        if (report.state() == SeatState.SILENT) {
            ballot.evidence.put(report.seat(), report.target().evidence());
        } else if (!isHint) {
            ballot.evidence.putIfAbsent(report.seat(), report.target().evidence());
        }
    }

    /** Detects pauses of this process. Call this at least every 100 ms, or the leader counts as paused. */
    public void tick(long nowNanos) {
        if (nowNanos - lastTickNanos > PAUSE_THRESHOLD_NANOS) {
            ignoreHintsUntilNanos = nowNanos + CATCH_UP_NANOS;
        }
        lastTickNanos = nowNanos;
    }

    /** Returns the commands to propose now, in the leader's own term, and marks them as proposed. */
    public List<Command> takeDue(MembershipState state, long nowNanos) {
        tick(nowNanos);
        if (ballots.isEmpty()) {
            return List.of();
        }
        Map<BatchKey, StepBatch> batches = new LinkedHashMap<>();
        for (Iterator<Ballot> all = ballots.values().iterator(); all.hasNext(); ) {
            Ballot ballot = all.next();
            Member member = state.member(ballot.target.group(), ballot.target.memberId())
                    .filter(one -> one.incarnation() == ballot.target.incarnation() && one.hasSeats())
                    .orElse(null);
            long intervalNanos = state.policy(ballot.target.group()).intervalMillis() * 1_000_000;
            if (member != null) {
                ballot.votes.values().removeIf(vote -> isStale(vote, member, intervalNanos, nowNanos));
            }
            if (member == null || (ballot.votes.isEmpty() && member.revocation() == null)) {
                all.remove();
            } else {
                count(new Due(ballot, member), batches, intervalNanos, nowNanos);
            }
        }
        List<Due> revoked = take(batches, Step.REVOKE, nowNanos);
        List<Due> removed = take(batches, Step.REMOVE, nowNanos);
        List<Command> commands = new ArrayList<>(RemoveCommandPacker.of(
                removed.stream().map(SeatVoteCounter::removal).toList()));
        revoked.stream()
                .map(one -> one.ballot().target)
                .map(target -> new Command.SuspectedMember(target.group(), target.memberId(), target.incarnation()))
                .gather(Gatherers.windowFixed(Command.RevokeSuspected.MAX_MEMBERS))
                .forEach(members -> commands.add(new Command.RevokeSuspected(members)));
        return commands;
    }

    private boolean isStale(Vote vote, Member member, long intervalNanos, long nowNanos) {
        SeatReport report = vote.report();
        return report.state() != SeatState.EXPIRED
                && (isOld(nowNanos - vote.atNanos(), intervalNanos)
                        || report.target().assignmentEpoch()
                                != member.seat(report.seat()).epoch());
    }

    protected boolean isOld(long hintAgeNanos, long intervalNanos) {
        return hintAgeNanos > intervalNanos;
    }

    protected int hintsNeeded() {
        return MAJORITY;
    }

    private void count(Due one, Map<BatchKey, StepBatch> batches, long intervalNanos, long nowNanos) {
        Ballot ballot = one.ballot();
        boolean expired = ballot.count(SeatState.EXPIRED) >= MAJORITY;
        Step step = expired || one.member().revocation() != null ? Step.REMOVE : Step.REVOKE;
        StepBatch batch = batches.computeIfAbsent(new BatchKey(ballot.target.group(), step), _ -> new StepBatch());
        batch.mayGrow |= nowNanos - ignoreHintsUntilNanos < intervalNanos / 2;
        if (step == Step.REMOVE ? !expired : ballot.count(SeatState.SILENT) < hintsNeeded()) {
            ballot.won = null;
            batch.mayGrow |=
                    step == Step.REMOVE ? reason(one.member()) == LeaveReason.CRASHED : ballot.votes.size() >= MAJORITY;
            return;
        }
        if (ballot.won != step) {
            ballot.won = step;
            ballot.wonNanos = nowNanos;
        }
        if (ballot.proposed != step || nowNanos - ballot.proposedNanos >= Math.min(intervalNanos, RETRY_NANOS)) {
            batch.due.add(one);
            batch.isOverdue |= nowNanos - ballot.wonNanos >= 2 * intervalNanos;
        }
    }

    private static List<Due> take(Map<BatchKey, StepBatch> batches, Step step, long nowNanos) {
        List<Due> taken = new ArrayList<>();
        batches.forEach((key, batch) -> {
            if (key.step() == step && (!batch.mayGrow || batch.isOverdue)) {
                taken.addAll(batch.due);
            }
        });
        for (Due one : taken) {
            one.ballot().proposed = step;
            one.ballot().proposedNanos = nowNanos;
        }
        return taken;
    }

    private static LeaveReason reason(Member member) {
        return member.revocation() == null
                ? LeaveReason.CRASHED
                : member.revocation().reason();
    }

    /**
     * Builds the removal with the evidence of all seats. It names the member's current epoch, because reports of expiry
     * hold in every epoch.
     */
    private static Removal removal(Due one) {
        Ballot ballot = one.ballot();
        Evidence latest = ballot.evidence.values().stream()
                .min(Comparator.comparing(Evidence::lastAckMillisAgo, Long::compareUnsigned))
                .orElseThrow();
        List<Evidence.Probe> probes = ballot.evidence.values().stream()
                .flatMap(evidence -> evidence.probes().stream())
                .toList();
        // the leader may not have applied the revocation yet
        LeaveReason reason = ballot.votes.values().stream()
                .filter(vote -> vote.report().state() == SeatState.EXPIRED)
                .findFirst()
                .orElseThrow()
                .report()
                .target()
                .reason();
        return new Removal(
                ballot.target.group(),
                ballot.target.memberId(),
                ballot.target.incarnation(),
                one.member().assignmentEpoch(),
                reason,
                new Evidence(latest.lastAckMillisAgo(), probes, latest.monitorHealth()));
    }
}
