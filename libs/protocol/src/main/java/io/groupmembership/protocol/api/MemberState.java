package io.groupmembership.protocol.api;

/** What a member is doing. All tools and the page use these words. */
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

    /** Whether somebody should look at such a member. */
    public boolean isTrouble() {
        return this == SILENT || this == NOT_READY || this == DRAINED || this == UNAVAILABLE;
    }

    public String words() {
        return words;
    }
}
