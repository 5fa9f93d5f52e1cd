package io.groupmembership.membership.state;

import io.groupmembership.membership.kv.KeyChange;
import io.groupmembership.membership.kv.KeyPosition;
import io.groupmembership.membership.kv.KvEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks what a watcher of keys has received, and computes its next events. This is all that a node keeps for it,
 * however slowly it reads.
 *
 * <p>Invariant: the watcher has its keys up to {@code listedUpTo} as they were at {@code position}. Each step first
 * sends the later changes of those keys, and then lists more keys as they are now. So a list of any size needs no copy
 * of the store, and when it ends, the watcher has the state of one moment.
 *
 * @param listedUpTo the last key that was listed, while the list is not complete
 */
public record KeyWatchCursor(Selection selection, KeyPosition position, Optional<String> listedUpTo) {
    /** Counted for each event, in addition to its key and value. */
    private static final int EVENT_BYTES = 128;

    /** One key, or all keys with a prefix. It begins with the namespace and a slash. */
    public record Selection(String key, boolean isPrefix) {
        public boolean includes(String other) {
            return isPrefix ? other.startsWith(key) : other.equals(key);
        }
    }

    /** An event for a watcher. It can resume only from an event that has a position. */
    public sealed interface Event {
        /** The watcher forgets what it has: a list of all its keys follows. */
        record Reset() implements Event {}

        /**
         * A key was written, listed or deleted.
         *
         * @param entry empty if the key was deleted
         */
        record Changed(String key, Optional<KvEntry> entry, Optional<KeyPosition> position) implements Event {}

        /** The list is complete. */
        record Synced(KeyPosition position) implements Event {}
    }

    /**
     * One batch of events.
     *
     * @param next the cursor of a watcher that has received the events
     * @param more whether more events may be ready for the watcher
     */
    public record Step(List<Event> events, KeyWatchCursor next, boolean more) {}

    /**
     * Creates the cursor of a watcher that starts or resumes.
     *
     * @param position the position of its last event, or {@link KeyPosition#NONE}
     */
    public KeyWatchCursor(Selection selection, KeyPosition position) {
        this(selection, position, Optional.empty());
    }

    /** Returns a cursor at the later position. Use it only if no watched key has changed in between. */
    public KeyWatchCursor skipTo(KeyPosition later) {
        return later.isAfter(position) ? new KeyWatchCursor(selection, later, listedUpTo) : this;
    }

    /**
     * Returns the watcher's next events.
     *
     * @param bytes the step ends with the event that reaches this size
     */
    public Step step(MembershipState state, int bytes) {
        KeyPosition now = state.keyPosition();
        Optional<Collection<KeyChange>> changes = state.keyChangesAfter(position);
        if (changes.isEmpty()) {
            return new KeyWatchCursor(selection, now, Optional.of(""))
                    .list(state, new ArrayList<>(List.of(new Event.Reset())), bytes);
        }
        List<Event> events = new ArrayList<>();
        int left = bytes;
        for (KeyChange change : changes.get()) {
            if (selection.includes(change.key()) && isListed(change.key())) {
                events.add(new Event.Changed(
                        change.key(),
                        change.entry(),
                        listedUpTo.isEmpty() ? Optional.of(change.position()) : Optional.empty()));
                left -= EVENT_BYTES + KeyHistory.size(change);
                if (left <= 0) {
                    return new Step(events, skipTo(change.position()), true);
                }
            }
        }
        return listedUpTo.isEmpty()
                ? new Step(events, skipTo(now), false)
                : skipTo(now).list(state, events, left);
    }

    private boolean isListed(String key) {
        return listedUpTo.isEmpty() || key.compareTo(listedUpTo.get()) <= 0;
    }

    private Step list(MembershipState state, List<Event> events, int bytes) {
        int left = bytes;
        // enough keys to use up the bytes; a single key comes first among those that begin with it
        int max = selection.isPrefix ? bytes / EVENT_BYTES + 1 : 1;
        for (Map.Entry<String, KvEntry> found : state.keys(selection.key, listedUpTo.orElseThrow(), max)) {
            if (selection.includes(found.getKey())) {
                events.add(new Event.Changed(found.getKey(), Optional.of(found.getValue()), Optional.empty()));
                left -= EVENT_BYTES + found.getKey().length() + found.getValue().value().length;
                if (left <= 0) {
                    return new Step(events, new KeyWatchCursor(selection, position, Optional.of(found.getKey())), true);
                }
            }
        }
        events.add(new Event.Synced(position));
        return new Step(events, new KeyWatchCursor(selection, position), false);
    }
}
