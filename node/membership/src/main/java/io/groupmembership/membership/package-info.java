/**
 * The values that the cluster's state machine takes and returns: commands, results, members and views.
 *
 * <p>Neither this package nor those below it use I/O, threads or clocks. So the same commands in the same order give
 * the same state on every node, and in a simulator.
 */
@NullMarked
package io.groupmembership.membership;

import org.jspecify.annotations.NullMarked;
