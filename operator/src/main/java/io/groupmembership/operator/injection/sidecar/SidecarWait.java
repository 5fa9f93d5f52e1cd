package io.groupmembership.operator.injection.sidecar;

/** How the application is kept from calling a sidecar that does not answer yet. */
public enum SidecarWait {
    /** The sidecar's postStart hook holds the application back. */
    HOOK,
    /** The application starts at once. The launcher has opened the sidecar's port, so its first request waits. */
    FIRST_REQUEST,
    /**
     * A startup probe holds the application back. That takes a second longer, and each attempt that is too early causes
     * a Warning event. It suits a sidecar that starts slowly, because the kubelet does not delete a pod while a hook runs.
     */
    PROBE
}
