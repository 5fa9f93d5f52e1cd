/** The member's own state, its lease and its lead, and the early release of a lease. */
@NullMarked
package io.groupmembership.sidecar.rules.lease;

import org.jspecify.annotations.NullMarked;
