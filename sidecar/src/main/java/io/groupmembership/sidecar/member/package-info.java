/** Carries out what the rules decide about a membership: its requests to the nodes, its output and its records. */
@NullMarked
package io.groupmembership.sidecar.member;

import org.jspecify.annotations.NullMarked;
