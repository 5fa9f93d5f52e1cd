/** All decisions of a member's agent, without threads, locks, clocks or I/O. */
@NullMarked
package io.groupmembership.sidecar.rules;

import org.jspecify.annotations.NullMarked;
