/** Whether the application is ready, how long it has to stop, and its graceful shutdown. */
@NullMarked
package io.groupmembership.sidecar.rules.application;

import org.jspecify.annotations.NullMarked;
