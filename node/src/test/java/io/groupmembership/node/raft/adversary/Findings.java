package io.groupmembership.node.raft.adversary;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps a run's latest events, its counts, and the first broken rule. Thread-safe. */
final class Findings {
    private static final int EVENTS = 3_000;

    private record Event(long nanos, String verb, Object what) {}

    private final long startNanos = System.nanoTime();
    private final Deque<Event> events = new ArrayDeque<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private Optional<String> violation = Optional.empty();

    synchronized void record(String verb, Object what) {
        if (events.size() == EVENTS) {
            events.removeFirst();
        }
        events.addLast(new Event(System.nanoTime() - startNanos, verb, what));
    }

    synchronized void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    synchronized Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    /** Records a violation if the rule does not hold. */
    @FormatMethod
    synchronized void require(boolean holds, String format, @Nullable Object... arguments) {
        if (holds || violation.isPresent()) {
            return;
        }
        String trace = events.stream()
                .map(event -> "%9.3f %-9s %s".formatted(event.nanos / 1e9, event.verb, event.what))
                .collect(Collectors.joining("\n"));
        violation = Optional.of(format.formatted(arguments) + "\nThe latest events, in seconds:\n" + trace);
    }

    /** Throws the first violation, if there was one. */
    synchronized void assertNone() {
        violation.ifPresent(text -> {
            throw new AssertionError(text);
        });
    }
}
