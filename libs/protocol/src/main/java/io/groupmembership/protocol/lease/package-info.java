/**
 * The rules for leases. Time is an argument, in nanoseconds of a clock that includes suspension and is never adjusted.
 *
 * <p>The comments use these symbols: L is the duration of a member's lease, A that of a node's lease, and d the bound
 * on clock drift.
 *
 * <p>Internal: public only for the product's other modules.
 */
@NullMarked
package io.groupmembership.protocol.lease;

import org.jspecify.annotations.NullMarked;
