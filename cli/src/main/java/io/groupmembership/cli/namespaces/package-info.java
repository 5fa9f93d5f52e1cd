/** The commands for those who share a cluster between namespaces. */
@NullMarked
package io.groupmembership.cli.namespaces;

import org.jspecify.annotations.NullMarked;
