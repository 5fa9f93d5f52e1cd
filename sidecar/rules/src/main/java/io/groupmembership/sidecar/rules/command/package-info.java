/** When the agent starts and stops its command, and when it exits. */
@NullMarked
package io.groupmembership.sidecar.rules.command;

import org.jspecify.annotations.NullMarked;
