package io.groupmembership.cli.check;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.kubernetes.Kubectl;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the items of docs/production.md that are missing. It skips those that the caller may not read, and never fails. */
final class ProductionCheck {
    private static final String GROUP = "{.metadata.labels.groupmembership\\.io/group}";

    /** Where a CronJob can name its server. JSON keeps a script of several lines on one. */
    private static final String JOB_WORDS = Stream.of("containers", "initContainers")
            .flatMap(kind -> Stream.of("command", "args", "env")
                    .map(field -> "{.spec.jobTemplate.spec.template.spec." + kind + "[*]." + field + "}"))
            .collect(Collectors.joining());

    private final Kubectl kubectl;
    private final List<String> missing = new ArrayList<>();

    ProductionCheck(Kubectl kubectl) {
        this.kubectl = kubectl;
    }

    List<Finding> run() {
        checkClusters();
        checkMembers();
        boolean hostsEverywhere = rows("clusterrolebindings", "{.metadata.name}").orElse(List.of()).stream()
                .anyMatch(row -> row.getFirst().equals("groupmembership-operator-hosting"));
        if (hostsEverywhere) {
            missing.add("clusterNamespaces for the operator");
        }
        return missing.isEmpty()
                ? List.of()
                : List.of(Finding.warning(
                        "missing for production: " + String.join("; ", missing), "see docs/production.md"));
    }

    private void checkClusters() {
        Optional<List<List<String>>> jobs = rows(
                "cronjobs",
                "{.metadata.namespace}|{.spec.jobTemplate.spec.template.metadata.labels.app\\.kubernetes\\.io/name}"
                        + " suspend={.spec.suspend}|" + JOB_WORDS);
        List<List<String>> clusters = rows(
                        "gmc",
                        "{.metadata.namespace}|{.metadata.name}|{.spec.replicas}|{.spec.scheduling.priorityClassName}"
                                + "|{.spec.resources.limits.cpu}|{.spec.security.transport} {.spec.security.access}")
                .orElse(List.of());
        Set<String> single = new TreeSet<>();
        Set<String> preemptible = new TreeSet<>();
        Set<String> limited = new TreeSet<>();
        Set<String> open = new TreeSet<>();
        Set<String> withoutBackup = new TreeSet<>();
        for (List<String> cluster : clusters) {
            String name = cluster.get(0) + "/" + cluster.get(1);
            addIf(cluster.get(2).equals("1"), single, name);
            addIf(cluster.get(3).isEmpty(), preemptible, name);
            addIf(!cluster.get(4).isEmpty(), limited, name);
            addIf(cluster.get(5).matches("plain .*|.* open"), open, name);
            addIf(
                    jobs.filter(all -> all.stream().noneMatch(job -> backsUp(job, cluster.get(0), cluster.get(1))))
                            .isPresent(),
                    withoutBackup,
                    name);
        }
        report("three GM nodes for ", single);
        report("a PriorityClass for ", preemptible);
        report("CPU without a limit for ", limited);
        report("TLS and access control for ", open);
        report("a nightly backup for ", withoutBackup);
    }

    /** Whether a CronJob is an active backup job that has the address of this cluster's Service, or of one of its nodes. */
    private static boolean backsUp(List<String> job, String namespace, String cluster) {
        String name = Pattern.quote(cluster);
        String domain = "(\\." + Pattern.quote(namespace) + "(\\.svc[\\w.-]*)?)"
                + (job.getFirst().equals(namespace) ? "?" : "");
        Pattern address =
                Pattern.compile("(?<![\\w.-])(" + name + "|([\\w-]+\\.)?" + name + "-nodes)" + domain + ":\\d");
        return job.get(1).equals("groupmembership-backup suspend=false")
                && job.stream().skip(2).anyMatch(address.asPredicate());
    }

    /** It does not evaluate selectors, so any budget of the namespace that is not the operator's counts. */
    private void checkMembers() {
        Optional<Set<String>> budgeted = rows(
                        "poddisruptionbudgets", "{.metadata.namespace}|{.metadata.labels.groupmembership\\.io/cluster}")
                .map(budgets -> budgets.stream()
                        .filter(budget -> budget.get(1).isEmpty())
                        .map(List::getFirst)
                        .collect(Collectors.toSet()));
        List<List<String>> pods = rows("pod", "{.metadata.namespace}|" + GROUP, "-l", "groupmembership.io/group")
                .orElse(List.of());
        Set<String> unprotected = new TreeSet<>();
        for (List<String> pod : pods) {
            String group = pod.get(0) + "/" + pod.get(1);
            addIf(budgeted.filter(all -> !all.contains(pod.get(0))).isPresent(), unprotected, group);
        }
        report("a PodDisruptionBudget for ", unprotected);
    }

    private static void addIf(boolean condition, Set<String> names, String name) {
        if (condition) {
            names.add(name);
        }
    }

    private void report(String item, Set<String> names) {
        int more = names.size() - KubernetesCheck.MAX_NAMED;
        if (!names.isEmpty()) {
            missing.add(
                    item + KubernetesCheck.firstNames(List.copyOf(names)) + (more > 0 ? " and " + more + " more" : ""));
        }
    }

    /** Lists some fields of all objects of a kind; empty if they can't be read. */
    private Optional<List<List<String>>> rows(String kind, String fields, String... options) {
        List<String> arguments = new ArrayList<>(List.of(
                "get", kind, "--all-namespaces", "-o", "jsonpath={range .items[*]}" + fields + "{\"\\n\"}{end}"));
        arguments.addAll(List.of(options));
        try {
            return Optional.of(kubectl.run(arguments.toArray(String[]::new))
                    .lines()
                    .filter(line -> !line.isBlank())
                    .map(line -> List.of(line.split("[|]", -1)))
                    .toList());
        } catch (CliFailure e) {
            return Optional.empty();
        }
    }
}
