/** Routes traffic to members and leaders, through EndpointSlices and the labels of the leader's pod. */
@NullMarked
package io.groupmembership.operator.group.traffic;

import org.jspecify.annotations.NullMarked;
