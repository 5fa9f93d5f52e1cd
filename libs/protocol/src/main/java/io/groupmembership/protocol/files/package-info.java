/** How the nodes and {@code gm} create data directories. */
@NullMarked
package io.groupmembership.protocol.files;

import org.jspecify.annotations.NullMarked;
