/** Checks whether the application works. */
@NullMarked
package io.groupmembership.sidecar.check;

import org.jspecify.annotations.NullMarked;
