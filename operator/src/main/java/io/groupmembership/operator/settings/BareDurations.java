package io.groupmembership.operator.settings;

import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.List;
import org.eclipse.microprofile.config.Config;

/** Refuses durations of {@link OperatorSettings} that have no unit. They would mean seconds, which few authors know. */
public final class BareDurations {
    private BareDurations() {}

    /** @throws ConfigurationException with the name of the first one */
    public static void refuse(Config config) {
        for (String name : List.of("gm.certificate-life", "gm.certificate-trust-wait", "gm.certificate-serve-wait")) {
            config.getOptionalValue(name, String.class)
                    .map(String::strip)
                    .filter(value -> value.matches("\\+?0*[1-9][0-9]*"))
                    .ifPresent(value -> {
                        throw new ConfigurationException(name + "=" + value + " has no unit: add s, m, h or d");
                    });
        }
    }
}
