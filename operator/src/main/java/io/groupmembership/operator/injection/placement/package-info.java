/** Chooses the cluster that a pod joins, so that all pods of a group join the same one. */
@NullMarked
package io.groupmembership.operator.injection.placement;

import org.jspecify.annotations.NullMarked;
