package io.groupmembership.node.watch;

import io.groupmembership.membership.state.KeyWatchCursor.Selection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Finds the watchers of a key without visiting the others. Not thread-safe. */
final class KeyWatcherIndex<W> {
    private final Map<String, Set<W>> byKey = new HashMap<>();
    private final TreeMap<String, Set<W>> byPrefix = new TreeMap<>();

    void add(Selection selection, W watcher) {
        of(selection)
                .computeIfAbsent(selection.key(), _ -> new LinkedHashSet<>())
                .add(watcher);
    }

    void remove(Selection selection, W watcher) {
        of(selection).computeIfPresent(selection.key(), (_, watchers) -> {
            watchers.remove(watcher);
            return watchers.isEmpty() ? null : watchers;
        });
    }

    private Map<String, Set<W>> of(Selection selection) {
        return selection.isPrefix() ? byPrefix : byKey;
    }

    void forEachOf(String key, Consumer<W> visitor) {
        byKey.getOrDefault(key, Set.of()).forEach(visitor);
        Map.Entry<String, Set<W>> candidate = byPrefix.floorEntry(key);
        while (candidate != null) {
            String prefix = candidate.getKey();
            if (key.startsWith(prefix)) {
                candidate.getValue().forEach(visitor);
                candidate = byPrefix.lowerEntry(prefix);
            } else {
                // no prefix of the key lies between this one and what the two have in common
                int common = 0;
                while (prefix.charAt(common) == key.charAt(common)) {
                    common++;
                }
                candidate = byPrefix.floorEntry(key.substring(0, common));
            }
        }
    }
}
