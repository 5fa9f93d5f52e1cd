/** Reports changes of the leader and removals of members as Kubernetes events of the Group. */
@NullMarked
package io.groupmembership.operator.group.events;

import org.jspecify.annotations.NullMarked;
