/** Groups, keys and leases for applications. Begin with {@link io.groupmembership.client.MembershipClient}. */
@NullMarked
package io.groupmembership.client;

import org.jspecify.annotations.NullMarked;
