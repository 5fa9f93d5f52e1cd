/** Keeps work away from members that are in the view, but can't do it. */
@NullMarked
package io.groupmembership.membership.availability;

import org.jspecify.annotations.NullMarked;
