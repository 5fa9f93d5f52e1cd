package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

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

    /** The API server and each GM node cache a token's review for 10 s, and an open stream is checked as often. */
    private static final int SECONDS_UNTIL_ALL_TOKENS_ARE_REFUSED = 40;

    /** An account that is a hook, and a migration that outlasts those caches. */
    private static final String HOOKS = """
            apiVersion: v1
            kind: ServiceAccount
            metadata: {name: app, annotations: {helm.sh/hook: "pre-install,pre-upgrade", helm.sh/hook-weight: "-1"}}
            ---
            apiVersion: batch/v1
            kind: Job
            metadata: {name: migration, annotations: {helm.sh/hook: pre-upgrade}}
            spec:
              template:
                spec:
                  serviceAccountName: app
                  restartPolicy: Never
                  containers: [{name: migration, image: APPLICATION_IMAGE, command: [sleep, "%d"]}]
            """.formatted(SECONDS_UNTIL_ALL_TOKENS_ARE_REFUSED);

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
        writers.measure("the application's account is recreated, and the command exits", () -> {
            recreateApplicationsAccount();
            String leader = writers.last().pod();
            writers.kill(leader, "-KILL $writer");
            namespace.await("a standby writes", () -> !writers.last().pod().equals(leader));
        });

        namespace.await(
                "the Group has the cause and the remedy",
                () -> namespace.group(WriterPods.GROUP).toString().contains("ServiceAccount was deleted or recreated"));
        namespace.await(
                "the heartbeat key lets the new leader report that its check passes",
                () -> namespace
                        .view("demo", WriterPods.GROUP)
                        .path("members")
                        .valueStream()
                        .anyMatch(member -> member.path("memberId")
                                        .asText()
                                        .equals(writers.last().pod())
                                && member.path("ready").asBoolean(true)));
        System.out.println(namespace.kubectl("get", "groups", "-o", "wide"));
        writers.measure("a rollout of these pods", writers::rollOut);
    }

    @Test
    void helmUpgradesAChartWhoseAccountIsAHook(@TempDir Path directory) throws IOException {
        Path chart = directory.resolve("chart");
        Path templates = Files.createDirectories(chart.resolve("templates"));
        Files.writeString(chart.resolve("Chart.yaml"), "{apiVersion: v2, name: writers, version: 1.0.0}");
        String pods = WriterPods.MANIFEST
                .replace("      volumes:", "      serviceAccountName: app\n      volumes:")
                .replace("      annotations:", "      annotations:\n        revision: '{{ .Release.Revision }}'");
        Files.writeString(
                templates.resolve("all.yaml"),
                (HOOKS + "---\n" + pods).replace("APPLICATION_IMAGE", kubernetes.applicationImage()));
        Path kubeconfig = Workstation.of(kubernetes, directory).kubeconfig();
        try (Namespace team = new Namespace("hooks")) {
            Runnable upgrade = () -> new Helm()
                    .run(
                            "upgrade",
                            "--install",
                            "--wait",
                            "--kubeconfig=" + kubeconfig,
                            "--namespace=" + team.name(),
                            "writers",
                            chart.toString());
            team.apply(Manifests.cluster("demo", 1)).awaitReady("demo", 1);
            WriterPods released = new WriterPods(team, upgrade);

            released.measure("helm upgrade --wait of a chart whose account is a hook", () -> {
                upgrade.run();
                released.awaitOnlyCurrentPods();
            });

            assertThat(team.kubectl("logs", "demo-0")).contains("ServiceAccount was deleted or recreated");
        }
    }

    @Test
    void theNodesAreReplacedAfterTheirAccountWasRecreated() {
        writers.measure("the GM nodes' account is deleted, and then a rollout", () -> {
            namespace.kubectl("annotate", "gmc/demo", "groupmembership.io/paused=true");
            namespace.kubectl("delete", "serviceaccount/demo-node");
            namespace.awaitClusterCondition("demo", "Ready", "^False TokenRefused: .*demo-0, demo-1, demo-2");
            String leader = writers.last().pod();
            writers.kill(leader, "-KILL $writer");
            namespace.await("a standby writes", () -> !writers.last().pod().equals(leader));

            namespace.kubectl("annotate", "gmc/demo", "groupmembership.io/paused-");
            namespace.awaitReady("demo", 3);
            writers.rollOut();
        });
    }

    @Test
    void aStatefulSetThatWasScaledBelowItsMajorityComesBack() {
        writers.measure("the StatefulSet is scaled to one", () -> {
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
                    + "      resources: {requests: {cpu: %dm}}".formatted(CpuRequests.freeMillicores(kubernetes)));
            crowded.kubectl("wait", "--for=condition=Ready", "pod/placeholder", Namespace.TIMEOUT_OPTION);
            crowded.apply(Manifests.cluster("demo", 1, "scheduling: {priorityClassName: groupmembership}"));
            crowded.awaitClusterCondition("demo", "Ready", "spec.resources.*a PriorityClass that may preempt");

            crowded.apply(kubernetes.kustomize("deploy/kustomize/components/preempting"));
            crowded.apply(Manifests.cluster("demo", 1, "scheduling: {priorityClassName: groupmembership-preempting}"));

            crowded.awaitReady("demo", 1);
        }
    }

    /** Kubernetes creates the default account again by itself. */
    private void recreateApplicationsAccount() {
        namespace.kubectl("delete", "serviceaccount/default");
        double refused = PodTimer.uptime() + SECONDS_UNTIL_ALL_TOKENS_ARE_REFUSED;
        namespace.await(
                "the work has outlasted the caches", () -> writers.last().seconds() > refused);
    }
}
