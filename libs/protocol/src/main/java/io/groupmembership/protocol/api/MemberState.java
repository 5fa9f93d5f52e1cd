package io.groupmembership.protocol.api;

/**
 * What a member is doing, and so whether it gets traffic. All tools and the page use these words, and all Java code
 * decides both questions here.
 */
public enum MemberState {
    /** It is missing heartbeats, and is removed if that goes on. No view says this, only {@link SilentMembers}. */
    SILENT("silent"),
    NOT_READY("not ready"),
    DRAINED("drained"),
    LEADING("leading"),
    /** Its command runs only while it leads, and it waits for the lead. */
    STANDING_BY("standing by"),
    SERVING("serving"),
    /** It has the lead, but can't do the work. No view says this, only {@link GroupProblems}. */
    UNAVAILABLE("unavailable");

    private final String words;

    MemberState(String words) {
        this.words = words;
    }

    /** @param standby whether its command runs only while it leads; until then, nobody asks whether it is ready */
    public static MemberState of(boolean leads, boolean drained, boolean ready, boolean standby) {
        if (drained) {
            return DRAINED;
        }
        if (standby && !leads) {
            return STANDING_BY;
        }
        if (!ready) {
            return NOT_READY;
        }
        return leads ? LEADING : SERVING;
    }

    /**
     * Whether a member's command runs only while it leads. A standby that joined below format level 8 is not marked, but only a standby stays in
     * line for the lead while it is not ready.
     */
    public static boolean isStandby(boolean marked, boolean ready, long leadOrder) {
        return marked || (!ready && leadOrder > 0);
    }

    /**
     * Adds what no view says to a state from {@link #of}.
     *
     * @param silent whether the member is missing heartbeats
     * @param leadStopped whether a problem of its group {@linkplain GroupProblems.GroupProblem#stopsLead stops the lead}
     */
    public MemberState withHealth(boolean silent, boolean leadStopped) {
        if (silent) {
            return SILENT;
        }
        return this == LEADING && leadStopped ? UNAVAILABLE : this;
    }

    /** Whether a member gets traffic in this state from {@link #of}. {@link #withHealth} does not affect traffic. */
    public boolean getsTraffic() {
        return this == LEADING || this == SERVING;
    }

    /** Whether somebody should look at such a member. */
    public boolean isTrouble() {
        return this == SILENT || this == NOT_READY || this == DRAINED || this == UNAVAILABLE;
    }

    public String words() {
        return words;
    }
}
