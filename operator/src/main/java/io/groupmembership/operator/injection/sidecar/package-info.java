/** Checks that a pod can have a sidecar, and builds the sidecar's container from the pod's options. */
@NullMarked
package io.groupmembership.operator.injection.sidecar;

import org.jspecify.annotations.NullMarked;
