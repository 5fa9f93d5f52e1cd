package io.groupmembership.operator.injection.webhook;

import io.groupmembership.operator.settings.DefaultImage;

/**
 * The operator's settings that affect injection.
 *
 * @param sidecarImage the image to use if a cluster specifies none
 */
public record InjectionSettings(DefaultImage sidecarImage, boolean allowsKubeSystem) {}
