package io.groupmembership.operator.injection.annotations;

import java.util.List;

/**
 * An annotation that users may put on a member's pod. docs/reference/annotations.md is generated from {@link #ALL}.
 *
 * @param name without the prefix of the API group
 * @param value the possible values, or an example; Markdown
 * @param meaning Markdown, with links relative to that page
 */
record AnnotationDescription(String name, String value, String meaning) {
    static final List<AnnotationDescription> ALL = List.of(
            new AnnotationDescription(
                    "cluster",
                    "`NAME` or `NAMESPACE/NAME`",
                    "The [cluster](../pods.md#which-cluster) to join. The webhook adds it if it is missing."),
            new AnnotationDescription(
                    "containers",
                    "`a,b`",
                    "The containers that make up the member. Default: the one named by"
                            + " `kubectl.kubernetes.io/default-container`, or else the first; never a mesh's proxy."),
            new AnnotationDescription(
                    "port", "`\"8080\"`", "The application's port. Default: the first port that its container names."),
            new AnnotationDescription(
                    "host-ports",
                    "`\"7217,7218\"`",
                    "The sidecar's ports [on the host's network](../pods.md#the-hosts-network-and-kube-system)."),
            new AnnotationDescription("metadata", "`k=v,k=v`", "Metadata that others can read."),
            new AnnotationDescription(
                    "readiness",
                    "`none`, `joined` or `member`",
                    "With `joined`, the pod is ready only from its first join on. With `member`, it is ready only while it is a member. Default: `member` if the cluster's `spec.sidecar.readiness` says so; otherwise `joined` if the Group names a Service, or the cluster has `spec.sidecar.readyOnceJoined`; otherwise `none`."),
            new AnnotationDescription(
                    "wait-for-sidecar",
                    "`\"false\"`",
                    "The application starts without waiting for the sidecar, and [its first request waits](../pods.md#how-the-application-waits-for-the-sidecar) instead. Not with `run`."),
            new AnnotationDescription(
                    "lead",
                    "`ready`",
                    "The pod [leads](../pods.md#who-leads) and gets shards only while it is ready. With `run`, a leader that [stays unready](../leader-only.md#an-unready-leader) hands over."),
            new AnnotationDescription(
                    "priority",
                    "`\"10\"`",
                    "Of the pods that can lead, the one with the [largest number](../leading.md#priorities) is next."
                            + " It is read when the pod is created."),
            new AnnotationDescription(
                    "drain",
                    "`\"true\"`",
                    "The pod gets no more work and can't lead, but stays a member. Remove it to undo this."),
            new AnnotationDescription(
                    "pass-through",
                    "`\"true\"`",
                    "The application may [read other groups and use keys](../keys.md#on-kubernetes) through its"
                            + " sidecar."),
            new AnnotationDescription(
                    "run",
                    "`while-leader`",
                    "The container's command [runs only while the pod leads](../leader-only.md). The"
                            + " annotations for the command, trials, stops and checks require it."),
            new AnnotationDescription(
                    "command",
                    "a list in JSON",
                    "The image's [`ENTRYPOINT`](../charts.md#set-the-values), for a container without `command`. For several, an object with a list for each name."),
            new AnnotationDescription(
                    "trial",
                    "`\"true\"`, `\"false\"` or `wait`",
                    "Whether a new revision must pass a [trial](../trials.md) as the leader, or [waits](../trials.md#previews-and-canaries) until the old one is gone. Default: `\"true\"`, but `wait` for Argo Rollouts."),
            new AnnotationDescription(
                    "trial-time", "a duration", "How long its command must run and be ready. Default: `10s`."),
            new AnnotationDescription("trial-limit", "a duration", "How long it may lead until it has done so."),
            new AnnotationDescription(
                    "stop-time",
                    "a duration",
                    "The time between the stop signal and SIGKILL. It shrinks if it does not fit the lease. Default:"
                            + " `2s`."),
            new AnnotationDescription(
                    "stop-signal", "a signal's name", "Asks the command [to end](../stopping.md). Default: `TERM`."),
            new AnnotationDescription(
                    "stop-target", "`all` or `first`", "Which processes get that signal. Default: `all`."),
            new AnnotationDescription(
                    "stop-grace",
                    "a duration",
                    "A longer stop time for planned stops, such as a drain. It also works without `run`, for [the libraries](../elect-a-leader.md#long-jobs)."),
            new AnnotationDescription(
                    "stop-command",
                    "a list in JSON",
                    "A command that [runs in the member's container after each run](../leader-only.md#commands-as-checks-and-the-stop-command), to end work elsewhere."),
            new AnnotationDescription(
                    "check",
                    "an `http://`, `https://` or `tcp://` URL, or [a command](../leader-only.md#commands-as-checks-and-the-stop-command) as a list in JSON",
                    "The leader's sidecar checks it. If it fails, the command is stopped, and the lead moves on."),
            new AnnotationDescription(
                    "standby-check",
                    "an `http://`, `https://` or `tcp://` URL, or [a command](../leader-only.md#commands-as-checks-and-the-stop-command) as a list in JSON",
                    "The sidecar checks it while the command does not run. The pod [gets the lead only while that passes](../commands.md#only-a-fit-standby---standby-check), and [is not ready](../leader-only.md#fit-standbys) otherwise."
                            + " It shares the interval, timeout, host and CAs of `check`."),
            new AnnotationDescription("check-interval", "a duration", "The time between two checks. Default: `1s`."),
            new AnnotationDescription("check-timeout", "a duration", "How long a check may take. Default: `2s`."),
            new AnnotationDescription("check-failures", "a number", "How many failures in a row count. Default: `3`."),
            new AnnotationDescription(
                    "check-start",
                    "a duration",
                    "How long the command may take to pass its first check. Default: `30s`."),
            new AnnotationDescription(
                    "check-host",
                    "a host name",
                    "The name in the `Host` header and in the certificate. Default: the URL's host."),
            new AnnotationDescription(
                    "check-ca",
                    "a path in the application's container",
                    "The CAs to trust (PEM). The file must be in a volume. Default: Java's CAs."),
            new AnnotationDescription(
                    "on-fence",
                    "`notify`",
                    "The only possible value: the sidecar tells every process that asks or watches."),
            new AnnotationDescription("startup", "`member` or `agent`", "Accepted, but has no effect."));
}
