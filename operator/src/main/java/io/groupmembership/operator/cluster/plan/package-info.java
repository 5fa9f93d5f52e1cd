/** Decides the next step for a cluster from its observed state. Nothing here does I/O or reads a clock. */
@NullMarked
package io.groupmembership.operator.cluster.plan;

import org.jspecify.annotations.NullMarked;
