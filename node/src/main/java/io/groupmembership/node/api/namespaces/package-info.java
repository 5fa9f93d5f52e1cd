/** What namespaces use, their limits, and their deletion. */
@NullMarked
package io.groupmembership.node.api.namespaces;

import org.jspecify.annotations.NullMarked;
