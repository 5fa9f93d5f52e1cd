package io.groupmembership.sidecar.rules.settings;

import java.time.Duration;

/** The part of a check's options that matters here. */
public interface HealthCheckTiming {
    Duration interval();

    /** How many in a row make the member not ready. */
    int failures();

    /** How long the application may take until it first passes. */
    Duration start();
}
