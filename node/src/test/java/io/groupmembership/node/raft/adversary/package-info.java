/** Disturbs real Raft servers message by message, and checks Raft's own rules. */
@NullMarked
package io.groupmembership.node.raft.adversary;

import org.jspecify.annotations.NullMarked;
