package io.groupmembership.membership.kv;

import io.groupmembership.membership.ViewChange;
import java.util.Optional;

/**
 * A point in the sequence of all changes of keys. It means the same on every node.
 *
 * @param entry the position of a log entry, as in {@link ViewChange#position}
 * @param changes how many of that entry's changes come before this point
 */
public record KeyPosition(long entry, int changes) implements Comparable<KeyPosition> {
    /** A position before all changes. A watcher at this position starts over. */
    public static final KeyPosition NONE = new KeyPosition(Long.MIN_VALUE, 0);

    private static final int ALL = Integer.MAX_VALUE;

    public static KeyPosition endOf(long entry) {
        return new KeyPosition(entry, ALL);
    }

    /** Parses an {@link #id}. Returns empty if the text is malformed. */
    public static Optional<KeyPosition> parse(String id) {
        if (!id.matches("-?\\d{1,18}(\\.\\d{1,9})?")) {
            return Optional.empty();
        }
        int dot = id.indexOf('.');
        return Optional.of(
                dot < 0
                        ? endOf(Long.parseLong(id))
                        : new KeyPosition(
                                Long.parseLong(id.substring(0, dot)), Integer.parseInt(id.substring(dot + 1))));
    }

    /** Returns this position as the id of a watch event. */
    public String id() {
        return changes == ALL ? Long.toString(entry) : entry + "." + changes;
    }

    public boolean isAfter(KeyPosition other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(KeyPosition other) {
        return entry == other.entry ? Integer.compare(changes, other.changes) : Long.compare(entry, other.entry);
    }
}
