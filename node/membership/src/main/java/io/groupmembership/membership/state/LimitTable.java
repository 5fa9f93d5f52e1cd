package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The limits of namespaces. Each limit of a namespace is its own, or else the default, or else there is none.
 *
 * <p>Limits that were set as a whole are managed: they can't be changed one by one, because their manager would undo
 * the change.
 */
final class LimitTable {
    private Map<String, Map<NamespaceLimit, Long>> limits = Map.of();
    private boolean managed;

    OptionalLong of(String namespace, NamespaceLimit limit) {
        Long own = limits.getOrDefault(namespace, Map.of()).get(limit);
        Long max = own != null
                ? own
                : limits.getOrDefault(NamespaceLimitSetting.DEFAULTS, Map.of()).get(limit);
        return max == null ? OptionalLong.empty() : OptionalLong.of(max);
    }

    boolean isManaged() {
        return managed;
    }

    /** Returns all limits, by namespace and kind. */
    List<NamespaceLimitSetting> settings() {
        List<NamespaceLimitSetting> settings = new ArrayList<>();
        new TreeMap<>(limits)
                .forEach((namespace, own) ->
                        own.forEach((limit, max) -> settings.add(new NamespaceLimitSetting(namespace, limit, max))));
        return settings;
    }

    Result put(Command.PutLimits put) {
        return resultIfUnchanged(put).orElseGet(() -> {
            set(put);
            return new Result.Done();
        });
    }

    /** Sets limits without checking them, as needed for those from a snapshot or a backup. */
    void set(Command.PutLimits put) {
        limits = after(put);
        managed = put.replacesAll() && !limits.isEmpty();
    }

    Optional<Result> resultIfUnchanged(Command.PutLimits put) {
        if (managed && !put.replacesAll()) {
            return Optional.of(new Result.Refused(Refusal.LIMITS_MANAGED, 0));
        }
        Map<String, Map<NamespaceLimit, Long>> after = after(put);
        if (after.size() - (after.containsKey(NamespaceLimitSetting.DEFAULTS) ? 1 : 0)
                > NamespaceLimit.MAX_NAMESPACES) {
            return Optional.of(new Result.Refused(Refusal.TOO_MANY_LIMITS, NamespaceLimit.MAX_NAMESPACES));
        }
        return after.equals(limits) && (managed == put.replacesAll() || after.isEmpty())
                ? Optional.of(new Result.Done())
                : Optional.empty();
    }

    private Map<String, Map<NamespaceLimit, Long>> after(Command.PutLimits put) {
        Map<String, Map<NamespaceLimit, Long>> after = new HashMap<>();
        List<NamespaceLimitSetting> settings = put.replacesAll() ? new ArrayList<>() : settings();
        settings.addAll(put.settings());
        for (NamespaceLimitSetting setting : settings) {
            after.computeIfAbsent(setting.namespace(), _ -> new EnumMap<>(NamespaceLimit.class))
                    .compute(setting.limit(), (_, _) -> setting.max() < 0 ? null : setting.max());
        }
        after.values().removeIf(Map::isEmpty);
        return after;
    }
}
