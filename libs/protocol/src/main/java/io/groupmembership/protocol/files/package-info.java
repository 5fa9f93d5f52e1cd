/**
 * How the nodes and {@code gm} create data directories, and write their files.
 *
 * <p>Internal: public only for the product's other modules.
 */
@NullMarked
package io.groupmembership.protocol.files;

import org.jspecify.annotations.NullMarked;
