package io.groupmembership.membership.state;

import io.groupmembership.membership.kv.KeyChange;
import io.groupmembership.membership.kv.KeyPosition;
import io.groupmembership.membership.kv.KvEntry;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The latest changes of keys, which watchers resume from; bounded. It is not part of snapshots, and no command reads
 * it. So nodes may differ in how far it goes back, and it works at every format level.
 */
final class KeyHistory {
    static final int MAX_CHANGES = 16_384;
    static final long MAX_BYTES = 16L * 1024 * 1024;

    private final TreeMap<KeyPosition, KeyChange> changes = new TreeMap<>();
    private KeyPosition forgottenUpTo = KeyPosition.endOf(-1);
    private KeyPosition last = KeyPosition.NONE;
    private long bytes;

    /**
     * Records a change, and drops the oldest ones if the history is full.
     *
     * @param value empty for a deletion
     */
    void add(long entry, String key, Optional<KvEntry> value) {
        last = new KeyPosition(entry, last.entry() == entry ? last.changes() + 1 : 1);
        if (!last.isAfter(forgottenUpTo)) {
            // it follows a recovery in the same entry
            return;
        }
        KeyChange change = new KeyChange(last, key, value);
        changes.put(last, change);
        bytes += size(change);
        while (changes.size() > MAX_CHANGES || bytes > MAX_BYTES) {
            KeyChange oldest = changes.pollFirstEntry().getValue();
            bytes -= size(oldest);
            forgottenUpTo = oldest.position();
        }
    }

    /** Clears the history. Watchers that have not seen all of this entry must start over. */
    void forgetUpTo(long entry) {
        changes.clear();
        bytes = 0;
        forgottenUpTo = KeyPosition.endOf(entry);
    }

    /** Returns the changes after a position, or empty if some of them were dropped. */
    Optional<Collection<KeyChange>> after(KeyPosition position) {
        return forgottenUpTo.isAfter(position)
                ? Optional.empty()
                : Optional.of(Collections.unmodifiableCollection(
                        changes.tailMap(position, false).values()));
    }

    static int size(KeyChange change) {
        return change.key().length()
                + change.entry().map(entry -> entry.value().length).orElse(0);
    }
}
