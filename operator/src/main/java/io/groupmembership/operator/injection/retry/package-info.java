/** Makes Kubernetes try again to create the pods that the webhook has refused. */
@NullMarked
package io.groupmembership.operator.injection.retry;

import org.jspecify.annotations.NullMarked;
