package io.groupmembership.membership.detection;

import io.groupmembership.membership.GroupKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The members that missed their last round.
 *
 * <p>If a node has {@value #SELF_DOUBT_THRESHOLD} or more members and hears from none of them, it suspects a fault of
 * its own, because so many are unlikely to die at once.
 */
final class SilentMemberSet {
    static final int SELF_DOUBT_THRESHOLD = 8;

    private final Set<MemberMonitor> silent = new HashSet<>();

    void add(MemberMonitor monitor) {
        silent.add(monitor);
    }

    void remove(MemberMonitor monitor) {
        silent.remove(monitor);
    }

    boolean contains(MemberMonitor monitor) {
        return silent.contains(monitor);
    }

    int size() {
        return silent.size();
    }

    /** Returns the number of these members in each group, without those that are already suspected. */
    Map<GroupKey, Integer> byGroup() {
        Map<GroupKey, Integer> members = new HashMap<>();
        for (MemberMonitor monitor : silent) {
            if (!monitor.isSuspected()) {
                members.merge(monitor.member().group(), 1, Integer::sum);
            }
        }
        return members;
    }

    /** Returns whether the node monitors many members, and all of them are silent. */
    boolean suggestsOwnFault(int monitored) {
        return monitored >= SELF_DOUBT_THRESHOLD && silent.size() == monitored;
    }
}
