package io.groupmembership.operator.injection;

import java.util.List;

/**
 * An annotation that users may put on a member's pod. docs/reference/annotations.md is generated from {@link #ALL}.
 *
 * @param name without the prefix of the API group
 * @param value the possible values, or an example; Markdown
 * @param meaning Markdown, with links relative to that page
 */
record PodAnnotation(String name, String value, String meaning) {
    static final List<PodAnnotation> ALL = List.of(
            new PodAnnotation(
                    "cluster",
                    "`NAME` or `NAMESPACE/NAME`",
                    "The [cluster](../pods.md#which-cluster) to join. The webhook adds it if it is missing."),
            new PodAnnotation(
                    "containers",
                    "`a,b`",
                    "The containers that make up the member. Default: the one named by"
                            + " `kubectl.kubernetes.io/default-container`, or else the first."),
            new PodAnnotation(
                    "port", "`\"8080\"`", "The application's port. Default: the first port that its container names."),
            new PodAnnotation(
                    "host-ports",
                    "`\"7217,7218\"`",
                    "The sidecar's ports [on the host's network](../pods.md#the-hosts-network-and-kube-system)."),
            new PodAnnotation("metadata", "`k=v,k=v`", "Metadata that others can read."),
            new PodAnnotation(
                    "readiness",
                    "`none` or `member`",
                    "With `member`, the pod is ready only while it is a member. Default: the cluster's `spec.sidecar.readiness`."),
            new PodAnnotation(
                    "lead",
                    "`ready`",
                    "The pod [leads](../pods.md#who-leads) and gets shards only while it is ready. With `run`, a leader that [stays unready](../charts.md#an-unready-leader) hands over."),
            new PodAnnotation(
                    "priority",
                    "`\"10\"`",
                    "Of the pods that can lead, the one with the [largest number](../leading.md#priorities) is next."
                            + " It is read when the pod is created."),
            new PodAnnotation(
                    "drain",
                    "`\"true\"`",
                    "The pod gets no more work and can't lead, but stays a member. Remove it to undo this."),
            new PodAnnotation(
                    "pass-through",
                    "`\"true\"`",
                    "The application may [read other groups and use keys](../clients.md#on-kubernetes) through its"
                            + " sidecar."),
            new PodAnnotation(
                    "run",
                    "`while-leader`",
                    "The container's command [runs only while the pod leads](../pods.md#run-only-on-the-leader). The"
                            + " annotations for the command, trials, stops and checks require it."),
            new PodAnnotation(
                    "command",
                    "a list in JSON",
                    "The image's [`ENTRYPOINT`](../charts.md#set-the-values), for a container without `command`. For several, an object with a list for each name."),
            new PodAnnotation(
                    "trial",
                    "`\"true\"`, `\"false\"` or `wait`",
                    "Whether a new revision must pass a [trial](../charts.md#the-trial) as the leader, or [waits](../charts.md#previews-and-canaries) until the old one is gone."),
            new PodAnnotation(
                    "trial-time", "a duration", "How long its command must run and be ready. Default: `10s`."),
            new PodAnnotation("trial-limit", "a duration", "How long it may lead until it has done so."),
            new PodAnnotation(
                    "stop-time",
                    "a duration",
                    "The time between the stop signal and SIGKILL. It shrinks if it does not fit the lease. Default:"
                            + " `2s`."),
            new PodAnnotation(
                    "stop-signal", "a signal's name", "Asks the command [to end](../stopping.md). Default: `TERM`."),
            new PodAnnotation("stop-target", "`all` or `first`", "Which processes get that signal. Default: `all`."),
            new PodAnnotation(
                    "stop-grace",
                    "a duration",
                    "A longer stop time for planned stops, such as a drain. It also works without `run`, for [the libraries](../elect-a-leader.md#long-jobs)."),
            new PodAnnotation(
                    "check",
                    "an `http://`, `https://` or `tcp://` URL",
                    "The leader's sidecar checks it. If it fails, the command is stopped, and the lead moves on."),
            new PodAnnotation("check-interval", "a duration", "The time between two checks. Default: `1s`."),
            new PodAnnotation("check-timeout", "a duration", "How long a check may take. Default: `2s`."),
            new PodAnnotation("check-failures", "a number", "How many failures in a row count. Default: `3`."),
            new PodAnnotation(
                    "check-start",
                    "a duration",
                    "How long the command may take to pass its first check. Default: `30s`."),
            new PodAnnotation(
                    "check-host",
                    "a host name",
                    "The name in the `Host` header and in the certificate. Default: the URL's host."),
            new PodAnnotation(
                    "check-ca",
                    "a path in the application's container",
                    "The CAs to trust (PEM). The file must be in a volume. Default: Java's CAs."),
            new PodAnnotation(
                    "on-fence",
                    "`notify`",
                    "The only possible value: the sidecar tells every process that asks or watches."),
            new PodAnnotation("startup", "`member` or `agent`", "Accepted, but has no effect."));
}
