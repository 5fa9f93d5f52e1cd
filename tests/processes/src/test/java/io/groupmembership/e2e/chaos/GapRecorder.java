package io.groupmembership.e2e.chaos;

import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.chaos.GapClassifier.Disturbance;
import io.groupmembership.e2e.chaos.GapClassifier.Gap;
import io.groupmembership.e2e.chaos.GapClassifier.Kind;
import io.groupmembership.e2e.chaos.GapClassifier.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Records when a group's work was not done, and what disturbed the group. Thread-safe. */
final class GapRecorder {
    private static final Duration NOT_OVER = Duration.ofDays(365);

    private final GapClassifier judge;
    private final LongSupplier clock;
    private final long beginNanos;
    private final List<Disturbance> disturbances = new ArrayList<>();
    private final List<Gap> closed = new ArrayList<>();
    private final Map<String, Gap> open = new HashMap<>();

    /** @param clock nanoseconds */
    GapRecorder(GapClassifier judge, LongSupplier clock) {
        this.judge = judge;
        this.clock = clock;
        this.beginNanos = clock.getAsLong();
    }

    private Duration now() {
        return Duration.ofNanos(clock.getAsLong() - beginNanos);
    }

    /** Takes one sample. A gap lasts from the first sample without work to the last, so a delay never lengthens it. */
    synchronized void sample(String work, boolean runs) {
        if (runs) {
            Optional.ofNullable(open.remove(work)).ifPresent(closed::add);
        } else {
            Duration now = now();
            open.merge(work, new Gap(work, now, now), (gap, _) -> new Gap(work, gap.from(), now));
        }
    }

    synchronized void memberStruck(String name) {
        disturbances.add(new Disturbance(Kind.MEMBER, name, now(), now()));
    }

    synchronized void begin(Kind kind, String name) {
        disturbances.add(new Disturbance(kind, name, now(), NOT_OVER));
    }

    synchronized void end(Kind kind) {
        disturbances.replaceAll(one -> one.kind() == kind && one.until().equals(NOT_OVER)
                ? new Disturbance(kind, one.name(), one.from(), now())
                : one);
    }

    synchronized boolean hasOpenGap() {
        return !open.isEmpty();
    }

    /** Whether a gap of at least this length is open, and not yet overdue. */
    synchronized boolean isUndecided(Duration length) {
        return open.values().stream()
                .anyMatch(gap -> gap.length().compareTo(length) >= 0
                        && !judge.judge(gap, disturbances).isOverdue());
    }

    /** Whether new faults must wait, because they would excuse a long gap again and again. */
    boolean needsQuiet() {
        return isUndecided(judge.failover());
    }

    /** Waits until all work runs or is overdue. */
    void awaitVerdict() {
        await("the work runs or is overdue")
                .atMost(ChaosCluster.REPAIR_TIMEOUT)
                .until(() -> !isUndecided(Duration.ZERO));
    }

    Duration failover() {
        return judge.failover();
    }

    Duration lease() {
        return judge.lease();
    }

    synchronized List<Verdict> verdicts() {
        return Stream.concat(closed.stream(), open.values().stream())
                .map(gap -> judge.judge(gap, disturbances))
                .toList();
    }

    synchronized List<String> violations() {
        return verdicts().stream()
                .filter(Verdict::isOverdue)
                .map(this::describe)
                .toList();
    }

    private String describe(Verdict verdict) {
        Gap gap = verdict.gap();
        List<String> nearby = disturbances.stream()
                .filter(one -> one.from().compareTo(gap.until()) < 0
                        && one.until().plus(judge.failover()).compareTo(gap.from()) > 0)
                .map(one -> one.name() + " at " + seconds(one.from()))
                .toList();
        return "%s: nobody worked from %s to %s, which is %s too long, after %s"
                .formatted(
                        gap.work(),
                        seconds(gap.from()),
                        seconds(gap.until()),
                        seconds(verdict.margin().negated()),
                        nearby);
    }

    /** Has a row for each kind of work and each cause. The gaps of all shards are added up. */
    static String table(List<Verdict> verdicts) {
        StringBuilder table =
                new StringBuilder("| work | cause | gaps | nobody worked for | longest | least margin to the bound |");
        Map<String, List<Verdict>> rows = verdicts.stream()
                .collect(Collectors.groupingBy(
                        one -> one.gap().work().replaceAll(" \\d+$", "") + " | " + one.cause(),
                        TreeMap::new,
                        Collectors.toList()));
        rows.forEach((row, all) -> {
            List<Duration> lengths = all.stream().map(one -> one.gap().length()).toList();
            table.append("\n| %s | %s | %s | %s | %s |"
                    .formatted(
                            row,
                            all.size(),
                            seconds(lengths.stream().reduce(Duration.ZERO, Duration::plus)),
                            seconds(Collections.max(lengths)),
                            seconds(Collections.min(
                                    all.stream().map(Verdict::margin).toList()))));
        });
        return table.toString();
    }

    static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1_000.0);
    }
}
