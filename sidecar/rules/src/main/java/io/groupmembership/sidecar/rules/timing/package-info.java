/** The current time and the next wake-up, and when a request is sent or retried. */
@NullMarked
package io.groupmembership.sidecar.rules.timing;

import org.jspecify.annotations.NullMarked;
