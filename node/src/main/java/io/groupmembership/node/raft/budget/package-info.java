/** Keeps the replicated state small enough for the heap and the volume of every node. */
@NullMarked
package io.groupmembership.node.raft.budget;

import org.jspecify.annotations.NullMarked;
