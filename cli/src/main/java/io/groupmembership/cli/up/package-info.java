/** The commands {@code gm up}, {@code down} and {@code status}, which supervise a cluster on this machine. */
@NullMarked
package io.groupmembership.cli.up;

import org.jspecify.annotations.NullMarked;
