/** Reads request bodies into memory, within limits on their size and time. */
@NullMarked
package io.groupmembership.node.http.body;

import org.jspecify.annotations.NullMarked;
