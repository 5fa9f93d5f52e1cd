/** Detects that this node is running but makes no progress. */
@NullMarked
package io.groupmembership.node.raft.progress;

import org.jspecify.annotations.NullMarked;
