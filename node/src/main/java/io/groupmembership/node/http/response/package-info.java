/** Sends large bodies and problems, and cleans up when a response is over. */
@NullMarked
package io.groupmembership.node.http.response;

import org.jspecify.annotations.NullMarked;
