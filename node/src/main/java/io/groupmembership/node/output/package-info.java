/** Keeps a node working while nobody reads its log. */
@NullMarked
package io.groupmembership.node.output;

import org.jspecify.annotations.NullMarked;
