package io.groupmembership.operator.injection.sidecar;

/** How the kubelet is made to start the application only once the sidecar answers. */
public enum SidecarWait {
    /**
     * By the sidecar's postStart hook. The images of earlier releases lack its program. It does not suit a sidecar that
     * starts slowly either, because the kubelet does not delete a pod while a hook runs.
     */
    HOOK,
    /** By a startup probe. That takes a second longer, and each attempt that is too early causes a Warning event. */
    PROBE,
    /** Not at all: an older sidecar's probe is not needed, or would never pass. */
    NONE
}
