/** Rewrites the command, probes and hooks of a pod that runs its command only while it leads. */
@NullMarked
package io.groupmembership.operator.injection.whileleader;

import org.jspecify.annotations.NullMarked;
