/** Checks that the test of each Ratis patch fails without the patch. */
@NullMarked
package io.groupmembership.node.raft.patches;

import org.jspecify.annotations.NullMarked;
