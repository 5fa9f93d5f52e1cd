package io.groupmembership.e2e.kubernetes;

import static io.groupmembership.e2e.kubernetes.SingletonWorkload.READY;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.testing.Needs;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Does the same to a server with a standby and to a single replica that is recreated, and prints for how long each did
 * not answer. With a standby, the service must come back, and two copies must never run. {@code -Dgm.rows=REGEX} selects rows.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Isolated
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class StandbyComparisonIT {
    private static final int ROWS_AT_ONCE = 3;
    private static final Duration PLAIN_TIMEOUT = Duration.ofSeconds(45);
    private static final String MIGRATES = "touch /data/migrated; sleep 25; " + READY;
    private static final String KILL_SIDECAR = "kill -KILL $(pidof java)";

    /** @param shape sets up the first release */
    private record Row(String name, Consumer<SingletonWorkload> shape, Consumer<SingletonWorkload> step) {
        Row(String name, Consumer<SingletonWorkload> step) {
            this(name, _ -> {}, step);
        }
    }

    private static final List<Row> ROWS = List.of(
            new Row(
                    "long-migration",
                    one -> one.annotations.put("trial-limit", "20s"),
                    one -> one.release(MIGRATES).awaitRollOut()),
            new Row("never-ready", StandbyComparisonIT::evictAFailedRelease),
            new Row("migration", one -> one.release(MIGRATES).awaitRollOut()),
            new Row("roll-out", one -> one.release(READY).awaitRollOut()),
            new Row("deletion", SingletonWorkload::deleteActive),
            new Row(
                    "unready",
                    one -> one.annotations.put("lead", "ready"),
                    one -> one.run(one.active(), "rm /dev/shm/ready")),
            new Row("sleeping-hook", one -> one.fields.put("lifecycle", "{preStop: {sleep: {seconds: 15}}}"), one -> {
                one.release(READY).awaitRollOut();
                one.run(one.active(), "kill $(ps -o ppid,comm | awk '/httpd/ { print $1; exit }')");
                one.assertRunsStay("v1", "v2", "v2");
            }),
            new Row(
                    "flushing-hook",
                    one -> one.fields.put(
                            "lifecycle",
                            "{preStop: {exec: {command: [sh, -c, 'sleep 6; pidof httpd; echo $? $(date) $HOSTNAME >>/data/hooks']}}}"),
                    one -> {
                        one.release(READY).awaitRollOut();
                        one.assertRunsStay("v1", "v2");
                        assertThat(one.read("hooks")).singleElement().asString().startsWith("0 ");
                    }),
            new Row(
                    "proxy",
                    one -> one.secondContainer =
                            "- {name: proxy, image: APPLICATION_IMAGE, command: [sleep, 1d], livenessProbe: {exec: {command: [pidof, httpd]}, periodSeconds: 3}, readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2}}",
                    one -> {
                        one.assertRunsStay("v1");
                        assertThat(one.pods())
                                .flatMap(pod -> pod.getStatus().getContainerStatuses())
                                .allMatch(container -> container.getRestartCount() == 0);
                        one.deleteActive();
                    }),
            new Row(
                    "one-crash",
                    one -> one.release("mkdir /data/crashed && exit 1; " + READY)
                            .awaitRollOut()),
            new Row(
                    "killed-sidecar",
                    one -> one.release("mkdir /data/killed && " + KILL_SIDECAR + "; " + READY)
                            .awaitRollOut()),
            new Row(
                    "command-probe",
                    one -> one.fields.put(
                            "readinessProbe", "{exec: {command: [test, -e, /dev/shm/ready]}, periodSeconds: 30}"),
                    SingletonWorkload::deleteActive),
            new Row("hanging-probe", one -> {
                one.fields.put(
                        "startupProbe",
                        "{exec: {command: [sh, -c, 'until test -e /dev/shm/ready; do sleep 0.5; done']}, periodSeconds: 1, timeoutSeconds: 4, failureThreshold: 10}");
                one.release("sleep 30; " + READY).awaitRollOut();
                assertThat(one.runs()).containsExactly("v1", "v2");
            }),
            new Row("forced-deletion", one -> {
                one.namespace.kubectl("delete", "pod", one.active(), "--force", "--grace-period=0");
                one.await("another run has begun").until(() -> one.read("runs").size() > 1);
            }),
            new Row("evicted-spare", one -> one.kind = "StatefulSet", StandbyComparisonIT::evictASpare),
            new Row("scale-down", StandbyComparisonIT::scaleDown),
            new Row("stateful-set", one -> one.kind = "StatefulSet", one -> {
                one.release("sleep 5; " + READY).awaitRollOut();
                one.release("sleep 5; " + READY).awaitRollOut();
            }),
            new Row(
                    "blue-green",
                    one -> one.labels = "rollouts-pod-template-hash: any",
                    StandbyComparisonIT::promoteAPreview),
            new Row(
                    "partition",
                    one -> {
                        one.kind = "StatefulSet";
                        one.annotations.put("trial", "wait");
                    },
                    StandbyComparisonIT::promoteACanary));

    private final Namespace namespace = new Namespace("comparison");
    private final ExecutorService rows = Executors.newFixedThreadPool(ROWS_AT_ONCE);

    @AfterAll
    void close() {
        rows.shutdownNow();
        namespace.close();
    }

    @TestFactory
    List<DynamicTest> theServiceComesBackWithOneCopy() {
        SingletonWorkload.prepare(namespace);
        namespace
                .containers("killed-sidecar-.*", "groupmembership")
                .mayExit(PodRuns.EXIT_SIGKILL, "the application of this row kills its sidecar");
        namespace.apply(Manifests.cluster("demo", 1)).awaitReady("demo", 1);
        return ROWS.stream()
                .filter(row -> row.name.matches(System.getProperty("gm.rows", ".*")))
                .map(row -> DynamicTest.dynamicTest(row.name, rows.submit(() -> compare(row))::get))
                .toList();
    }

    private void compare(Row row) {
        CompletableFuture<String> plain =
                CompletableFuture.supplyAsync(() -> measure(row, false), Thread::startVirtualThread);
        String withStandby = "FAILED";
        try {
            withStandby = measure(row, true);
        } finally {
            System.out.printf("comparison: %-16s standby: %-8s plain: %s%n", row.name, withStandby, plain.join());
        }
    }

    private String measure(Row row, boolean hasStandby) {
        SingletonWorkload one = new SingletonWorkload(namespace, row.name, hasStandby);
        try {
            row.shape.accept(one);
            one.expose();
            one.release("test -e /data/migrated || " + READY).awaitRollOut();
            ServiceProber requests = ServiceProber.start(namespace, one.name, "8080/ready");
            if (hasStandby) {
                namespace.awaitMembers(one.name, 2);
            }
            int before = requests.count();
            row.step.accept(one);
            boolean recovers = requests.recovers(hasStandby ? SingletonWorkload.TIMEOUT : PLAIN_TIMEOUT);
            if (hasStandby) {
                System.out.println(one.name + " has run " + one.runs());
                assertThat(recovers)
                        .as("the service is back: %s", namespace.group(one.name).path("status"))
                        .isTrue();
            }
            return recovers ? String.format(Locale.ROOT, "%.1f s", requests.unansweredSeconds(before)) : "no end";
        } finally {
            one.remove();
        }
    }

    private static void evictAFailedRelease(SingletonWorkload one) {
        one.annotations.put("trial-limit", "10s");
        one.release("if test -e /data/repaired; then " + READY + "; fi");
        String failed = one.newest();
        if (one.hasStandby) {
            one.awaitMessage("trial-limit of 10s");
            one.namespace
                    .client()
                    .pods()
                    .inNamespace(one.namespace.name())
                    .withName(failed)
                    .evict();
            one.await("its replacement has joined")
                    .until(() -> one.namespace
                            .group(one.name)
                            .at("/status/memberIds")
                            .toString()
                            .contains(one.newest()));
            one.assertRunsStay("v1", "v2", "v1");

            one.run(one.active(), "touch /data/repaired");
            one.awaitMessage(one.newest());
            one.namespace.kubectl("delete", "pod", one.newest());
            one.awaitRollOut();
        }
    }

    /** The gap is that of installing a second workload, which takes the lead. */
    private static void evictASpare(SingletonWorkload one) {
        one.workload = one.hasStandby ? "second" : one.name;
        one.release(READY).awaitRollOut();
        if (one.hasStandby) {
            one.scale(one.name, 1);
            one.namespace.awaitMembers(one.name, 3);
            one.namespace
                    .client()
                    .pods()
                    .inNamespace(one.namespace.name())
                    .withName(one.name + "-0")
                    .evict();
            one.assertRunsStay("v1", "v2");
            one.workload = one.name;
            one.awaitRollOut();
            one.assertRunsStay("v1", "v2");
        }
    }

    /** Kubernetes would remove the younger pod, so that one gets the lead first. */
    private static void scaleDown(SingletonWorkload one) {
        one.deleteActive();
        one.awaitRollOut();
        if (one.hasStandby) {
            String older = one.active();
            one.namespace.kubectl("annotate", "pod", older, "groupmembership.io/drain=true");
            one.await("the younger pod leads").until(() -> !one.active().equals(older));
            String younger = one.active();
            one.scale(one.workload, 1);
            one.await("one pod is left").until(() -> one.pods().size() == 1);
            assertThat(one.newest()).isEqualTo(younger);
        } else {
            one.deleteActive();
        }
    }

    /** Production loses its leader while the preview is next in line. */
    private static void promoteAPreview(SingletonWorkload one) {
        if (one.hasStandby) {
            one.workload = "green";
            one.release(READY).awaitRollOut();
            one.awaitMessage("2 drained");
        }
        for (int i = 0; i < 2; i++) {
            one.deleteActive();
            one.await("the pod is replaced")
                    .until(() -> one.hasStandby
                            ? one.namespace
                                    .group(one.name)
                                    .at("/status/pods")
                                    .asText()
                                    .equals("4/4")
                            : one.namespace.endpoints(one.name).size() == 1);
        }
        if (one.hasStandby) {
            one.assertRunsStay("v1", "v1", "v1");
            one.scale(one.name, 0);
            one.await("the preview leads").until(() -> one.active().startsWith("green-"));
        } else {
            one.release(READY).awaitRollOut();
        }
    }

    private static void promoteACanary(SingletonWorkload one) {
        one.strategy = "updateStrategy: {rollingUpdate: {partition: 1}}";
        one.release(READY).awaitRollOut();
        one.assertRunsStay("v1");
        one.namespace.kubectl(
                "patch", "statefulset", one.name, "-p", "spec: {updateStrategy: {rollingUpdate: {partition: 0}}}");
        one.awaitRollOut();
        one.assertRunsStay("v1", "v2");
    }
}
