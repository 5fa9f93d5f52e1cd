/** Enforces authentication and authorization on HTTP requests. The decisions come from the package {@code access}. */
@NullMarked
package io.groupmembership.node.http.auth;

import org.jspecify.annotations.NullMarked;
