/** Decides which member should own which shard. */
@NullMarked
package io.groupmembership.membership.shards;

import org.jspecify.annotations.NullMarked;
