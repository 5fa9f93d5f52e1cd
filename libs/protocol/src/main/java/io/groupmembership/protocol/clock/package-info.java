/** The clock that leases are measured with, and the machine that it belongs to. */
@NullMarked
package io.groupmembership.protocol.clock;

import org.jspecify.annotations.NullMarked;
