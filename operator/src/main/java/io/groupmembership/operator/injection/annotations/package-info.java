/** Reads and validates the label and annotations of a member's pod. */
@NullMarked
package io.groupmembership.operator.injection.annotations;

import org.jspecify.annotations.NullMarked;
