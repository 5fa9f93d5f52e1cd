package io.groupmembership.e2e.chaos;

import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides what caused a time in which nobody worked, and by when it had to end. The bounds are those of
 * docs/guarantees.md.
 *
 * <p>A gap may last for one failover. A further fault starts that time again, unless the gap is overdue already. A
 * fault of the nodes and a cut of an agent's HTTP each add their own time, once.
 */
record GapClassifier(Duration interval, Duration lease) {
    enum Kind {
        /** The bound counts while it lasts, because another member can work. */
        MEMBER,
        /** The same, but the nodes first have to learn that the member is stalled. */
        HTTP_CUT,
        /** A fault of the nodes that leaves a healthy majority. The bound counts while it lasts. */
        MINORITY,
        /** The bound counts from its end. */
        NODES
    }

    /** All times count from the beginning of the run. */
    record Disturbance(Kind kind, String name, Duration from, Duration until) {}

    record Gap(String work, Duration from, Duration until) {
        Duration length() {
            return until.minus(from);
        }
    }

    /** @param margin how much longer the gap could have lasted */
    record Verdict(Gap gap, String cause, Duration margin) {
        boolean isOverdue() {
            return margin.isNegative();
        }
    }

    Duration failover() {
        return lease.plus(interval.multipliedBy(2)).plusSeconds(3);
    }

    private Duration addedBy(Kind kind) {
        return switch (kind) {
            case MEMBER -> Duration.ZERO;
            case HTTP_CUT -> lease.plus(interval.multipliedBy(3)).plusSeconds(11);
            case MINORITY, NODES -> Duration.ofSeconds(10);
        };
    }

    /** @param disturbances in the order of their beginnings */
    Verdict judge(Gap gap, List<Disturbance> disturbances) {
        Duration countsFrom = gap.from;
        Duration bound = failover();
        Map<Kind, String> causes = new EnumMap<>(Kind.class);
        Set<Kind> added = EnumSet.noneOf(Kind.class);
        for (Disturbance one : disturbances) {
            if (isAfter(one.from, gap.until) || isAfter(one.from, countsFrom.plus(bound))) {
                break;
            }
            if (isAfter(gap.from, one.until.plus(failover()))) {
                continue;
            }
            if (added.add(one.kind == Kind.MINORITY ? Kind.NODES : one.kind)) {
                bound = bound.plus(addedBy(one.kind));
            }
            if (one.kind != Kind.MEMBER || !isAfter(one.from, gap.from)) {
                causes.put(one.kind, one.name);
            }
            Duration restart = one.kind == Kind.NODES ? one.until : one.from;
            countsFrom = isAfter(restart, countsFrom) ? restart : countsFrom;
        }
        String cause = causes.isEmpty() ? "no fault" : String.join(" + ", causes.values());
        return new Verdict(gap, cause, countsFrom.plus(bound).minus(gap.until));
    }

    private static boolean isAfter(Duration time, Duration other) {
        return time.compareTo(other) > 0;
    }
}
