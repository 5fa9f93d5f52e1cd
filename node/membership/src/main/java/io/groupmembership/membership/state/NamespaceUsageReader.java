package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.membership.Result;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.NamespaceLimits;
import io.groupmembership.protocol.api.Namespaces;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads how much namespaces use, and their limits. */
public record NamespaceUsageReader(MembershipState state) {
    private static final int PAGE = 1_000;

    /** Returns whether the namespace has a key or a group, even a blank one. */
    public boolean hasData(String namespace) {
        return table().has(namespace);
    }

    /**
     * Returns one page of namespaces with their usage.
     *
     * @param after the last name to skip; empty for the first page
     */
    public Namespaces page(String after) {
        List<String> names = table().namesAfter(after, PAGE + 1);
        return new Namespaces(
                names.stream().limit(PAGE).map(this::describe).toList(),
                names.size() > PAGE ? names.get(PAGE - 1) : null);
    }

    public Namespaces.Usage describe(String namespace) {
        Map<String, Long> used = new LinkedHashMap<>();
        Map<String, Long> limits = new LinkedHashMap<>();
        for (NamespaceLimit limit : NamespaceLimit.values()) {
            used.put(limit.word(), table().used(namespace, limit));
            table().limits().of(namespace, limit).ifPresent(max -> limits.put(limit.word(), max));
        }
        return new Namespaces.Usage(namespace, used, limits);
    }

    public NamespaceLimits limits() {
        Map<String, @Nullable Map<String, @Nullable Long>> all = new LinkedHashMap<>();
        for (NamespaceLimitSetting setting : table().limits().settings()) {
            Objects.requireNonNull(all.computeIfAbsent(setting.namespace(), _ -> new LinkedHashMap<>()))
                    .put(setting.limit().word(), setting.max());
        }
        Map<String, @Nullable Long> defaults = all.remove(NamespaceLimitSetting.DEFAULTS);
        return new NamespaceLimits(
                table().limits().isManaged(), defaults == null ? new LinkedHashMap<>() : defaults, all);
    }

    /** Returns the refusal if another member with three seats would exceed the namespace's heartbeat limit. */
    public Optional<Result> refusalOfSeats(GroupKey group) {
        return table().refusalOfSeats(group.namespace(), state.policy(group));
    }

    private NamespaceTable table() {
        return state.tables().namespaces();
    }
}
