package io.groupmembership.operator.injection.annotations;

import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.protocol.Durations;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A duration in an annotation, within limits that the sidecar accepts for all of its options. */
public final class DurationAnnotation {
    private static final Duration MIN = Duration.ofMillis(50);
    private static final Duration MAX = Duration.ofDays(1);

    private DurationAnnotation() {}

    /** Parses the duration. Returns empty if the annotation is absent. */
    public static Optional<Duration> read(Map<String, String> annotations, String key) throws AdmissionDeniedException {
        String text = annotations.get(key);
        if (text == null) {
            return Optional.empty();
        }
        try {
            Duration time = Duration.ofMillis(Durations.millis(text.strip()));
            if (time.compareTo(MIN) >= 0 && time.compareTo(MAX) <= 0) {
                return Optional.of(time);
            }
        } catch (IllegalArgumentException e) {
            // refused below
        }
        throw new AdmissionDeniedException(
                Reason.INVALID_ANNOTATION,
                "annotation " + key + " must be a duration from " + text(MIN) + " to " + text(MAX)
                        + ", such as 5s, not " + AdmissionDenial.quoted(text));
    }

    public static String text(Duration time) {
        return Durations.text(time.toMillis());
    }
}
