/** Sends the limits of namespaces to the nodes, and reports data that no allowed namespace owns. */
@NullMarked
package io.groupmembership.operator.namespace;

import org.jspecify.annotations.NullMarked;
