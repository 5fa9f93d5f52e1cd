/** The entry point of every request to the client port. The packages below have the parts that all requests share. */
@NullMarked
package io.groupmembership.node.http;

import org.jspecify.annotations.NullMarked;
