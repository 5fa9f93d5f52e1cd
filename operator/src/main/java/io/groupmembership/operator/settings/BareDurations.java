package io.groupmembership.operator.settings;

import java.util.List;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/** Finds durations of {@link OperatorSettings} that have no unit. They mean seconds, which their author may not know. */
public final class BareDurations {
    private BareDurations() {}

    public static List<String> warnings(Config config) {
        return Stream.of("gm.certificate-life", "gm.certificate-trust-wait", "gm.certificate-serve-wait")
                .flatMap(name -> config.getOptionalValue(name, String.class).stream()
                        .map(String::strip)
                        .filter(value -> value.matches("\\+?0*[1-9][0-9]*"))
                        .map(value -> name + "=" + value + " has no unit, so it means " + value
                                + " seconds: add s, m, h or d"))
                .toList();
    }
}
