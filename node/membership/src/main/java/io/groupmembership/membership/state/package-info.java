/**
 * The replicated state. {@code MembershipState} is the entry point; the other classes fall into four kinds:
 *
 * <ul>
 *   <li>tables, histories and caches hold the data;
 *   <li>rules apply commands to them;
 *   <li>codecs write and read snapshots;
 *   <li>public readers, such as {@code KeyWatchCursor} and {@code StateSizeEstimator}, answer queries.
 * </ul>
 *
 * <p>They share one package so that the mutable tables can be package-private. Other packages can change the state only
 * by applying a log entry.
 */
@NullMarked
package io.groupmembership.membership.state;

import org.jspecify.annotations.NullMarked;
