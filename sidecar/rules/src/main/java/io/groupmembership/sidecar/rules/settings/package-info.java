/** The options that the rules depend on. */
@NullMarked
package io.groupmembership.sidecar.rules.settings;

import org.jspecify.annotations.NullMarked;
