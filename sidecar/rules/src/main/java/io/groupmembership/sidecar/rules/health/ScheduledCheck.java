package io.groupmembership.sidecar.rules.health;

import java.util.Optional;

/** The rules of a check that the caller runs, one attempt at a time. */
public interface ScheduledCheck {
    /** Returns whether the caller must run the check now. Report the result to {@link #onResult}. */
    boolean startIfDue();

    /** @param failure empty for a pass */
    void onResult(Optional<String> failure);
}
