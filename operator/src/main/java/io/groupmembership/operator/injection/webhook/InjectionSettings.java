package io.groupmembership.operator.injection.webhook;

import io.groupmembership.operator.settings.DefaultImage;

/** @param sidecarImage the default if a cluster names none */
public record InjectionSettings(DefaultImage sidecarImage, boolean allowsKubeSystem) {}
