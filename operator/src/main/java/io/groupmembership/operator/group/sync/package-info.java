/** Sends what a Group requests to the nodes, and polls them for what their change stream does not report. */
@NullMarked
package io.groupmembership.operator.group.sync;

import org.jspecify.annotations.NullMarked;
