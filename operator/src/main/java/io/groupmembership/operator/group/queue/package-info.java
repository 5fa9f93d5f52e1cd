/** The rate-limited work queues that decide when a mirror writes, and their metrics. */
@NullMarked
package io.groupmembership.operator.group.queue;

import org.jspecify.annotations.NullMarked;
