/** What the user gets from the agent: its messages and its exit codes. */
@NullMarked
package io.groupmembership.sidecar.rules.output;

import org.jspecify.annotations.NullMarked;
