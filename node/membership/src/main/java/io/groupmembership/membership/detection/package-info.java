/**
 * Detects crashed members, and ensures that no member is removed while it still believes in its membership.
 *
 * <p>{@link io.groupmembership.membership.detection.NodeMonitor} runs on each node, and monitors its members.
 * {@link io.groupmembership.membership.detection.NodeLiveness} and
 * {@link io.groupmembership.membership.detection.RemovalBatcher} run on the Raft leader, and act on the nodes' reports.
 * Time is an argument: nanoseconds of the node's own clock, which includes suspensions of the machine.
 */
@NullMarked
package io.groupmembership.membership.detection;

import org.jspecify.annotations.NullMarked;
