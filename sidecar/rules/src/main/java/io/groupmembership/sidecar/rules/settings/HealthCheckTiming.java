package io.groupmembership.sidecar.rules.settings;

import java.time.Duration;

/** The interval and the thresholds of the application's health check. */
public interface HealthCheckTiming {
    Duration interval();

    /** How many failures in a row make the member not ready. */
    int failures();

    /** How long the application may take until it first passes. */
    Duration start();
}
