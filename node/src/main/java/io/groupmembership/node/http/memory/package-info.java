/** The memory quotas of all clients, and the buffers that their responses share. */
@NullMarked
package io.groupmembership.node.http.memory;

import org.jspecify.annotations.NullMarked;
