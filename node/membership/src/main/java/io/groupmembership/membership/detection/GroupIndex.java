package io.groupmembership.membership.detection;

import io.groupmembership.membership.GroupKey;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the monitors of a group. They link to each other, because a set would need six times the memory. */
final class GroupIndex {
    private final Map<GroupKey, MemberMonitor> newest = new HashMap<>();

    void add(MemberMonitor monitor) {
        MemberMonitor older = newest.put(monitor.member().group(), monitor);
        monitor.olderInGroup = older;
        if (older != null) {
            older.newerInGroup = monitor;
        }
    }

    void remove(MemberMonitor monitor) {
        MemberMonitor older = monitor.olderInGroup;
        MemberMonitor newer = monitor.newerInGroup;
        if (older != null) {
            older.newerInGroup = newer;
        }
        if (newer == null) {
            newest.compute(monitor.member().group(), (_, _) -> older);
        } else {
            newer.olderInGroup = older;
        }
        monitor.olderInGroup = null;
        monitor.newerInGroup = null;
    }

    /** Returns the group's monitors. None may be removed before the iteration is over. */
    Iterator<MemberMonitor> of(GroupKey group) {
        return Stream.iterate(newest.get(group), Objects::nonNull, monitor -> monitor.olderInGroup)
                .iterator();
    }
}
