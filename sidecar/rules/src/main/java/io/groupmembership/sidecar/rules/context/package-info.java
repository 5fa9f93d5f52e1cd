/** What most parts of the rules are given: the settings, the timer, the log, the factory and the member. */
@NullMarked
package io.groupmembership.sidecar.rules.context;

import org.jspecify.annotations.NullMarked;
