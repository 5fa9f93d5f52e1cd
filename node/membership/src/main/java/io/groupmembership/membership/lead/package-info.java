/** Decides which member should lead next. */
@NullMarked
package io.groupmembership.membership.lead;

import org.jspecify.annotations.NullMarked;
