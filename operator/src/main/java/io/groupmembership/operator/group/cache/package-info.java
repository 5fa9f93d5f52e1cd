/** Caches and indexes the Kubernetes objects that groups depend on. */
@NullMarked
package io.groupmembership.operator.group.cache;

import org.jspecify.annotations.NullMarked;
