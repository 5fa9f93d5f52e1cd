/** The probes, the preStop hooks and the trial of a pod whose command runs only while it leads. */
@NullMarked
package io.groupmembership.sidecar.rules.pod;

import org.jspecify.annotations.NullMarked;
