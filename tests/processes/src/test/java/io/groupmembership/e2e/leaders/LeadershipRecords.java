package io.groupmembership.e2e.leaders;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * When the applications of one group held a valid "you lead", by the boot clock.
 *
 * <p>The rules: no two members hold one at the same time, and once a token has been held, no other member holds it and
 * nobody holds a smaller one. Thread-safe.
 */
final class LeadershipRecords {
    /**
     * One reader's "you lead", without a break. Both times err towards a shorter belief, so a violation is never an
     * effect of measuring. If it was seen only once, {@code untilNanos} is before {@code fromNanos}.
     *
     * @param fromNanos it had begun by then
     * @param untilNanos it had not ended before then
     */
    record Belief(String memberId, String reader, long token, long fromNanos, long untilNanos) {
        Belief until(long laterNanos) {
            return new Belief(memberId, reader, token, fromNanos, Math.max(untilNanos, laterNanos));
        }

        private Term term() {
            return new Term(memberId, token);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%s (%s, token %d, from %.3f s to %.3f s)",
                    memberId,
                    reader,
                    token,
                    fromNanos / 1e9,
                    untilNanos / 1e9);
        }
    }

    private record Term(String memberId, long token) {}

    private record Beginning(Term term, String reader, long fromNanos) {}

    private final Map<Beginning, Belief> beliefs = new HashMap<>();
    private final Set<Set<Term>> reported = new HashSet<>();

    /** Adds a belief, or extends the one with the same beginning. */
    synchronized void add(Belief belief) {
        beliefs.put(new Beginning(belief.term(), belief.reader, belief.fromNanos), belief);
    }

    /** The violations that no earlier call has returned, one for each pair of terms. */
    List<String> newViolations() {
        List<Belief> all = inOrder();
        List<String> violations = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            Belief first = all.get(i);
            for (Belief second : all.subList(i + 1, all.size())) {
                violation(first, second).filter(_ -> isNew(first, second)).ifPresent(violations::add);
            }
        }
        return violations;
    }

    private synchronized boolean isNew(Belief first, Belief second) {
        return reported.add(Set.of(first.term(), second.term()));
    }

    private static Optional<String> violation(Belief first, Belief second) {
        boolean sameMember = first.memberId.equals(second.memberId);
        if (!sameMember && first.fromNanos < second.untilNanos && second.fromNanos < first.untilNanos) {
            return Optional.of("two leaders: " + first + " and " + second);
        }
        if (!sameMember && first.token == second.token) {
            return Optional.of("two members had the same token: " + first + " and " + second);
        }
        if (outlasts(first, second) || outlasts(second, first)) {
            return Optional.of("a token was held after a larger one: " + first + " and " + second);
        }
        return Optional.empty();
    }

    private static boolean outlasts(Belief smaller, Belief larger) {
        return smaller.token < larger.token && larger.fromNanos < smaller.untilNanos;
    }

    /** How often the lead has passed from one member to another. */
    int handovers() {
        List<Belief> all = inOrder();
        int handovers = 0;
        for (int i = 1; i < all.size(); i++) {
            if (!all.get(i).memberId.equals(all.get(i - 1).memberId)) {
                handovers++;
            }
        }
        return handovers;
    }

    /** The beliefs that began last. */
    List<Belief> latest(int count) {
        List<Belief> all = inOrder();
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    private synchronized List<Belief> inOrder() {
        return beliefs.values().stream()
                .sorted(Comparator.comparingLong(Belief::fromNanos))
                .toList();
    }
}
