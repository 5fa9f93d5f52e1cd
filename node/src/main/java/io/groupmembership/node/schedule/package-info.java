/** Runs periodic jobs. */
@NullMarked
package io.groupmembership.node.schedule;

import org.jspecify.annotations.NullMarked;
