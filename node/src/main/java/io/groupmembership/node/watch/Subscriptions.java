package io.groupmembership.node.watch;

import io.groupmembership.membership.GroupKey;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks what is watched, because only those changes are encoded. Watchers are counted before they first read the
 * state.
 */
final class Subscriptions {
    private final ConcurrentHashMap<WatchTarget, Integer> watchers = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<GroupKey, Map<WatchTarget.Selection, Integer>> selections =
            new ConcurrentHashMap<>();

    void add(WatchTarget target) {
        if (target instanceof WatchTarget.Selection selection) {
            selections.compute(selection.key(), (_, known) -> {
                Map<WatchTarget.Selection, Integer> ofGroup = known == null ? new ConcurrentHashMap<>() : known;
                ofGroup.merge(selection, 1, Integer::sum);
                return ofGroup;
            });
        } else {
            watchers.merge(target, 1, Integer::sum);
        }
    }

    void remove(WatchTarget target) {
        if (target instanceof WatchTarget.Selection selection) {
            selections.computeIfPresent(selection.key(), (_, ofGroup) -> {
                ofGroup.computeIfPresent(selection, (_, count) -> count == 1 ? null : count - 1);
                return ofGroup.isEmpty() ? null : ofGroup;
            });
        } else {
            watchers.computeIfPresent(target, (_, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Whether anyone watches the whole group, or all groups. */
    boolean has(WatchTarget target) {
        return watchers.containsKey(target);
    }

    /** The watched selections of the group's members. */
    Set<WatchTarget.Selection> selections(GroupKey group) {
        Map<WatchTarget.Selection, Integer> ofGroup = selections.get(group);
        return ofGroup == null ? Set.of() : ofGroup.keySet();
    }

    boolean isEmpty() {
        return watchers.isEmpty() && selections.isEmpty();
    }
}
