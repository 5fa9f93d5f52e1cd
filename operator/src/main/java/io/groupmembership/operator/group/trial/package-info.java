/** Tries out a new revision of a workload as the leader, and gives the lead back to the old one if it fails. */
@NullMarked
package io.groupmembership.operator.group.trial;

import org.jspecify.annotations.NullMarked;
