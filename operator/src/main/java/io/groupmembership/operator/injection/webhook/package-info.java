/** Serves the admission webhook: decides about each pod or Service, and returns a JSON patch or a denial. */
@NullMarked
package io.groupmembership.operator.injection.webhook;

import org.jspecify.annotations.NullMarked;
