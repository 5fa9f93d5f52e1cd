package io.groupmembership.sidecar.rules.membership;

import org.jspecify.annotations.Nullable;

/**
 * Decides what an event of the group's stream means for one incarnation of the member.
 *
 * <p>An incarnation leaves once and never comes back, so an event that reports this is always right. If a full view
 * does not list the incarnation, that only matters if the view is as new as what the member already knows: a node that
 * lags behind may not know the member yet.
 */
public sealed interface GroupEventDecision {
    /** The member is still in the group, and the view is up to date. */
    record Present(long view, @Nullable String leader) implements GroupEventDecision {}

    /** The agent knows this view already. */
    record Known() implements GroupEventDecision {}

    /** The member is out of the group since this view. The reason is one of the API's, or {@link #MISSING}. */
    record Gone(long view, String reason) implements GroupEventDecision {}

    /** Changes before this one are missing, so a full view is needed. */
    record Gap() implements GroupEventDecision {}

    /** The node's view is older than the one that the member knows. */
    record Outdated() implements GroupEventDecision {}

    /** The reason if a full view does not list the incarnation. */
    String MISSING = "missing";

    /**
     * @param incarnation the member's own
     * @param knownView the newest view in which the member has seen itself, or the one before its first
     */
    static GroupEventDecision of(GroupEvent event, long incarnation, long knownView) {
        String reason = event.leftReason();
        if (reason != null) {
            return new Gone(event.view(), reason);
        }
        if (event.full()) {
            if (event.listedIncarnation() == incarnation) {
                return event.view() < knownView ? new Outdated() : new Present(event.view(), event.leader());
            }
            if (event.listedIncarnation() > incarnation) {
                return new Gone(event.view(), "replaced");
            }
            return event.view() <= knownView ? new Outdated() : new Gone(event.view(), MISSING);
        }
        if (event.view() <= knownView) {
            return new Known();
        }
        return event.view() == knownView + 1 ? new Present(event.view(), event.leader()) : new Gap();
    }
}
