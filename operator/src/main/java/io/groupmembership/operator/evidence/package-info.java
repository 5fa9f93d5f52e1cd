/** Reports to the nodes what Kubernetes knows about pods: their labels, their readiness, and which have ended. */
@NullMarked
package io.groupmembership.operator.evidence;

import org.jspecify.annotations.NullMarked;
