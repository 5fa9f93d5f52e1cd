/**
 * The rules for leases. Time is an argument, in nanoseconds of a clock that includes suspension and is never adjusted.
 *
 * <p>Internal: public only for the product's other modules.
 */
@NullMarked
package io.groupmembership.protocol.lease;

import org.jspecify.annotations.NullMarked;
