/** The member's shards: what the application is promised, and what the nodes are told. */
@NullMarked
package io.groupmembership.sidecar.rules.shard;

import org.jspecify.annotations.NullMarked;
