/** The values of the key-value store: entries, conditions for writes, and changes with their positions. */
@NullMarked
package io.groupmembership.membership.kv;

import org.jspecify.annotations.NullMarked;
