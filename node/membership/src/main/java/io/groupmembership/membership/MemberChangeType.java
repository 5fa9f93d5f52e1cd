package io.groupmembership.membership;

import java.util.Locale;

/**
 * What happened to a member, or to its lead. The names appear in the API, and snapshots store the ordinals, so add new
 * constants at the end.
 */
public enum MemberChangeType {
    CRASHED("crashed", "crashed"),
    EVICTED("was evicted", "were evicted"),
    REPLACED("was replaced", "were replaced"),
    LEFT("left", "left"),
    DRAINED("was drained", "were drained"),
    NOT_READY("became not ready", "became not ready"),
    GAVE_UP("gave up the lead", "gave up the lead"),
    JOINED("joined", "joined"),
    UNDRAINED("is no longer drained", "are no longer drained"),
    READY("became ready", "became ready"),
    IN_LINE("got a new token", "got new tokens"),
    DESCRIBED("changed its metadata", "changed their metadata"),
    /** The member has changed, but how is not known. */
    CHANGED("changed", "changed"),
    RECOVERED("lost its token in a forced recovery", "lost their tokens in a forced recovery"),
    RESTORED("led in the backup that the cluster was restored from", "led in the backup"),
    /**
     * This and the next two give the member's state when the kind of change is unknown. It may have been in that state
     * before.
     */
    IS_DRAINED("is drained", "are drained"),
    IS_NOT_READY("is not ready", "are not ready"),
    IS_READY("is ready", "are ready"),
    ASKED_TO_YIELD("was asked to hand over the lead", "were asked to hand over the lead"),
    HANDED_OVER("handed over the lead on request", "handed over the lead on request"),
    PASSED_OVER("was passed over for the lead", "were passed over for the lead");

    private final String singular;
    private final String plural;

    MemberChangeType(String singular, String plural) {
        this.singular = singular;
        this.plural = plural;
    }

    public static MemberChangeType of(LeaveReason reason) {
        return switch (reason) {
            case LEFT -> LEFT;
            case CRASHED -> CRASHED;
            case EVICTED -> EVICTED;
            case REPLACED -> REPLACED;
        };
    }

    /** Returns the most important difference between two versions of a member. */
    public static MemberChangeType between(Member before, Member after) {
        LeadEligibility was = before.eligibility();
        LeadEligibility is = after.eligibility();
        if (was.drained() != is.drained()) {
            return is.drained() ? DRAINED : UNDRAINED;
        }
        if (was.unready() != is.unready()) {
            return is.unready() ? NOT_READY : READY;
        }
        if (was.order() != is.order() && was.yields()) {
            return HANDED_OVER;
        }
        if (was.order() != is.order()) {
            return is.order() == LeadEligibility.NEVER ? GAVE_UP : IN_LINE;
        }
        return before.spec().equals(after.spec()) ? CHANGED : DESCRIBED;
    }

    /** Returns the name that the API uses. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the phrase that follows the members' names, in the singular or the plural. */
    public String phrase(int members) {
        return members == 1 ? singular : plural;
    }
}
