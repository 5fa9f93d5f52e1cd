/**
 * The files that define a node's cluster, written when a cluster is created outside Kubernetes.
 *
 * <p>Internal: public only for the product's other modules.
 */
@NullMarked
package io.groupmembership.protocol.cluster;

import org.jspecify.annotations.NullMarked;
