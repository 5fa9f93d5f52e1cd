package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.crds.Conditions;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster in the hands of its administrator: a pipeline installs and changes it, a machine outside joins, and it is
 * backed up, stopped, lost and restored. The tests run in order, on one cluster with the default security.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class InstallationIT {
    private static final String NAME = "installation";
    private static final String CLUSTER = NAME + "/demo";

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace namespace = new Namespace(NAME);
    private final Helm helm = new Helm();
    private Path directory;
    private Workstation workstation;

    @BeforeAll
    void createAnAccount(@TempDir Path temporary) throws IOException {
        directory = temporary;
        workstation = Workstation.of(kubernetes, directory);
        kubernetes.kubectl("label", "namespace", NAME, "pod-security.kubernetes.io/enforce=restricted");
        namespace.kubectl("create", "serviceaccount", "vm");
        namespace.kubectl("create", "rolebinding", "vm", "--clusterrole=edit", "--serviceaccount=" + NAME + ":vm");
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    @Test
    @Order(1)
    void helmWaitsForANewClusterWhoseStartLeavesNoWarning() throws IOException {
        release("install");

        assertThat(namespace.cluster("demo").getStatus().readyReplicas()).isOne();
        assertThat(warnings()).isEmpty();
    }

    @Test
    @Order(2)
    void helmWaitsUntilAChangeIsCarriedOut() throws IOException {
        String before = node().getMetadata().getUid();

        release(
                "upgrade",
                "serviceType: NodePort",
                "security: {certificateNames: [groups.example.com, " + machine() + "]}");

        assertThat(node().getMetadata().getUid()).isNotEqualTo(before);
        assertThat(node().getStatus().getContainerStatuses().getFirst().getReady())
                .isTrue();
    }

    /** This machine has no route to the pods: they reach it through the address of their machine. */
    @Test
    @Order(3)
    void aMachineOutsideJoinsByAnyNameOfTheCertificate() throws IOException {
        String port = namespace.kubectl("get", "service", "demo", "-o", "jsonpath={.spec.ports[0].nodePort}");
        Path ca = Files.writeString(
                directory.resolve("ca.crt"),
                namespace.kubectl(
                        "get", "configmap", "groupmembership-ca." + NAME + ".demo", "-o", "jsonpath={.data.ca\\.crt}"));
        Path token = Files.writeString(
                directory.resolve("token"),
                namespace.kubectl("create", "token", "vm", "--audience", "groupmembership.io"));
        List<String> outside = List.of(
                "--namespace",
                NAME,
                "--server",
                "https://" + machine() + ":" + port,
                "--ca",
                ca.toString(),
                "--token-file",
                token.toString());

        // the command runs only once a heartbeat has been answered and confirmed
        assertThat(gm(List.of("join", "web", "--id", "vm-1"), outside, "--", "echo", "member"))
                .contains("member");
        assertThat(gm(
                        List.of("join", "web", "--id", "vm-2"),
                        outside,
                        "--server-name",
                        "groups.example.com",
                        "--",
                        "echo",
                        "member"))
                .contains("member");
        assertThat(gm(List.of("members", "web"), outside, "--server-name", "demo." + NAME))
                .startsWith("MEMBER");
        assertThatThrownBy(() -> gm(List.of("members", "web"), outside, "--server-name", "other.example.com"))
                .hasMessageContaining("is for other names");
    }

    @Test
    @Order(4)
    void aHeartbeatThatTheNodesRefuseShowsInTheConditionsAndAsAnEvent() {
        patch("{\"heartbeat\": {\"intervalMillis\": 1000, \"misses\": 2}}");

        namespace.await("it is refused", () -> condition("Refused").getStatus().equals("True"));
        assertThat(condition("Ready").getReason()).isEqualTo("HeartbeatRefused");
        assertThat(warnings()).contains("HeartbeatRefused", "spec.heartbeat", "spec.env");

        patch("{\"heartbeat\": null}");
        namespace.awaitReady("demo", 1);
    }

    @Test
    @Order(5)
    void aClusterIsStoppedForTheNightAndTakesAChangeInTheMorning() {
        asAccount("vm", "kv", "put", "colour", "green", "-n", NAME);
        namespace.kubectl("annotate", "gmc/demo", "groupmembership.io/paused=true");
        patch("{\"serviceType\": \"ClusterIP\"}");
        namespace.await(
                "the change waits",
                () -> condition("Ready").getMessage().equals("paused before: apply the changed spec"));

        namespace.kubectl("scale", "statefulset/demo", "--replicas=0");
        namespace.kubectl("wait", "--for=delete", "pod/demo-0", Namespace.TIMEOUT_OPTION);
        namespace.await(
                "the quorum is lost", () -> condition("QuorumLost").getStatus().equals("True"));
        namespace.kubectl("annotate", "gmc/demo", "groupmembership.io/paused-");
        namespace.kubectl("wait", "--for=condition=Ready", "gmc/demo", Namespace.TIMEOUT_OPTION);

        assertThat(asAccount("vm", "kv", "get", "colour", "-n", NAME)).startsWith("green");
        assertThat(namespace.kubectl("get", "service", "demo", "-o", "jsonpath={.spec.type}"))
                .isEqualTo("ClusterIP");
    }

    @Test
    @Order(6)
    void theSampleKeepsBackupsWithAnAccountThatMayDoNothingElse() throws IOException {
        String file = directory.resolve("now.gmbackup").toString();
        namespace.apply(
                sample("backups.yaml").replace("groupmembership-ca.default.", "groupmembership-ca." + NAME + "."));

        namespace.kubectl("create", "job", "now", "--from=cronjob/demo-backup");
        namespace.await(
                "the job has ended",
                () -> !namespace
                        .kubectl("get", "job/now", "-o", "jsonpath={.status.succeeded}{.status.failed}")
                        .isEmpty());

        assertThat(namespace.kubectl("logs", "job/now")).contains("wrote /backups/", ", 1 key,");
        assertThat(asAccount("demo-backup", "backup", file)).contains(", 1 key,");
        assertThatThrownBy(() -> asAccount("demo-backup", "kv", "get", "colour", "-n", NAME))
                .hasMessageContaining("may not get keys");
        assertThatThrownBy(() -> asAccount("vm", "backup", file, "--force"))
                .hasMessageContaining("may not get backups");
        assertThatThrownBy(() -> workstation.gm("restore", file, "--kubernetes", CLUSTER))
                .hasMessageContaining("does not wait for a backup");
    }

    @Test
    @Order(7)
    void aBackupOfTheSampleIsRestoredIntoANewClusterOfThree() throws IOException {
        String before = namespace.cluster("demo").getStatus().clusterId();
        namespace.apply(sample("backups-reader.yaml"));
        namespace.kubectl("delete", "gmc", "demo");
        namespace.kubectl("delete", "pvc,secret", "-l", "groupmembership.io/cluster=demo");
        namespace.apply(Manifests.cluster("demo", 3, "startFrom: Backup"));
        namespace.kubectl("wait", "--for=condition=Ready", "pod/demo-backups", Namespace.TIMEOUT_OPTION);
        String newest = namespace
                .kubectl("exec", "demo-backups", "--", "ls", "/backups")
                .strip();
        Path file = directory.resolve(newest);
        namespace.kubectl("cp", "demo-backups:/backups/" + newest, file.toString());

        String said = workstation.gm("restore", file.toString(), "--kubernetes", CLUSTER, "--recovery-epoch", "8001");

        assertThat(said)
                .contains("restored cluster " + CLUSTER, "recovery epoch 8001", "3 of 3 nodes are ready")
                .doesNotContain(before);
        assertThat(warnings()).isEmpty();
        // the others have received the state, and don't need the founder
        namespace.kubectl("delete", "pvc/data-demo-0", "pod/demo-0", "--wait=false");
        namespace.await(
                "the founder is gone", () -> condition("Ready").getStatus().equals("False"));
        namespace.awaitReady("demo", 3);
        assertThat(asAccount("vm", "kv", "get", "colour", "-n", NAME)).startsWith("green");
    }

    /** Installs or upgrades a chart with a cluster of one node, and waits as a pipeline does. */
    private void release(String verb, String... spec) throws IOException {
        Path chart = directory.resolve("chart");
        Files.createDirectories(chart.resolve("templates"));
        Files.writeString(chart.resolve("Chart.yaml"), "{apiVersion: v2, name: demo, version: 1.0.0}");
        Files.writeString(chart.resolve("templates/cluster.yaml"), Manifests.cluster("demo", 1, spec));
        helm.run(
                verb,
                "demo",
                chart.toString(),
                "-n",
                NAME,
                "--kubeconfig=" + workstation.kubeconfig(),
                "--wait",
                Namespace.TIMEOUT_OPTION);
    }

    private void patch(String spec) {
        namespace.kubectl("patch", "gmc/demo", "--type=merge", "-p", "{\"spec\": " + spec + "}");
    }

    private Condition condition(String type) {
        return Conditions.find(namespace.cluster("demo").getStatus().conditions(), type)
                .orElseThrow();
    }

    /** About the present cluster. */
    private String warnings() {
        String uid = namespace.cluster("demo").getMetadata().getUid();
        return namespace.kubectl(
                "get",
                "events",
                "--field-selector=type=Warning,involvedObject.uid=" + uid,
                "-o",
                "jsonpath={range .items[*]}{.reason}: {.message}{'\\n'}{end}");
    }

    private Pod node() {
        return namespace.client().pods().inNamespace(NAME).withName("demo-0").get();
    }

    private String machine() {
        return node().getStatus().getHostIP();
    }

    private String asAccount(String account, String... arguments) {
        return gm(List.of(arguments), List.of("--kubernetes", CLUSTER, "--service-account", account));
    }

    private String gm(List<String> command, List<String> options, String... more) {
        return workstation.gm(
                Stream.of(command, options, List.of(more)).flatMap(List::stream).toArray(String[]::new));
    }

    private static String sample(String file) throws IOException {
        return Files.readString(Kubernetes.HOME.resolve("deploy/samples").resolve(file))
                .replace("image: busybox:1", "image: APPLICATION_IMAGE");
    }
}
