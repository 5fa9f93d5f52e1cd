package io.groupmembership.operator.injection;

import io.groupmembership.operator.injection.Refusal.Reason;
import io.groupmembership.protocol.Durations;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A duration in an annotation, within limits that the sidecar accepts for all of its options. */
final class DurationAnnotation {
    private static final Duration LEAST = Duration.ofMillis(50);
    private static final Duration MOST = Duration.ofDays(1);

    private DurationAnnotation() {}

    /** Empty if the annotation is absent. */
    static Optional<Duration> read(Map<String, String> annotations, String key) throws RefusedException {
        String text = annotations.get(key);
        if (text == null) {
            return Optional.empty();
        }
        try {
            Duration time = Duration.ofMillis(Durations.millis(text.strip()));
            if (time.compareTo(LEAST) >= 0 && time.compareTo(MOST) <= 0) {
                return Optional.of(time);
            }
        } catch (IllegalArgumentException e) {
            // refused below
        }
        throw new RefusedException(
                Reason.INVALID_ANNOTATION,
                "annotation " + key + " must be a duration from " + text(LEAST) + " to " + text(MOST)
                        + ", such as 5s, not " + Refusal.quoted(text));
    }

    static String text(Duration time) {
        return Durations.text(time.toMillis());
    }
}
