/** Internal: how GM nodes and agents keep working while DNS is down. */
@NullMarked
package io.groupmembership.protocol.dns;

import org.jspecify.annotations.NullMarked;
