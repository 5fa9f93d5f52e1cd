package io.groupmembership.sidecar.rules.settings;

import java.util.Locale;
import java.util.Optional;

/** What the agent does to its command when the member's lease has run out, in addition to reporting it. */
public enum FenceAction {
    NOTIFY,
    /** Sends one signal when the member is fenced, and another when it is a member again. */
    SIGNAL,
    /** Stops the command and the agent. */
    STOP;

    public static Optional<FenceAction> ofWord(String word) {
        for (FenceAction one : values()) {
            if (one.name().toLowerCase(Locale.ROOT).equals(word)) {
                return Optional.of(one);
            }
        }
        return Optional.empty();
    }
}
