/** Runs periodic jobs. */
@NullMarked
package io.groupmembership.operator.schedule;

import org.jspecify.annotations.NullMarked;
