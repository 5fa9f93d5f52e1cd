package io.groupmembership.node.watch;

import io.vertx.core.buffer.Buffer;

/**
 * One or more encoded events, shared by all their receivers.
 *
 * @param first the number of the first event: the frame fits a watcher of a group that has the previous view
 * @param number the watcher's position after it: a view number, or a log index
 * @param events the number of events
 */
record EventFrame(long first, long number, Buffer bytes, int events) {}
