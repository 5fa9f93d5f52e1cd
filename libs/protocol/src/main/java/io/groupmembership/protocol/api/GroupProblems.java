package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why the work of groups is not being done, as far as one node knows.
 *
 * @param problems the first 1,000 of the total: critical ones first, and then the oldest
 */
public record GroupProblems(int total, List<GroupProblem> problems) {

    /**
     * A group has at most one problem with its lead, and one with its shards.
     *
     * @param work lead or shards
     * @param severity critical if work is not being done; otherwise warning or info
     * @param reason one word in CamelCase; later releases may add others
     * @param incarnation the incarnation of the member that has the problem, if there is one
     * @param since RFC 3339, UTC
     */
    public record GroupProblem(
            String namespace,
            String group,
            String work,
            String severity,
            String reason,
            String detail,
            @Nullable Long incarnation,
            String since) {

        public static final String LEAD = "lead";
        public static final String SHARDS = "shards";

        /** The group is known to have this work, and no reachable member does it. */
        public static final String CRITICAL = "critical";

        /** The work may go on, or the group may not use its leader. */
        public static final String WARNING = "warning";

        /** Nothing is wrong. */
        public static final String INFO = "info";

        public GroupProblem withSince(String time) {
            return new GroupProblem(namespace, group, work, severity, reason, detail, incarnation, time);
        }

        /** Whether the group needs a leader, and has none that works. */
        public boolean stopsLead() {
            return work.equals(LEAD) && severity.equals(CRITICAL);
        }
    }
}
