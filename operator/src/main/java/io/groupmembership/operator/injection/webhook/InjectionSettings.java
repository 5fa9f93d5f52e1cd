package io.groupmembership.operator.injection.webhook;

import io.groupmembership.operator.settings.DefaultImage;

/**
 * The operator's settings that affect injection.
 *
 * @param sidecarImage the default if a cluster names none
 */
public record InjectionSettings(DefaultImage sidecarImage, boolean allowsKubeSystem) {}
