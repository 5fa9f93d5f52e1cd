package io.groupmembership.sidecar.check;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.rules.settings.HealthCheckTiming;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** How to check the application. */
public record CheckOptions(Target target, Duration interval, Duration timeout, int failures, Duration start)
        implements HealthCheckTiming {
    /** What passes. */
    public sealed interface Target {
        /**
         * A status of 2xx.
         *
         * @param path with the query
         * @param hostName for the Host header and the certificate, instead of the place's
         */
        record Http(boolean tls, HostPort place, String path, Optional<String> hostName, Optional<Path> ca)
                implements Target {}

        /** An accepted connection. */
        record Tcp(HostPort place) implements Target {}

        /** An exit code of 0. */
        record Command(String script) implements Target {}
    }
}
