package io.groupmembership.e2e.kubernetes;

import java.time.Instant;

/** Something that one of our containers must not do, unless the test has declared it. */
sealed interface Incident {
    Run run();

    Instant time();

    /** One run of a container. A restart begins another run, which has another container id. */
    record Run(String namespace, String pod, String container, String containerId) {
        @Override
        public String toString() {
            return "container " + container + " of pod " + namespace + "/" + pod;
        }
    }

    /**
     * The container has restarted, or has failed.
     *
     * @param reason as the kubelet reports it, such as OOMKilled
     */
    record Exit(Run run, Instant time, int code, String reason) implements Incident {
        @Override
        public String toString() {
            return run + " exited with code " + code + " (" + reason + ") at " + time;
        }
    }

    record LoggedError(Run run, Instant time, String line) implements Incident {
        @Override
        public String toString() {
            return run + " logged an error at " + time;
        }
    }
}
