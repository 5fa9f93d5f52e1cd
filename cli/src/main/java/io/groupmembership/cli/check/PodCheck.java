package io.groupmembership.cli.check;

import static io.groupmembership.cli.check.KubernetesCheck.MAX_NAMED;
import static io.groupmembership.cli.check.KubernetesCheck.firstNames;

import io.groupmembership.cli.kubernetes.Kubectl;
import io.groupmembership.cli.show.Plural;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks whether labelled pods are created, get their sidecar and start. */
final class PodCheck {
    private static final String SIDECAR = "groupmembership";

    /** Their controllers back off for up to 1,000 s, but try again as soon as the object changes. */
    private static final Set<String> SLOW_TO_RETRY = Set.of("replicaset", "statefulset", "daemonset");

    private final Kubectl kubectl;
    private final Map<String, AllowedNamespacesSpec> allowed;
    private final List<Finding> findings;

    /**
     * @param allowed whom each cluster serves, by NAMESPACE/NAME
     * @param findings the list to which the check adds its findings
     */
    PodCheck(Kubectl kubectl, Map<String, AllowedNamespacesSpec> allowed, List<Finding> findings) {
        this.allowed = allowed;
        this.kubectl = kubectl;
        this.findings = findings;
    }

    void run() {
        checkPods();
        checkRefusedPods();
        checkLabelsWithoutEffect();
    }

    /**
     * A pod with the label.
     *
     * @param waitsFor why its first waiting container waits; empty if none does
     * @param joins the group that its sidecar joins
     * @param isCurrent whether a webhook of 0.6.0 or later has injected its sidecar
     * @param cluster its annotation of that name; empty once the pod has ended
     */
    private record Pod(
            String name,
            boolean hasSidecar,
            String waitsFor,
            String label,
            String joins,
            boolean isCurrent,
            String cluster) {
        private static final String FORMAT = "jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name}"
                + "|{.spec.initContainers[*].name}|{.status.initContainerStatuses[*].state.waiting.reason}"
                + " {.status.containerStatuses[*].state.waiting.reason}"
                + "|{.metadata.labels.groupmembership\\.io/group}"
                + "|{.spec.initContainers[?(@.name==\"" + SIDECAR + "\")].env[?(@.name==\"GM_GROUP\")].value}"
                + "|{.spec.initContainers[?(@.name==\"" + SIDECAR
                + "\")].env[?(@.name==\"GROUPMEMBERSHIP_INJECTED\")].value}"
                + "|{.metadata.annotations.groupmembership\\.io/cluster}|{.status.phase}{\"\\n\"}{end}";

        static Pod parse(String line) {
            String[] fields = line.split("[|]", -1);
            return new Pod(
                    fields[0],
                    List.of(fields[1].split(" ", -1)).contains(SIDECAR),
                    fields[2].strip().replaceFirst(" .*", ""),
                    fields[3],
                    fields[4],
                    !fields[5].isEmpty(),
                    List.of("Succeeded", "Failed").contains(fields[7]) ? "" : fields[6]);
        }

        String namespace() {
            return name.substring(0, name.indexOf('/'));
        }

        String describe() {
            return "kubectl describe pod -n " + name.replace('/', ' ');
        }
    }

    /** Finds pods with the label that are not members, or can't lead. */
    private void checkPods() {
        List<Pod> pods = kubectl.run(
                        "get", "pods", "--all-namespaces", "-l", "groupmembership.io/group", "-o", Pod.FORMAT)
                .lines()
                .filter(line -> !line.isBlank())
                .map(Pod::parse)
                .toList();
        List<Pod> waiting =
                pods.stream().filter(pod -> !pod.waitsFor().isEmpty()).toList();
        if (!waiting.isEmpty()) {
            findings.add(Finding.warning(
                    "not yet members: " + Plural.of(waiting.size(), "pod") + " whose application is not running: "
                            + firstNames(waiting.stream()
                                    .map(pod -> pod.name() + " (" + pod.waitsFor() + ")")
                                    .toList()),
                    waiting.getFirst().describe()));
        }
        pods.stream()
                .filter(pod -> pod.hasSidecar() && !pod.joins().equals(pod.label()))
                .limit(MAX_NAMED)
                .map(pod -> Finding.failed(
                        pod.name() + " is not a member: its label was changed from " + pod.joins() + " to "
                                + pod.label(),
                        "change the label back, or create the pod again"))
                .forEach(findings::add);
        List<String> old = pods.stream()
                .filter(pod -> pod.hasSidecar() && !pod.isCurrent())
                .map(Pod::name)
                .toList();
        if (!old.isEmpty()) {
            findings.add(Finding.failed(
                    "the sidecar is of 0.5.0 or earlier in " + Plural.of(old.size(), "pod") + ": " + firstNames(old),
                    "create these pods again, for example with kubectl rollout restart"));
        }
        allowed.forEach((cluster, namespaces) -> checkNamespaces(cluster, namespaces, pods));
        checkPodsWithoutSidecar(pods.stream().filter(pod -> !pod.hasSidecar()).toList());
    }

    /** The operator creates no Group in a namespace that the cluster does not allow, so no Group reports such a pod. */
    private void checkNamespaces(String cluster, AllowedNamespacesSpec namespaces, List<Pod> pods) {
        List<Pod> guests = pods.stream()
                .filter(pod ->
                        pod.hasSidecar() && pod.cluster().equals(cluster) && !cluster.startsWith(pod.namespace() + "/"))
                .toList();
        Set<String> served = guests.isEmpty() ? Set.of() : namespaces.find(kubectl);
        List<String> refused = guests.stream()
                .filter(pod -> !served.contains(pod.namespace()))
                .map(Pod::name)
                .toList();
        if (!refused.isEmpty()) {
            findings.add(Finding.failed(
                    "cluster " + cluster + " does not allow the namespace of " + Plural.of(refused.size(), "pod") + ": "
                            + firstNames(refused),
                    "allow it again by spec.allowedNamespaces or the namespace's labels, or delete these pods"));
        }
    }

    /**
     * Reports labelled pods without a sidecar. The operator's last event about such a pod says whether it has joined,
     * or why not.
     */
    private void checkPodsWithoutSidecar(List<Pod> pods) {
        if (pods.isEmpty()) {
            findings.add(Finding.ok("every pod with the label groupmembership.io/group has a sidecar"));
            return;
        }
        Map<String, String> refusals = new HashMap<>();
        kubectl.run(
                        "get",
                        "events.v1.",
                        "--all-namespaces",
                        "--field-selector",
                        "involvedObject.kind=Pod,reportingComponent=operator.groupmembership.io",
                        "--sort-by=.eventTime",
                        "-o",
                        "jsonpath={range .items[*]}{.involvedObject.namespace}/{.involvedObject.name}|{.reason}|{.message}{\"\\n\"}{end}")
                .lines()
                .map(line -> line.split("[|]", 3))
                .filter(event -> event.length == 3)
                .forEach(event ->
                        refusals.compute(event[0], (_, _) -> event[1].equals("NotInjected") ? event[2] : null));
        pods.stream()
                .filter(pod -> refusals.containsKey(pod.name()))
                .limit(MAX_NAMED)
                .map(pod -> Finding.failed(pod.name() + ": " + refusals.get(pod.name()), pod.describe()))
                .forEach(findings::add);
        List<String> others = pods.stream()
                .map(Pod::name)
                .filter(name -> !refusals.containsKey(name))
                .toList();
        if (!others.isEmpty()) {
            findings.add(Finding.warning(
                    "no sidecar, and so never the lead, for " + Plural.of(others.size(), "pod") + ": "
                            + firstNames(others),
                    "only a pod that is created with the label gets a sidecar: label the pod template"));
        }
    }

    /** @param name NAMESPACE/NAME of the workload whose pod was refused */
    private record Refusal(String kind, String name, String message) {
        String workload() {
            return kind + " " + name;
        }

        Finding asWarning() {
            String what = workload() + ": " + message;
            return wasWebhookUnreachable()
                    ? Finding.warning(
                            "the webhook could not be called in the last hour for " + what,
                            "once the webhook answers, " + retryAdvice())
                    : Finding.warning("pods were refused in the last hour: " + what, "correct that, if it is still so");
        }

        Finding asFailure() {
            String what = workload() + ": " + message;
            return wasWebhookUnreachable()
                    ? Finding.failed(
                            "pods are missing, and the webhook could not be called for " + what,
                            "once the webhook answers, " + retryAdvice())
                    : Finding.failed(
                            "pods are missing, because they were refused: " + what,
                            "once you have corrected that, " + retryAdvice());
        }

        private boolean wasWebhookUnreachable() {
            return message.contains("failed calling webhook \"inject.groupmembership.io\"");
        }

        private String retryAdvice() {
            String command =
                    "kubectl annotate --overwrite " + kind + " -n " + name.replace('/', ' ') + " retry=$(date +%s)";
            return switch (kind) {
                case "job" -> "the Job tries again within a minute";
                case "replicaset" -> "the operator ends the back-off. If pods stay missing, run: " + command;
                default -> "end the back-off: " + command;
            };
        }
    }

    /** Reports pods that were refused. The controller of a refused pod has an event with the reason, for an hour. */
    private void checkRefusedPods() {
        SequencedMap<String, Refusal> latest = new LinkedHashMap<>();
        kubectl.run(
                        "get",
                        "events",
                        "--all-namespaces",
                        "--field-selector",
                        "reason=FailedCreate",
                        "--sort-by=.lastTimestamp",
                        "-o",
                        "jsonpath={range .items[*]}{.involvedObject.kind}|{.involvedObject.namespace}/{.involvedObject.name}|{.message}{\"\\n\"}{end}")
                .lines()
                .map(line -> line.split("[|]", 3))
                .filter(event -> event.length == 3)
                .map(event -> new Refusal(event[0].toLowerCase(Locale.ROOT), event[1], event[2]))
                .forEach(refusal -> latest.putFirst(refusal.workload(), refusal));
        Map<String, Set<String>> lackingPods = new HashMap<>();
        List<Finding> warnings = new ArrayList<>();
        for (Refusal refusal : latest.values()) {
            if (!refusal.message.contains("groupmembership.io")) {
                continue;
            }
            if (!SLOW_TO_RETRY.contains(refusal.kind)) {
                warnings.add(refusal.asWarning());
            } else if (lackingPods
                    .computeIfAbsent(refusal.kind, this::findLackingPods)
                    .contains(refusal.name)) {
                findings.add(refusal.asFailure());
            }
        }
        warnings.stream().limit(MAX_NAMED).forEach(findings::add);
    }

    /** Returns the workloads of one kind that have fewer pods than they should. */
    private Set<String> findLackingPods(String kind) {
        String counts = kind.equals("daemonset")
                ? "{.status.currentNumberScheduled}|{.status.desiredNumberScheduled}"
                : "{.status.replicas}|{.spec.replicas}";
        String format = "jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name}|" + counts + "{\"\\n\"}{end}";
        return kubectl.run("get", kind, "--all-namespaces", "-o", format)
                .lines()
                .map(line -> line.split("[|]", -1))
                .filter(row -> row.length == 3 && Integer.parseInt("0" + row[1]) < Integer.parseInt("0" + row[2]))
                .map(row -> row[0])
                .collect(Collectors.toSet());
    }

    /** Finds controllers that have the label themselves, but not in their pod template: only labels on pods count. */
    private void checkLabelsWithoutEffect() {
        List<String> without = kubectl.run(
                        "get",
                        "deployments,statefulsets",
                        "--all-namespaces",
                        "-l",
                        "groupmembership.io/group",
                        "-o",
                        "jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name}"
                                + " {.spec.template.metadata.labels.groupmembership\\.io/group}{\"\\n\"}{end}")
                .lines()
                .filter(line -> line.endsWith(" "))
                .map(String::strip)
                .toList();
        if (!without.isEmpty()) {
            findings.add(Finding.warning(
                    "the label groupmembership.io/group has no effect on " + firstNames(without),
                    "add it to the pod template: spec.template.metadata.labels"));
        }
    }
}
