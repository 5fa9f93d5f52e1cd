/** Sends the requests of a mirror to the API server and to the nodes. */
@NullMarked
package io.groupmembership.operator.group.client;

import org.jspecify.annotations.NullMarked;
