/** Builds the Kubernetes objects that a cluster's nodes need: the StatefulSet, Services, bindings and Secrets. */
@NullMarked
package io.groupmembership.operator.cluster.manifests;

import org.jspecify.annotations.NullMarked;
