/**
 * The heartbeat protocol, version 2: its datagrams of 80 bytes, their seal, and the keys for it.
 *
 * <p>Internal: public only for the product's other modules.
 */
@NullMarked
package io.groupmembership.protocol.heartbeat;

import org.jspecify.annotations.NullMarked;
