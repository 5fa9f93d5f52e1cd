package io.groupmembership.node.raft.progress;

import io.groupmembership.membership.peers.LogPosition.Condition;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a leader is in its followers' way although its heartbeats get through, for example because its link
 * drops large packets. It serves one term. Pure, and not thread-safe.
 *
 * <ol>
 *   <li>Only followers count that answer heartbeats and are not busy, and they must be a majority without the leader.
 *       So slow disks, large entries and a lack of processor time cause no election.
 *   <li>The leader steps down if it has committed nothing for two seconds, although it has entries.
 *   <li>It also steps down if it has not answered these followers for five seconds, which is enough for a new
 *       connection. It may still commit its own entries then, but none of theirs.
 *   <li>A follower that answers heartbeats, but for three seconds no question about its condition, counts as
 *       unanswered, because the same fault can block these questions.
 *   <li>If one follower is unanswered, the fault may be at either end. So the questions to all followers are padded for
 *       a while, which shows whether large packets reach the others.
 *   <li>A node that has stepped down does not count for a minute. So if all links are equally bad, its successor stays.
 * </ol>
 */
final class BlockedLeaderDetector {
    static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    static final Duration STEPPED_DOWN_TIME = Duration.ofMinutes(1);

    private static final long STALL_NANOS = StallDetector.UNFIT_AFTER.toNanos();
    private static final long UNANSWERED_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long REPORT_NANOS = Duration.ofSeconds(3).toNanos();

    private record Report(Condition condition, long atNanos) {
        Condition conditionAt(long nowNanos, int factor) {
            long validNanos = condition == Condition.STEPPED_DOWN ? STEPPED_DOWN_TIME.toNanos() : factor * REPORT_NANOS;
            return nowNanos - atNanos > validNanos ? Condition.UNANSWERED : condition;
        }
    }

    private final Map<String, Report> reports = new HashMap<>();

    /** How long this node has led. A pause of the process does not count. */
    private long ledNanos;

    private long unansweredNanos;
    private long padUntilNanos;

    void onReport(String follower, Condition condition) {
        reports.put(follower, new Report(condition, ledNanos));
    }

    boolean needsPadding() {
        return ledNanos < padUntilNanos;
    }

    /**
     * Returns why the leader should step down, if it should.
     *
     * @param stepNanos the time since the last check
     * @param stalledNanos how long this node has waited for a commit
     * @param answering the followers that vote, and answer heartbeats
     * @param peers the size of the configuration, with the leader
     * @param factor how many times as long this node waits, because it lacks processor time
     */
    Optional<String> check(long stepNanos, long stalledNanos, List<String> answering, int peers, int factor) {
        ledNanos += stepNanos;
        reports.entrySet()
                .removeIf(
                        one -> !answering.contains(one.getKey()) && one.getValue().condition != Condition.STEPPED_DOWN);
        List<Condition> able = answering.stream()
                .map(follower -> reports.computeIfAbsent(follower, _ -> new Report(Condition.BUSY, ledNanos)))
                .map(report -> report.conditionAt(ledNanos, factor))
                .filter(condition -> condition == Condition.IDLE || condition == Condition.UNANSWERED)
                .toList();
        if (able.contains(Condition.UNANSWERED)) {
            padUntilNanos = ledNanos + factor * UNANSWERED_NANOS;
        }
        unansweredNanos =
                Collections.frequency(able, Condition.UNANSWERED) > peers / 2 ? unansweredNanos + stepNanos : 0;
        if (able.size() > peers / 2 && Math.min(stalledNanos, ledNanos) >= factor * STALL_NANOS) {
            return Optional.of("it can't commit, although the other nodes are idle; check its network, and the MTU");
        }
        return unansweredNanos >= factor * UNANSWERED_NANOS
                ? Optional.of("only its heartbeats reach the other nodes; check its network, and the MTU")
                : Optional.empty();
    }
}
