package io.groupmembership.operator.group.cache;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds the keys that have a value. Thread-safe. */
public final class InverseIndex<V, K> {
    private final Map<V, Set<K>> keys = new HashMap<>();

    public synchronized void set(V value, K key, boolean present) {
        if (present) {
            keys.computeIfAbsent(value, first -> new HashSet<>()).add(key);
            return;
        }
        Set<K> known = keys.get(value);
        if (known != null) {
            known.remove(key);
            if (known.isEmpty()) {
                keys.remove(value);
            }
        }
    }

    synchronized boolean has(V value) {
        return keys.containsKey(value);
    }

    public synchronized Set<K> of(V value) {
        return Set.copyOf(keys.getOrDefault(value, Set.of()));
    }
}
