package io.groupmembership.protocol.api;

import org.jspecify.annotations.Nullable;

/**
 * How a group's members are monitored, and how large it may grow. Fields that are absent in a request get their
 * defaults.
 *
 * @param intervalMillis the time between two heartbeats, 100 to 60,000; 5,000 by default
 * @param misses how many unanswered heartbeats in a row count as a crash, 1 to 10; 3 by default
 * @param maxMembers how large the group may grow, 1 to 1,000,000; 100,000 by default
 * @param seats the number of nodes that monitor each member. In a request, 1 forbids three. In an answer it is 3, or
 *     absent for one
 * @param warning in an answer: why members have one seat, although the policy needs three
 * @param preempt whether a member with a higher priority takes the lead back. In an answer it is true, or absent
 * @param outlastMillis how long work goes on while all nodes are down, 10,000 to 420,000. It chooses intervalMillis and
 *     misses
 */
public record Policy(
        @Nullable Long intervalMillis,
        @Nullable Integer misses,
        @Nullable Integer maxMembers,
        @Nullable Integer seats,
        @Nullable String warning,
        @Nullable Boolean preempt,
        @Nullable Long outlastMillis) {}
