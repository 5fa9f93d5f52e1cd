package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How far one revision of a workload is in its trial.
 *
 * @param id the same for all pods of one template
 * @param name for people
 * @param phase one of the constants
 * @param since when the phase began
 * @param attempts how many trials have begun
 * @param crashes how many of them the program has ended early
 * @param failures how often the revision has failed
 * @param pod the one that is on trial, or whose deletion starts another trial
 * @param message why the last trial has ended
 * @param trialSeconds how long it has led until it passed
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RevisionStatus(
        String id,
        String workload,
        String name,
        String phase,
        @JsonFormat(shape = JsonFormat.Shape.STRING) Instant since,
        int attempts,
        int crashes,
        int failures,
        @Nullable TrialPod pod,
        @Nullable String message,
        @Nullable Long trialSeconds) {
    public static final String UNTRIED = "Untried";

    /** A pod is chosen, and the old leader is asked to stop. */
    public static final String WAITING = "Waiting";

    public static final String LEADING = "Leading";
    public static final String FAILED = "Failed";
    public static final String PASSED = "Passed";

    /** It gets no trial, and waits until the pods of the present revision are gone. */
    public static final String PREVIEW = "Preview";

    /** It was a preview, and is one again if those pods come back soon. */
    public static final String PROMOTED = "Promoted";

    /** The most that a Group lists. */
    public static final int MAX = 100;

    /** A pod, as it was when the phase began. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record TrialPod(String name, String uid, long token, int restarts, int sidecarRestarts) {}
}
