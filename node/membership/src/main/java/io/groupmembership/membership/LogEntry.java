package io.groupmembership.membership;

/**
 * A log entry.
 *
 * @param leader the nodeId of the leader that appended it
 * @param leaderMillis that node's clock time, in milliseconds since 1970; it is only displayed, and no rule uses it
 */
public record LogEntry(String leader, long leaderMillis, Batch batch) {}
