/** How the member joins, watches its own state, joins again after a removal, and leaves. */
@NullMarked
package io.groupmembership.sidecar.rules.membership;

import org.jspecify.annotations.NullMarked;
