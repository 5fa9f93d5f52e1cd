package io.groupmembership.membership;

import java.util.List;

/**
 * Requests of many clients that one node proposes as one log entry.
 *
 * <p>The node may send the same batch several times, across changes of leader. Origin and sequence identify it, so that
 * it is applied once (Ongaro's dissertation, section 6.3).
 *
 * @param origin a random number that the node generated when it started
 * @param sequence counts the batches of this origin
 * @param lowestPending all batches of this origin below this are done: their results can be dropped
 */
public record Batch(long origin, long sequence, long lowestPending, List<CommandRequest> requests) {}
