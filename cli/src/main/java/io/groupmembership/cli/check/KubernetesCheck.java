package io.groupmembership.cli.check;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.kubernetes.Kubectl;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.Plural;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks whether Kubernetes can run the operator, or how the installed operator and its clusters are doing. */
final class KubernetesCheck {
    /** The first version with sidecar containers enabled by default. */
    private static final int MIN_MINOR = 29;

    private static final int MIN_MINOR_WITH_POLICIES = 30;

    private static final String INSTALL = "install it as described in docs/install-operator.md";
    static final int MAX_NAMED = 3;

    private final Kubectl kubectl;
    private final List<Finding> findings = new ArrayList<>();

    /** Whom each cluster serves, by NAMESPACE/NAME. */
    private final Map<String, AllowedNamespacesSpec> allowed = new TreeMap<>();

    KubernetesCheck(Kubectl kubectl) {
        this.kubectl = kubectl;
    }

    private record Version(@Nullable Server serverVersion) {
        private record Server(String major, String minor, String gitVersion) {}
    }

    private record Deployment(
            Metadata metadata, Replicas spec, @Nullable Pods status) {
        private record Replicas(int replicas) {}

        private record Pods(int availableReplicas) {}
    }

    private record Metadata(String namespace, String name) {}

    private record Cluster(
            Metadata metadata,
            @Nullable Spec spec,
            @Nullable Status status) {
        private record Spec(@Nullable AllowedNamespacesSpec allowedNamespaces) {}

        private record Status(@Nullable List<Condition> conditions) {}

        private record Condition(
                String type, String status, @Nullable String message) {}
    }

    private record Deployments(List<Deployment> items) {}

    private record Clusters(List<Cluster> items) {}

    List<Finding> run() {
        try {
            int minor = checkVersion();
            if (may("list", "nodes")) {
                checkKubelets();
                checkArchitectures();
            }
            if (kubectl("get", "crd", "groupmembershipclusters.groupmembership.io", "--ignore-not-found", "-o", "name")
                    .isBlank()) {
                checkPrerequisites();
            } else {
                checkInstallation();
                checkPolicies(minor);
            }
        } catch (CliFailure e) {
            findings.add(Finding.failed(
                    e.line().replaceFirst("^--kubernetes: ", ""), "check whether this works: kubectl get namespaces"));
        }
        return List.copyOf(findings);
    }

    private String kubectl(String... arguments) {
        return kubectl.run(arguments);
    }

    private <T> T read(Class<T> type, String... arguments) {
        return Json.read(kubectl(arguments).getBytes(StandardCharsets.UTF_8), type);
    }

    /** Returns the minor version. */
    private int checkVersion() {
        Version.Server server = read(Version.class, "version", "-o", "json").serverVersion();
        if (server == null) {
            throw new CliFailure(1, "kubectl version reports no server");
        }
        // some clouds report 29+
        int minor = Integer.parseInt("0" + server.minor().replaceAll("[^0-9].*", ""));
        findings.add(
                server.major().equals("1") && minor < MIN_MINOR
                        ? Finding.failed(
                                "Kubernetes " + server.gitVersion() + " has no sidecar containers",
                                "upgrade to 1." + MIN_MINOR + " or newer")
                        : Finding.ok("Kubernetes " + server.gitVersion()));
        return minor;
    }

    /**
     * Warns of kubelets with Kubernetes issue 136910. It affects pods whose native sidecar has a startup probe, as ours
     * has if it has little CPU.
     */
    private void checkKubelets() {
        List<String> faulty = kubectl(
                        "get",
                        "nodes",
                        "--no-headers",
                        "-o",
                        "custom-columns=:.metadata.name,:.status.nodeInfo.kubeletVersion")
                .lines()
                .filter(line -> line.matches("\\S+ +v1\\.35\\.[0-3](\\D.*)?"))
                .map(line -> line.split(" ", 2)[0])
                .toList();
        if (!faulty.isEmpty()) {
            findings.add(Finding.warning(
                    "after its own restart, a kubelet of 1.35.0 to 1.35.3 does not restart the crashed containers of members whose sidecar has a startup probe: "
                            + firstNames(faulty)
                            + (faulty.size() > MAX_NAMED ? " and " + (faulty.size() - MAX_NAMED) + " more" : ""),
                    "upgrade these kubelets to 1.35.4 or newer"));
        }
    }

    /**
     * Checks the machines' platforms. The sidecar starts first, so a labelled pod does not run at all on a machine for
     * which it has no image.
     */
    private void checkArchitectures() {
        Map<String, List<String>> machines = kubectl(
                        "get",
                        "nodes",
                        "-o",
                        "jsonpath={range .items[*]}{.status.nodeInfo.operatingSystem}/{.status.nodeInfo.architecture} {.metadata.name}{\"\\n\"}{end}")
                .lines()
                .map(line -> line.split(" ", 2))
                .filter(words -> words.length == 2)
                .collect(Collectors.groupingBy(
                        words -> words[0], TreeMap::new, Collectors.mapping(words -> words[1], Collectors.toList())));
        machines.forEach((platform, names) -> {
            String which = Plural.of(names.size(), "machine") + " with " + platform + ": " + firstNames(names);
            if (!List.of("linux/amd64", "linux/arm64").contains(platform)) {
                findings.add(Finding.warning(
                        "there are no images for " + which,
                        "keep nodes, the operator and labelled pods away from them with a nodeSelector"));
            } else if (machines.size() > 1) {
                findings.add(Finding.ok(which + "; the images of gm push run there"));
            }
        });
    }

    // ---- before the installation

    private void checkPrerequisites() {
        for (String kind : List.of(
                "customresourcedefinitions.apiextensions.k8s.io",
                "clusterroles.rbac.authorization.k8s.io",
                "mutatingwebhookconfigurations.admissionregistration.k8s.io")) {
            String name = kind.substring(0, kind.indexOf('.'));
            findings.add(
                    may("create", kind)
                            ? Finding.ok("you may create " + name)
                            : Finding.failed(
                                    "you may not create " + name,
                                    "ask an administrator of this Kubernetes to install"));
        }
        boolean hasClass = kubectl(
                        "get",
                        "storageclass",
                        "-o",
                        "jsonpath={.items[*].metadata.annotations.storageclass\\.kubernetes\\.io/is-default-class}")
                .contains("true");
        findings.add(
                hasClass
                        ? Finding.ok("there is a default storage class")
                        : Finding.warning(
                                "there is no default storage class",
                                "set spec.storage.storageClassName in each cluster"));
        findings.add(Finding.warning("the operator is not installed", INSTALL));
    }

    /** Returns whether the user has a permission. kubectl exits with a failure if the answer is no. */
    private boolean may(String verb, String kind) {
        try {
            return kubectl("auth", "can-i", verb, kind).startsWith("yes");
        } catch (CliFailure e) {
            return false;
        }
    }

    // ---- after the installation

    private void checkInstallation() {
        for (String name : List.of("groupmembership-operator", "groupmembership-webhook")) {
            checkDeployment(name);
        }
        checkWebhook();
        checkClusters();
        findings.addAll(new GroupCheck(kubectl).run(Instant.now()));
        new PodCheck(kubectl, allowed, findings).run();
        findings.addAll(new ProductionCheck(kubectl).run());
    }

    private void checkDeployment(String name) {
        List<Deployment> found = read(
                        Deployments.class,
                        "get",
                        "deployments",
                        "--all-namespaces",
                        "-l",
                        "app.kubernetes.io/name=" + name,
                        "-o",
                        "json")
                .items();
        if (found.isEmpty()) {
            findings.add(Finding.failed(name + " does not exist", INSTALL));
        }
        for (Deployment one : found) {
            int available = one.status() == null ? 0 : one.status().availableReplicas();
            String namespace = one.metadata().namespace();
            String what = name + ": " + available + " of " + one.spec().replicas() + " pods are available";
            String advice = available < one.spec().replicas() && needsPreemption(namespace, name)
                    ? "no machine has room, and these pods may not preempt others: add a machine, or see Priority in"
                            + " docs/install-operator.md"
                    : "kubectl describe pods -n " + namespace + " -l app.kubernetes.io/name=" + name;
            if (available == 0) {
                findings.add(Finding.failed(what, advice));
            } else {
                findings.add(available < one.spec().replicas() ? Finding.warning(what, advice) : Finding.ok(what));
            }
        }
    }

    private boolean needsPreemption(String namespace, String name) {
        try {
            String messages = kubectl(
                    "get",
                    "pods",
                    "-n",
                    namespace,
                    "-l",
                    "app.kubernetes.io/name=" + name,
                    "-o",
                    "jsonpath={.items[*].status.conditions[*].message}");
            boolean isFull = messages.contains("Insufficient ") || messages.contains("Too many pods");
            return isFull && messages.contains("preemptionPolicy=Never");
        } catch (CliFailure e) {
            // the caller may lack the right to list these pods
            return false;
        }
    }

    /** Without the CA bundle, the API server does not trust the webhook and refuses every labelled pod. */
    private void checkWebhook() {
        String found = kubectl(
                "get",
                "mutatingwebhookconfiguration",
                "groupmembership",
                "--ignore-not-found",
                "-o",
                "jsonpath={.metadata.name} {.webhooks[*].clientConfig.caBundle}");
        if (found.isBlank()) {
            findings.add(Finding.failed("the webhook is not installed, so labelled pods get no sidecar", INSTALL));
            return;
        }
        boolean trusted = !found.endsWith(" ");
        findings.add(
                trusted
                        ? Finding.ok("the API server trusts the webhook's certificate")
                        : Finding.failed(
                                "the API server does not trust the webhook's certificate, so labelled pods are refused",
                                "the operator fixes this within seconds of its start: read the operator's log"));
    }

    private void checkPolicies(int minor) {
        boolean possible = minor >= MIN_MINOR_WITH_POLICIES;
        String bound = possible ? kubectl("get", "validatingadmissionpolicybindings", "-o", "name") : "";
        String advice = possible
                ? "apply the chart or your kustomization again"
                : "upgrade to Kubernetes 1." + MIN_MINOR_WITH_POLICIES + ", and then install the admission policies";
        if (!bound.contains("/groupmembership-sharing")) {
            findings.add(Finding.warning(
                    "anybody who may create a cluster can put an image into the labelled pods of other namespaces",
                    advice));
        }
        if (!bound.contains("/groupmembership-operator")) {
            findings.add(Finding.warning("the operator may delete any ClusterRoleBinding", advice));
        }
    }

    private void checkClusters() {
        List<Cluster> clusters = read(
                        Clusters.class, "get", "groupmembershipclusters", "--all-namespaces", "-o", "json")
                .items();
        if (clusters.isEmpty()) {
            findings.add(
                    Finding.warning("there is no cluster", "create one, as in the first steps of docs/kubernetes.md"));
        }
        for (Cluster cluster : clusters) {
            String name =
                    cluster.metadata().namespace() + "/" + cluster.metadata().name();
            String describe = "kubectl describe gmc -n " + cluster.metadata().namespace() + " "
                    + cluster.metadata().name();
            List<Cluster.Condition> conditions =
                    cluster.status() == null || cluster.status().conditions() == null
                            ? List.of()
                            : cluster.status().conditions();
            Cluster.Condition ready = conditions.stream()
                    .filter(condition -> condition.type().equals("Ready"))
                    .findFirst()
                    .orElse(new Cluster.Condition("Ready", "Unknown", "the operator has not processed it yet"));
            String what = "cluster " + name + ": " + ready.message();
            findings.add(ready.status().equals("True") ? Finding.ok(what) : Finding.failed(what, describe));
            AllowedNamespacesSpec namespaces = Optional.ofNullable(cluster.spec())
                    .map(Cluster.Spec::allowedNamespaces)
                    .orElse(AllowedNamespacesSpec.SAME);
            allowed.put(name, namespaces);
            namespaces
                    .served()
                    .ifPresent(served -> findings.add(Finding.ok("cluster " + name + " is shared with " + served)));
            conditions.stream()
                    .filter(condition -> condition.type().equals("LimitsApplied")
                            ? condition.status().equals("False")
                            : condition.status().equals("True")
                                    && List.of("SharedMachine", "Paused", "StrayData", "Refused", "RenewalOverdue")
                                            .contains(condition.type()))
                    // otherwise it repeats why the cluster is not ready
                    .filter(condition -> !condition.type().equals("Refused")
                            || ready.status().equals("True"))
                    .map(condition -> Finding.warning("cluster " + name + ": " + condition.message(), describe))
                    .forEach(findings::add);
        }
    }

    static String firstNames(List<String> names) {
        return String.join(", ", names.subList(0, Math.min(MAX_NAMED, names.size())));
    }
}
