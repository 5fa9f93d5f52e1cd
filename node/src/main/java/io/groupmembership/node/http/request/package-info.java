/** Parses and validates the parts of a request: its path, query, headers and JSON. */
@NullMarked
package io.groupmembership.node.http.request;

import org.jspecify.annotations.NullMarked;
