/** When the application's health check runs, and what follows from its results. */
@NullMarked
package io.groupmembership.sidecar.rules.health;

import org.jspecify.annotations.NullMarked;
