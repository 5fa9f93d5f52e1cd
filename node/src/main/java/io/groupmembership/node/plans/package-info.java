/** Moves shards and the lead of groups while this node leads. */
@NullMarked
package io.groupmembership.node.plans;

import org.jspecify.annotations.NullMarked;
