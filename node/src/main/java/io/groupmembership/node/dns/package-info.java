/** Keeps the addresses that a node depends on while DNS is down. */
@NullMarked
package io.groupmembership.node.dns;

import org.jspecify.annotations.NullMarked;
