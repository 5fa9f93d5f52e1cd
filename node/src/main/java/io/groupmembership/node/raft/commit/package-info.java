/** Lets many writes share a log entry, and many reads a read-index round. */
@NullMarked
package io.groupmembership.node.raft.commit;

import org.jspecify.annotations.NullMarked;
