/**
 * Requests and streams with failover, for any path of the API. {@code gm} and the operator use this package directly.
 * Applications use {@link io.groupmembership.client.MembershipClient}: this package may change in any release.
 */
@NullMarked
package io.groupmembership.client.http;

import org.jspecify.annotations.NullMarked;
