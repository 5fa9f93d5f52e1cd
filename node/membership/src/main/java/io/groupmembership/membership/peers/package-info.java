/** The messages that nodes exchange outside the log, and the quorum for linearizable reads. */
@NullMarked
package io.groupmembership.membership.peers;

import org.jspecify.annotations.NullMarked;
