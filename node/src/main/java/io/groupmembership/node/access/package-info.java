/**
 * Authentication and authorization of callers. Decisions are separate from their enforcement: an
 * {@link io.groupmembership.node.access.AccessAuthority} takes credentials and the attributes of a request and returns
 * an answer; the packages that serve requests enforce the answer.
 */
@NullMarked
package io.groupmembership.node.access;

import org.jspecify.annotations.NullMarked;
