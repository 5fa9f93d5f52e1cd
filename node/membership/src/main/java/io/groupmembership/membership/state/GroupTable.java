package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.protocol.Limits;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The groups by namespace and name, at most {@link Limits#GROUPS}, and how many members they have. */
final class GroupTable {
    private final TreeMap<GroupKey, GroupState> groups = new TreeMap<>();
    private final SeatHeartbeatBudget seatLoad = new SeatHeartbeatBudget();
    private final TermTable terms = new TermTable();
    private final NamespaceTable namespaces;
    private long viewFloor;
    private int memberCount;
    private boolean prefersLeases;

    GroupTable(long viewFloor, NamespaceTable namespaces) {
        this.namespaces = namespaces;
        this.viewFloor = viewFloor;
    }

    @Nullable GroupState get(GroupKey key) {
        return groups.get(key);
    }

    Optional<GroupState> find(GroupKey key) {
        return Optional.ofNullable(groups.get(key));
    }

    Collection<GroupState> all() {
        return groups.values();
    }

    /** Returns a namespace's groups in a new list, so that the caller may drop them while it iterates. */
    List<GroupState> of(String namespace) {
        return groups.tailMap(new GroupKey(namespace, "")).values().stream()
                .takeWhile(group -> group.key().namespace().equals(namespace))
                .toList();
    }

    int size() {
        return groups.size();
    }

    int memberCount() {
        return memberCount;
    }

    SeatHeartbeatBudget seatLoad() {
        return seatLoad;
    }

    TermTable terms() {
        return terms;
    }

    /** Returns whether a member with a lease makes its group {@linkplain GroupState#leadNeedsLease need one}. */
    boolean prefersLeases() {
        return prefersLeases;
    }

    void preferLeases() {
        prefersLeases = true;
    }

    long longestLeaseMillis() {
        long longest = GroupPolicy.DEFAULT.leaseMillis();
        for (GroupState group : groups.values()) {
            longest = Math.max(longest, group.policy().leaseMillis());
        }
        return longest;
    }

    void addMembers(int members) {
        memberCount += members;
    }

    /** Returns the number above which the views of new and recreated groups start. */
    long viewFloor() {
        return viewFloor;
    }

    void raiseViewFloor(long floor) {
        viewFloor = Math.max(viewFloor, floor);
    }

    /** Adds a group from a snapshot. */
    void restore(GroupState group) {
        groups.put(group.key(), group);
        memberCount += group.members().size();
        group.members().forEach(member -> seatLoad.add(group, member, group.policy()));
        group.updateUsage(namespaces);
    }

    /**
     * Returns the group, or a new one that is not in the table yet; empty if the table is full and no group can be
     * dropped.
     */
    Optional<GroupState> getOrNew(GroupKey key, ApplyContext context) {
        GroupState group = groups.get(key);
        if (group != null) {
            return Optional.of(group);
        }
        if (groups.size() < Limits.GROUPS) {
            return Optional.of(newGroup(key, viewFloor, context));
        }
        return oldestBlank().map(blank -> newGroup(key, Math.max(viewFloor, blank.view()), context));
    }

    private static GroupState newGroup(GroupKey key, long view, ApplyContext context) {
        return new GroupState(key, view, context.entry().leaderMillis(), context.logIndex());
    }

    private Optional<GroupState> oldestBlank() {
        return groups.values().stream()
                .filter(GroupState::isBlank)
                .min(Comparator.comparingLong(GroupState::changedAtIndex).thenComparing(GroupState::key));
    }

    /**
     * Adds a new group to the table. If the table is full, the group that has been blank for longest is dropped.
     */
    void addIfAbsent(GroupState group, ApplyContext context) {
        if (groups.containsKey(group.key())) {
            return;
        }
        if (groups.size() >= Limits.GROUPS) {
            drop(oldestBlank().orElseThrow(), context);
        }
        groups.put(group.key(), group);
    }

    /** Drops a group without members. The view floor ensures that its view numbers are not reused. */
    void drop(GroupState group, ApplyContext context) {
        raiseViewFloor(group.view());
        groups.remove(group.key());
        group.releaseUsage(namespaces);
        terms.forget(group.key());
        context.events().onGroupDropped(group.key());
    }
}
