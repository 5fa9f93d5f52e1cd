/** Moves shards while this node leads. */
@NullMarked
package io.groupmembership.node.shards;

import org.jspecify.annotations.NullMarked;
