/**
 * The backup file of a cluster's state.
 *
 * <p>Internal: public only for the product's other modules.
 */
@NullMarked
package io.groupmembership.protocol.backup;

import org.jspecify.annotations.NullMarked;
