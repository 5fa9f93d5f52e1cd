package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Quantity;
import io.groupmembership.testing.Needs;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The default cluster meets what platforms and their teams ordinarily do. Prints for how long nobody worked. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker", "apt", "musl", "go-or-micromamba"})
class EverydayEventsIT {
    private static final String WINDOWS_MACHINE = """
            apiVersion: v1
            kind: Node
            metadata: {name: windows, labels: {kubernetes.io/os: windows, kubernetes.io/hostname: windows}}
            status:
              allocatable: {cpu: 16, memory: 64Gi, pods: 110}
              capacity: {cpu: 16, memory: 64Gi, pods: 110}
              conditions: [{type: Ready, status: "True"}]
            """;

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace namespace = new Namespace("everyday");
    private WriterPods writers;

    /** The GM nodes prefer the empty machine, so the cluster gets ready only if they ask for Linux. */
    @BeforeAll
    void aClusterBesideAWindowsMachine() {
        namespace.apply(WINDOWS_MACHINE);
        try {
            namespace.await(
                    "that machine has no taint",
                    () -> kubernetes
                            .kubectl("get", "node/windows", "-o", "jsonpath={.spec.taints}")
                            .isBlank());
            namespace.apply(Manifests.cluster("demo", 3));
            namespace.awaitReady("demo", 3);
        } finally {
            kubernetes.kubectl("delete", "node/windows");
        }
        writers = new WriterPods(namespace);
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    @Test
    void theLeadMovesAfterTheApplicationsAccountWasRecreated() {
        measure("the application's account is recreated, and the command exits", () -> {
            recreateApplicationsAccount();
            String leader = writers.last().pod();
            writers.kill(leader, "-KILL $writer");
            namespace.await("a standby writes", () -> !writers.last().pod().equals(leader));
        });

        namespace.await(
                "the Group has the cause and the remedy",
                () -> namespace.group(WriterPods.GROUP).toString().contains("ServiceAccount was deleted or recreated"));
        System.out.println(namespace.kubectl("get", "groups", "-o", "wide"));
        measure("a rollout of these pods", this::rollOut);
    }

    @Test
    void theNodesAreReplacedAfterTheirAccountWasRecreated() {
        measure("the GM nodes' account is deleted, and then a rollout", () -> {
            namespace.kubectl("annotate", "gmc/demo", "groupmembership.io/paused=true");
            namespace.kubectl("delete", "serviceaccount/demo-node");
            namespace.awaitClusterCondition("demo", "Ready", "^False TokenRefused: .*demo-0, demo-1, demo-2");
            String leader = writers.last().pod();
            writers.kill(leader, "-KILL $writer");
            namespace.await("a standby writes", () -> !writers.last().pod().equals(leader));

            namespace.kubectl("annotate", "gmc/demo", "groupmembership.io/paused-");
            namespace.awaitReady("demo", 3);
            rollOut();
        });
    }

    @Test
    void aStatefulSetThatWasScaledBelowItsMajorityComesBack() {
        measure("the StatefulSet is scaled to one", () -> {
            namespace.kubectl("scale", "statefulset/demo", "--replicas=1");
            namespace.awaitClusterCondition("demo", "Ready", "^False");
            namespace.awaitReady("demo", 3);
        });
    }

    @Test
    void aNodeThatMayNotPreemptIsReportedAndGetsRoomWithTheOtherClass() {
        try (Namespace crowded = new Namespace("crowded")) {
            var accounts = crowded.client().serviceAccounts().inNamespace(crowded.name());
            crowded.await(
                    "pods can be created", () -> accounts.withName("default").get() != null);
            crowded.apply(Manifests.plainPod("placeholder")
                    + "      resources: {requests: {cpu: %dm}}".formatted(freeMillicores()));
            crowded.kubectl("wait", "--for=condition=Ready", "pod/placeholder", Namespace.TIMEOUT_OPTION);
            crowded.apply(Manifests.cluster("demo", 1, "scheduling: {priorityClassName: groupmembership}"));
            crowded.awaitClusterCondition("demo", "Ready", "a PriorityClass that may preempt");

            crowded.apply(kubernetes.kustomize("deploy/kustomize/components/preempting"));
            crowded.apply(Manifests.cluster("demo", 1, "scheduling: {priorityClassName: groupmembership-preempting}"));

            crowded.awaitReady("demo", 1);
        }
    }

    private long freeMillicores() {
        Quantity cores = kubernetes
                .client()
                .nodes()
                .list()
                .getItems()
                .getFirst()
                .getStatus()
                .getAllocatable()
                .get("cpu");
        long requested = kubernetes.client().pods().inAnyNamespace().list().getItems().stream()
                .map(pod -> pod.getSpec())
                .flatMap(spec -> Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream()))
                .flatMap(container ->
                        Stream.ofNullable(container.getResources().getRequests().get("cpu")))
                .mapToLong(EverydayEventsIT::millicores)
                .sum();
        return millicores(Objects.requireNonNull(cores)) - requested;
    }

    private static long millicores(Quantity cpu) {
        return cpu.getNumericalAmount().movePointRight(3).longValue();
    }

    /** Kubernetes creates the default account again by itself. */
    private void recreateApplicationsAccount() {
        namespace.kubectl("delete", "serviceaccount/default");
        namespace.await(
                "a GM node has noticed",
                () -> namespace
                        .kubectl("logs", "--selector=groupmembership.io/cluster=demo", "--tail=-1")
                        .contains("token is invalid"));
    }

    private void rollOut() {
        namespace.kubectl("rollout", "restart", "deployment/writers");
        namespace.kubectl("rollout", "status", "deployment/writers", Namespace.TIMEOUT_OPTION);
        namespace.await(
                "only the new pods are members",
                () -> namespace.view("demo", WriterPods.GROUP).findValuesAsText("memberId").stream()
                        .sorted()
                        .toList()
                        .equals(namespace.pods("app", "writers").stream()
                                .map(pod -> pod.getMetadata().getName())
                                .sorted()
                                .toList()));
    }

    /** Asserts that somebody works again afterwards, and that no two leaders have worked at once. */
    private void measure(String event, Runnable steps) {
        writers.forget();
        long token = writers.last().token();
        double began = PodTimer.uptime();
        steps.run();
        double ended = PodTimer.uptime();
        namespace.await("somebody writes", () -> writers.last().seconds() > ended);

        List<WriterPods.Line> lines = writers.since(token);
        assertThat(lines).extracting(WriterPods.Line::token).isNotEmpty().isSorted();
        double idle = IntStream.range(1, lines.size())
                .mapToDouble(i -> lines.get(i).seconds() - lines.get(i - 1).seconds())
                .max()
                .orElseThrow();
        System.out.printf(Locale.ROOT, "| %s | took %.0f s | longest gap %.1f s |%n", event, ended - began, idle);
    }
}
