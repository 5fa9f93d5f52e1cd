/** {@code gm dns}: the members of groups as DNS records. */
@NullMarked
package io.groupmembership.cli.dns;

import org.jspecify.annotations.NullMarked;
