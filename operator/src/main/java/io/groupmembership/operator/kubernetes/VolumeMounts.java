package io.groupmembership.operator.kubernetes;

import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;

/** Creates the volume mounts of the nodes and the sidecars. */
public final class VolumeMounts {
    private VolumeMounts() {}

    public static VolumeMount readOnly(String volume, String path) {
        return new VolumeMountBuilder()
                .withName(volume)
                .withMountPath(path)
                .withReadOnly(true)
                .build();
    }
}
