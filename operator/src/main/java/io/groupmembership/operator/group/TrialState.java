package io.groupmembership.operator.group;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/**
 * How far a pod is in its trial. It is kept in an annotation, so that another operator can go on.
 *
 * @param since when the phase began
 * @param restarts of the pod's containers when the trial began
 */
record TrialState(Phase phase, Instant since, int restarts) {
    enum Phase {
        UNTRIED,
        /** It is chosen, and the old leader is asked to stop. */
        WAITING,
        LEADING,
        /** It has lost the lead. The kubelet's report of the cause may still be on its way. */
        LOST,
        /** In the annotation, the reason follows. */
        FAILED,
        /** It, or another pod of its revision. */
        PASSED;

        boolean isUnderWay() {
            return this == WAITING || this == LEADING || this == LOST;
        }
    }

    static TrialState of(Phase phase) {
        return new TrialState(phase, Instant.EPOCH, 0);
    }

    /** Whatever can't be read counts as untried. */
    static TrialState parse(String text) {
        String[] words = text.split(" ", -1);
        try {
            Phase phase = Phase.valueOf(words[0].toUpperCase(Locale.ROOT));
            return phase.isUnderWay()
                    ? new TrialState(phase, Instant.parse(words[1]), Integer.parseInt(words[2]))
                    : of(phase);
        } catch (IllegalArgumentException | DateTimeException | IndexOutOfBoundsException e) {
            return of(Phase.UNTRIED);
        }
    }

    String text() {
        String word = phase == Phase.UNTRIED ? "" : phase.name().toLowerCase(Locale.ROOT);
        return phase.isUnderWay() ? word + " " + since.truncatedTo(ChronoUnit.MILLIS) + " " + restarts : word;
    }

    TrialState next(Phase next, Instant now) {
        return new TrialState(next, now, restarts);
    }
}
