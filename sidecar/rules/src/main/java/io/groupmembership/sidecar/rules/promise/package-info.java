/**
 * What the agent may promise to its application, and when it has those promises back. The comments use the symbols of
 * {@link io.groupmembership.protocol.lease}. A <em>reader</em> is a client of the agent that asks whether its member
 * leads, or which shards it owns.
 */
@NullMarked
package io.groupmembership.sidecar.rules.promise;

import org.jspecify.annotations.NullMarked;
