package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.ViewChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The latest changes of all groups in log order, from which a watcher can resume. They take at most about
 * {@value #MAX_BYTES} bytes, including the members' metadata, unless the newest change alone is larger. The oldest are
 * dropped first; a watcher that needs them must start over.
 */
final class ChangeHistory {
    static final long MAX_BYTES = 16L * 1024 * 1024;

    private final ArrayDeque<ViewChange> all = new ArrayDeque<>();
    private final Map<GroupKey, ArrayDeque<ViewChange>> byGroup = new HashMap<>();
    private long bytes;
    private long forgottenUpTo;

    /**
     * Creates an empty history.
     *
     * @param forgottenUpTo the position of the newest change that is not in the history
     */
    ChangeHistory(long forgottenUpTo) {
        this.forgottenUpTo = forgottenUpTo;
    }

    void add(ViewChange change) {
        all.addLast(change);
        bytes += change.weightBytes();
        ArrayDeque<ViewChange> ofGroup = byGroup.computeIfAbsent(change.group(), key -> new ArrayDeque<>());
        ofGroup.addLast(change);
        while (bytes > MAX_BYTES && all.size() > 1) {
            forgetOldest();
        }
    }

    private void forgetOldest() {
        ViewChange oldest = all.removeFirst();
        bytes -= oldest.weightBytes();
        forgottenUpTo = Math.max(forgottenUpTo, oldest.position());
        ArrayDeque<ViewChange> ofGroup = byGroup.get(oldest.group());
        if (ofGroup != null) {
            ofGroup.removeFirst();
            if (ofGroup.isEmpty()) {
                byGroup.remove(oldest.group());
            }
        }
    }

    /**
     * Returns the changes that lead from a view of a group to its current one.
     *
     * @return empty if the history does not reach back that far, or the group never had this view
     */
    Optional<List<ViewChange>> since(GroupKey group, long view, long currentView) {
        if (view == currentView) {
            return Optional.of(List.of());
        }
        ArrayDeque<ViewChange> ofGroup = byGroup.get(group);
        if (view > currentView || ofGroup == null || ofGroup.getFirst().view() > view + 1) {
            return Optional.empty();
        }
        List<ViewChange> changes = new ArrayList<>();
        for (Iterator<ViewChange> newest = ofGroup.descendingIterator(); newest.hasNext(); ) {
            ViewChange change = newest.next();
            if (change.view() <= view) {
                break;
            }
            changes.add(change);
        }
        // a group that was dropped and created again skips some view numbers
        return changes.size() == currentView - view ? Optional.of(changes.reversed()) : Optional.empty();
    }

    /** Returns the change that made this view. A recent one is found quickly. */
    Optional<ViewChange> find(GroupKey group, long view) {
        return Stream.ofNullable(byGroup.get(group))
                .flatMap(changes -> changes.reversed().stream())
                .dropWhile(change -> change.view() > view)
                .findFirst()
                .filter(change -> change.view() == view);
    }

    /** Returns the changes of all groups after a position; empty if the history does not reach back that far. */
    Optional<List<ViewChange>> sincePosition(long position, long newest) {
        if (position < forgottenUpTo || position > newest) {
            return Optional.empty();
        }
        List<ViewChange> changes = new ArrayList<>();
        for (Iterator<ViewChange> backwards = all.descendingIterator(); backwards.hasNext(); ) {
            ViewChange change = backwards.next();
            if (change.position() <= position) {
                break;
            }
            changes.add(change);
        }
        return Optional.of(changes.reversed());
    }

    /** Returns the newest changes, in log order. */
    List<ViewChange> latest(int max) {
        return all.stream().skip(Math.max(0, all.size() - max)).toList();
    }

    /** Drops all changes up to a position. */
    void forgetAll(long upTo) {
        all.clear();
        byGroup.clear();
        bytes = 0;
        forgottenUpTo = upTo;
    }

    long forgottenUpTo() {
        return forgottenUpTo;
    }

    Iterable<ViewChange> all() {
        return all;
    }

    int size() {
        return all.size();
    }
}
