package io.groupmembership.e2e.kubernetes;

import static io.groupmembership.e2e.kubernetes.ComparedWorkloads.JOINED;
import static io.groupmembership.e2e.kubernetes.ComparedWorkloads.SELECTOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.testcontainers.k3s.K3sContainer;

/**
 * What the group label costs a Deployment while our parts or a machine fail. Prints the unanswered seconds of each
 * Service; {@code -Dgm.rows=REGEX} chooses the faults. One GM node runs on a second machine.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs({"docker", "apt", "musl", "go-or-micromamba"})
class AvailabilityIT {
    /** This is longer than a lease, and than the 30 s for which Java caches a name. */
    private static final Duration OUTAGE = Duration.ofSeconds(35);

    private final K3sContainer server = Kubernetes.newServer();
    private Machine machine;
    private Kubernetes kubernetes;
    private Namespace namespace;
    private SystemDeployment operator;
    private SystemDeployment webhook;
    private ComparedWorkloads workloads;

    /** @param fault returns when the fault has ended */
    private record Row(String name, Runnable preparation, Runnable fault) {
        Row(String name, Runnable fault) {
            this(name, () -> {}, fault);
        }
    }

    private Stream<Row> rows() {
        return Stream.of(
                // this is first, because our pods that are created later would get the applications' priority by
                // default
                new Row("an application needs the room of our pods", this::preempt),
                new Row("no webhook, and all pods are deleted", this::deletePodsWithoutWebhook),
                new Row("the operator and the leader are deleted", this::deleteOperatorAndLeader),
                new Row("no DNS, the Raft leader freezes, and the lead moves twice", () -> withoutDns(this::failOver)),
                new Row("no DNS, and a rollout", () -> withoutDns(this::rollOutWithoutJoins)),
                new Row(
                        "no majority, and a rollout",
                        () -> freeze(List.of("demo-1", "demo-2"), this::rollOutWithoutJoins)),
                new Row("no operator, and a rollout", this::rollOutWithoutOperator),
                new Row("an undrained standby takes over", this::undrainWithoutOperator, this::deleteLeader),
                new Row("a machine restarts", this::moveWorkloadsToMachine, this::restartMachine),
                new Row("a machine is drained", this::moveAllToMachine, this::drainMachine),
                new Row(
                        "a rollout of one replica with a CPU limit",
                        () -> workloads.deploy(1, "{requests: {cpu: 10m}, limits: {cpu: 1}}"),
                        () -> workloads.restart()));
    }

    @BeforeAll
    void start() {
        machine = Machine.startBesides(server);
        kubernetes = Kubernetes.install(server, 2, machine);
        operator = SystemDeployment.named(kubernetes, "groupmembership-operator");
        webhook = SystemDeployment.named(kubernetes, "groupmembership-webhook");
        namespace = new Namespace(kubernetes, "availability");
        scheduleOnlyOn(machine.name());
        namespace.apply(Manifests.cluster("demo", 1, "scheduling: {priorityClassName: groupmembership}"));
        namespace.awaitReady("demo", 1);
        scheduleOnlyOn(Machine.SERVER);
        namespace.kubectl("scale", "gmc/demo", "--replicas=3");
        namespace.awaitReady("demo", 3);
        workloads = new ComparedWorkloads(namespace);
    }

    @TestFactory
    Stream<DynamicTest> everyServiceRecoversByItself() {
        print("unanswered seconds (after the fault)", ComparedWorkloads.SERVICES);
        Pattern chosen = Pattern.compile(System.getProperty("gm.rows", ""));
        return rows().filter(row -> chosen.matcher(row.name()).find())
                .map(row -> DynamicTest.dynamicTest(row.name(), () -> {
                    namespace.awaitReady("demo", 3);
                    workloads.measure(row.preparation());
                    print(row.name(), workloads.measure(row.fault()));
                    ComparedWorkloads.assertNoOverlap(List.of(server.getContainerId(), machine.containerId()));
                }));
    }

    private static void print(String name, List<String> cells) {
        System.out.println("| " + name + " | " + String.join(" | ", cells) + " |");
    }

    private void deletePodsWithoutWebhook() {
        webhook.scale(0);
        try {
            namespace.kubectl("delete", "pods", SELECTOR);
            // each change is another failed attempt, and 19 of them bring the back-off to its maximum
            IntStream.range(0, 20)
                    .forEach(i -> namespace.kubectl("annotate", "replicasets", "--all", "--overwrite", "attempt=" + i));
            hold("labelled pods are refused", () -> workloads.pods(JOINED).isEmpty());
        } finally {
            webhook.restore();
        }
    }

    private void deleteOperatorAndLeader() {
        String leading = system("get", "lease/groupmembership-operator", "-o", "jsonpath={.spec.holderIdentity}");
        system("delete", "pod", leading, "--wait=false");
        deleteLeader();
        operator.restore();
        assertThat(system("logs", "--selector=app.kubernetes.io/name=" + operator.name(), "--tail=-1"))
                .as("the standby has seen a released Lease")
                .contains("nobody leads");
    }

    private void deleteLeader() {
        String standby = workloads.standby();
        namespace.kubectl("delete", "pod", workloads.leader());
        namespace.await("the standby leads", () -> workloads.leader().equals(standby));
    }

    /** The pod would fit if it could preempt ours. */
    private void preempt() {
        List<String> before = ourPods();
        int cores = Integer.parseInt(
                kubernetes.kubectl("get", "node", Machine.SERVER, "-o", "jsonpath={.status.capacity.cpu}"));
        namespace.apply(
                Manifests.plainPod("large") + "      resources: {requests: {cpu: %dm}}".formatted(cores * 1000 - 100));
        namespace.kubectl("wait", "pod/large", "--for=condition=PodScheduled=false", Namespace.TIMEOUT_OPTION);
        assertThat(namespace.kubectl("get", "pod/large", "-o", "jsonpath={.status}"))
                .contains("Insufficient cpu")
                .doesNotContain("nominatedNodeName");
        assertThat(ourPods()).isEqualTo(before);
        namespace.kubectl("delete", "pod/large");
    }

    private List<String> ourPods() {
        return Stream.of(
                        operator.pods(),
                        webhook.pods(),
                        namespace.pods("app.kubernetes.io/name", "groupmembership-node"))
                .flatMap(List::stream)
                .map(pod -> pod.getMetadata().getUid())
                .toList();
    }

    private void withoutDns(Runnable step) {
        String dns = kubernetes.onServer("pgrep", "-f", "coredns -conf").strip();
        kubernetes.onServer("kill", "-STOP", dns);
        try {
            step.run();
        } finally {
            kubernetes.onServer("kill", "-CONT", dns);
        }
    }

    private void failOver() {
        String leader = workloads.leader();
        hold("the leader stays", () -> workloads.leader().equals(leader));
        String frozen = raftLeader();
        freeze(List.of(frozen), () -> {
            namespace.await("another GM node leads", () -> !List.of("", frozen).contains(raftLeader()));
            String standby = workloads.standby();
            namespace.kubectl(
                    "annotate", "group", ComparedWorkloads.SINGLETON, "groupmembership.io/move-lead=" + standby);
            namespace.await(
                    "the standby serves",
                    () -> namespace
                            .endpoints(ComparedWorkloads.SERVICES.getLast())
                            .equals(Set.of(standby)));
        });
        namespace.await(
                "the Group names the new leader", () -> !workloads.leader().equals(leader));
        deleteLeader();
    }

    private String raftLeader() {
        return namespace.kubectl("get", "gmc/demo", "-o", "jsonpath={.status.leader}");
    }

    private void freeze(List<String> nodes, Runnable step) {
        nodes.forEach(node -> signal(node, "SIGSTOP"));
        try {
            step.run();
        } finally {
            nodes.forEach(node -> signal(node, "SIGCONT"));
        }
    }

    private void signal(String node, String signal) {
        String host = node.equals("demo-0") ? machine.containerId() : server.getContainerId();
        Kubernetes.docker(
                "exec", host, "ctr", "-n", "k8s.io", "task", "kill", "-s", signal, namespace.containerId(node, "node"));
    }

    private void rollOutWithoutJoins() {
        List<String> old = workloads.pods(JOINED);
        workloads.restart();
        hold(
                "pods that have joined stay ready",
                () -> namespace.endpoints(JOINED + "-members").containsAll(old)
                        && workloads.pods(JOINED).containsAll(old));
        System.out.print(namespace.kubectl("get", "groups"));
    }

    private void rollOutWithoutOperator() {
        operator.scale(0);
        try {
            workloads.restart();
            namespace.kubectl("rollout", "status", "deployment", Namespace.TIMEOUT_OPTION);
        } finally {
            operator.restore();
        }
    }

    private void undrainWithoutOperator() {
        String standby = workloads.standby();
        namespace.kubectl("annotate", "pod", standby, "groupmembership.io/drain=true");
        namespace.await("the standby is drained", this::hasDrainedMember);
        operator.scale(0);
        namespace.kubectl("annotate", "pod", standby, "groupmembership.io/drain-");
        operator.restore();
        namespace.await("its drain has ended", () -> !hasDrainedMember());
    }

    private boolean hasDrainedMember() {
        return namespace
                .view("demo", ComparedWorkloads.SINGLETON)
                .findValuesAsText("drained")
                .contains("true");
    }

    private void moveWorkloadsToMachine() {
        scheduleOnlyOn(machine.name());
        namespace.kubectl("delete", "pods", SELECTOR, "--field-selector=spec.nodeName=" + Machine.SERVER);
    }

    private void moveAllToMachine() {
        moveWorkloadsToMachine();
        system("delete", "pods", "--all");
        operator.restore();
        webhook.restore();
    }

    private void restartMachine() {
        machine.kill();
        machine.startAgain();
        namespace.await(
                "pods without the label run again",
                () -> namespace.pods("app", ComparedWorkloads.PLAIN).stream()
                        .flatMap(pod -> pod.getStatus().getContainerStatuses().stream())
                        .anyMatch(app -> app.getRestartCount() > 0 && app.getReady()));
    }

    private void drainMachine() {
        scheduleOnlyOn(Machine.SERVER);
        kubernetes.kubectl("drain", machine.name(), "--delete-emptydir-data", Namespace.TIMEOUT_OPTION);
        // its GM node has a local volume
        kubernetes.kubectl("uncordon", machine.name());
    }

    private void scheduleOnlyOn(String name) {
        kubernetes.kubectl("uncordon", name);
        kubernetes.kubectl("cordon", name.equals(Machine.SERVER) ? machine.name() : Machine.SERVER);
    }

    private String system(String... arguments) {
        return kubernetes.kubectl(Stream.concat(Stream.of("-n", SystemDeployment.NAMESPACE), Stream.of(arguments))
                .toArray(String[]::new));
    }

    /** Lets an outage last, and fails as soon as the condition does not hold. */
    private static void hold(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .during(OUTAGE)
                .atMost(Namespace.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(what, () -> !condition.call())
                .until(() -> true);
    }
}
