package io.groupmembership.cli.kubernetes;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.show.DurationText;
import java.time.Duration;

/** Tells the operator which node to recover a cluster from, and reports its progress. */
record ForcedRecovery(ClusterPoller watch) {
    /**
     * Returns the cluster when it is ready again.
     *
     * @param before the cluster as it was when the node was chosen
     */
    ClusterObject run(ClusterObject before, String survivor, Duration timeout) throws InterruptedException {
        // this fails if the cluster has changed since the choice, or if the kubeconfig now points to another one
        watch.kubectl(
                "annotate",
                "--overwrite",
                "--resource-version=" + before.metadata().resourceVersion(),
                ClusterObject.RECOVER_FROM + "=" + survivor);
        watch.markReported(before.ready().message());
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        boolean begun = false;
        while (System.nanoTime() - deadlineNanos < 0) {
            ClusterObject seen = watch.poll(deadlineNanos);
            begun = seen.status().recoveryEpoch() > before.status().recoveryEpoch();
            if (!seen.isToBeRecovered() && !begun) {
                throw new CliFailure(
                        ExitCode.ERROR,
                        "not recovered: a majority is back, or somebody removed the annotation: "
                                + seen.ready().message());
            }
            if (!seen.isToBeRecovered() && seen.ready().status().equals("True")) {
                return seen;
            }
            watch.report(seen.ready().message());
        }
        String late = "after " + DurationText.of(timeout.toMillis()) + ": " + watch.lastReport();
        if (begun) {
            throw new CliFailure(ExitCode.UNAVAILABLE, "not ready " + late + "; the operator continues by itself");
        }
        watch.kubectl("annotate", ClusterObject.RECOVER_FROM + "-");
        throw new CliFailure(ExitCode.UNAVAILABLE, "not started, so it was cancelled " + late);
    }
}
