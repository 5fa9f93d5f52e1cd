/** Limits connections and TLS handshakes, and paces the writes to each socket. */
@NullMarked
package io.groupmembership.node.http.connection;

import org.jspecify.annotations.NullMarked;
