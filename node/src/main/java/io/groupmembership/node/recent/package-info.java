/**
 * What this node has observed lately, outside the replicated state: changes, unavailable members, and groups that are
 * not working.
 */
@NullMarked
package io.groupmembership.node.recent;

import org.jspecify.annotations.NullMarked;
