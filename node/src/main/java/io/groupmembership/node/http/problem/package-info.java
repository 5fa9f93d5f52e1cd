/** The errors of the API, as problem details (RFC 9457). */
@NullMarked
package io.groupmembership.node.http.problem;

import org.jspecify.annotations.NullMarked;
