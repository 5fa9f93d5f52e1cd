/** Decides which member should lead next, and when an older agent may give up the lead. */
@NullMarked
package io.groupmembership.membership.lead;

import org.jspecify.annotations.NullMarked;
