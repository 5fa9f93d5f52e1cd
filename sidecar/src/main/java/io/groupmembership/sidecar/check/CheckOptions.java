package io.groupmembership.sidecar.check;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.rules.settings.HealthCheckTiming;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The options of {@code --check}: how, and how often, the application is checked. */
public record CheckOptions(Target target, Duration interval, Duration timeout, int failures, Duration start)
        implements HealthCheckTiming {
    /** What the check calls or runs. */
    public sealed interface Target {
        /**
         * A GET request, which passes with a status of 2xx.
         *
         * @param path with the query
         * @param hostName for the Host header and the certificate, instead of the place's
         */
        record Http(boolean tls, HostPort place, String path, Optional<String> hostName, Optional<Path> ca)
                implements Target {}

        /** A TCP connection, which passes if it is accepted. */
        record Tcp(HostPort place) implements Target {}

        /** A shell command, which passes with an exit code of 0. */
        record Command(String script) implements Target {}

        /** A command that the launcher of a pod knows, and runs in the application's container. */
        record InLauncher() implements Target {}
    }
}
