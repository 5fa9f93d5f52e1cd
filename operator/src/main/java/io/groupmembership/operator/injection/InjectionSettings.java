package io.groupmembership.operator.injection;

/** @param sidecarImage the default if a cluster names none */
public record InjectionSettings(String sidecarImage, boolean allowsKubeSystem) {}
