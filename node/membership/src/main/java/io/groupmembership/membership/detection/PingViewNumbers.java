package io.groupmembership.membership.detection;

import io.groupmembership.membership.GroupKey;
import java.util.HashMap;
import java.util.Map;

/** The view numbers for pings. A group's number is kept while a member of the group is monitored. */
public final class PingViewNumbers {
    /** The data that the members of one group share. */
    public static final class ViewNumber {
        private long view;
        private final GroupKey name;
        private int members;

        private ViewNumber(GroupKey name) {
            this.name = name;
        }

        public long view() {
            return view;
        }
    }

    private final Map<GroupKey, ViewNumber> groups = new HashMap<>();

    /** Counts one more member of a group, and returns the group's shared view number. */
    public ViewNumber acquire(MonitoredMember member) {
        ViewNumber group = groups.computeIfAbsent(member.group(), ViewNumber::new);
        group.view = Math.max(group.view, member.view());
        group.members++;
        return group;
    }

    public void release(ViewNumber group) {
        if (--group.members == 0) {
            groups.remove(group.name);
        }
    }

    void update(GroupKey name, long view) {
        ViewNumber group = groups.get(name);
        if (group != null) {
            group.view = Math.max(group.view, view);
        }
    }
}
