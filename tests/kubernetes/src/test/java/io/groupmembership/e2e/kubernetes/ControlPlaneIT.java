package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.testing.Needs;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The work goes on, and the operator and its webhook catch up, after faults of the control plane. Prints the times. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker", "apt", "musl", "go-or-micromamba"})
class ControlPlaneIT {
    /** While this file exists, the image's entrypoint does not start the API server again. */
    private static final String API_SERVER_DOWN = "/run/api-server-down";

    private static final String WEBHOOK_SECRET = "groupmembership-webhook-tls";

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace namespace = new Namespace("control-plane");
    private final SystemDeployment operator = SystemDeployment.operator();
    private final SystemDeployment webhook = SystemDeployment.webhook();
    private WriterPods writers;

    @BeforeAll
    void threeNodesAndThreeWriters() {
        kubernetes.assumeOurImage();
        String reason = "an operator that can't renew its Lease exits";
        operator.containers().mayExit(1, reason).mayLog("lost the lead", reason);
        namespace.apply(Manifests.cluster("demo", 3)).awaitReady("demo", 3);
        writers = new WriterPods(namespace);
    }

    @AfterAll
    void close() {
        operator.restore();
        namespace.close();
    }

    /** The longer restart also outlasts the GM nodes' cache of tokens. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLeadMovesWhileTheApiServerRestartsAndNobodyElseIsRemoved(boolean outlastsOperatorsLease) {
        namespace.await("the operator follows the group", this::showsLeader);
        String operatorRuns = "test ! -e /proc/" + process(operator) + " || echo yes";
        String leader = writers.last().pod();
        String process = namespace.pid(leader, "app");
        Map<String, Long> standbys = incarnations();
        standbys.remove(leader);

        writers.measure("the API server restarts, and meanwhile the command exits", () -> {
            restartApiServer(() -> {
                if (outlastsOperatorsLease) {
                    await(
                            "the operator has exited",
                            () -> kubernetes.onServer("sh", "-c", operatorRuns).isEmpty());
                }
                kubernetes.onServer(
                        "nsenter", "-t", process, "-p", "-m", "/bin/sh", "-c", ". /data/pids; kill -KILL $writer");
                await("a standby writes", () -> !writers.last().pod().equals(leader));
            });
            timed("the Group shows the new leader", this::showsLeader);
            writers.awaitOnlyCurrentPods();
        });

        assertThat(incarnations()).containsAllEntriesOf(standbys);
        writers.measure("a rollout after that restart", writers::rollOut);
    }

    /** The API server restarts first. Otherwise it would serve the changes from its cache, on the open connections. */
    @Test
    void theOperatorAndTheWebhookCatchUpWithChangesThatEtcdHasCompacted() {
        String version = namespace.cluster("demo").getMetadata().getResourceVersion();
        operator.containers().mayFailLiveness("the test pauses it");
        webhook.containers().mayFailLiveness("the test pauses it");
        String paused = process(operator) + " " + process(webhook);

        writers.measure("etcd is compacted while the operator and the webhook are paused", () -> {
            kubernetes.onServer("sh", "-c", "kill -STOP " + paused);
            try {
                restartApiServer(() -> {});
                namespace.apply(Manifests.cluster("demo", 3, "sidecar: {resources: {requests: {cpu: 17m}}}"));
                namespace.kubectl("scale", "deployment/writers", "--replicas=2");
                namespace.await(
                        "a pod is gone",
                        () -> namespace
                                        .kubectl("get", "pods", "-l", "app=writers", "-o", "name")
                                        .lines()
                                        .count()
                                == 2);
                compactEtcd();
                assertThat(kubernetes.kubectl(
                                "get", "--raw", "/api/v1/pods?watch=true&timeoutSeconds=5&resourceVersion=" + version))
                        .contains("\"code\":410");
            } finally {
                // the kubelet may have killed them
                kubernetes.onServer("sh", "-c", "kill -CONT " + paused + " || true");
            }
            timed("the webhook knows the new spec", () -> admit().contains("\"17m\""));
            timed(
                    "the Group shows two members",
                    () -> namespace
                                    .group(WriterPods.GROUP)
                                    .at("/status/members")
                                    .asInt()
                            == 2);
            namespace.awaitReady("demo", 3);
            namespace.kubectl("scale", "deployment/writers", "--replicas=3");
            namespace.awaitMembers(WriterPods.GROUP, 3);
        });
    }

    @Test
    void aCertificateOfTheWebhookThatHasExpiredWithoutAnOperatorIsReplaced() throws GeneralSecurityException {
        operator.scale(0);
        expireWebhookCertificate();
        // the API server does not check the certificate of a connection that is open
        kubernetes.kubectl(
                "-n", SystemDeployment.NAMESPACE, "delete", "pods", "-l", "app.kubernetes.io/name=" + webhook.name());
        await("pods are refused", () -> admit().contains("certificate has expired"));

        writers.measure("the webhook's certificate has expired, and the leader's pod is deleted", () -> {
            String leader = writers.last().pod();
            namespace.kubectl("delete", "pod", leader);
            namespace.await("a standby writes", () -> !writers.last().pod().equals(leader));
            assertThat(namespace.pods("app", "writers")).hasSize(2);

            operator.restore();
            timed(
                    "the deleted pod is replaced",
                    () -> namespace.pods("app", "writers").size() == 3);
            writers.awaitOnlyCurrentPods();
        });
    }

    private void expireWebhookCertificate() throws GeneralSecurityException {
        var authority = new CertificateAuthority(keyedCertificate("groupmembership-webhook-ca", "ca"));
        KeyedCertificate expired = authority.issue(
                CertificateRequest.like(keyedCertificate(WEBHOOK_SECRET, "tls").certificate(), Duration.ofDays(90)),
                Instant.now().minus(Duration.ofDays(91)));
        kubernetes
                .client()
                .secrets()
                .inNamespace(SystemDeployment.NAMESPACE)
                .withName(WEBHOOK_SECRET)
                .edit(secret -> secret.edit()
                        .addToStringData("tls.crt", expired.certificatePem())
                        .addToStringData("tls.key", expired.keyPem())
                        .build());
    }

    private KeyedCertificate keyedCertificate(String secret, String file) throws GeneralSecurityException {
        Map<String, String> data = kubernetes
                .client()
                .secrets()
                .inNamespace(SystemDeployment.NAMESPACE)
                .withName(secret)
                .get()
                .getData();
        return KeyedCertificate.read(
                new String(Base64.getDecoder().decode(data.get(file + ".crt")), StandardCharsets.US_ASCII),
                new String(Base64.getDecoder().decode(data.get(file + ".key")), StandardCharsets.US_ASCII));
    }

    /** Returns the pod that a new member would get, or the refusal. */
    private String admit() {
        try {
            return namespace.kubectl(
                    "run",
                    "new",
                    "--image=unused",
                    "-l",
                    "groupmembership.io/group=other",
                    "--dry-run=server",
                    "-o",
                    "json");
        } catch (IllegalStateException refusal) {
            return String.valueOf(refusal.getMessage());
        }
    }

    private void restartApiServer(Runnable whileDown) {
        kubernetes.onServer("touch", API_SERVER_DOWN);
        double began = PodTimer.uptime();
        try {
            kubernetes.onServer("pkill", "-KILL", "-f", "kube-apiserver --etcd-servers");
            await("the API server is down", () -> !isApiServerReady());
            whileDown.run();
        } finally {
            kubernetes.onServer("rm", API_SERVER_DOWN);
        }
        await("the API server is back", this::isApiServerReady);
        System.out.printf(Locale.ROOT, "the API server was down for %.0f s%n", PodTimer.uptime() - began);
    }

    private boolean isApiServerReady() {
        return kubernetes
                .onServer("sh", "-c", "curl -skm 5 https://127.0.0.1:6443/readyz || true")
                .equals("ok");
    }

    private void compactEtcd() {
        String answer = kubernetes.onServer("sh", "-ec", """
                revision=$(curl -sf 127.0.0.1:2379/v3/kv/range -d '{"key": "AA=="}' | jq .header.revision)
                curl -sf 127.0.0.1:2379/v3/kv/compaction -d "{\\"revision\\": $revision, \\"physical\\": true}"
                """);
        assertThat(answer).contains("revision");
    }

    private String process(SystemDeployment deployment) {
        String id = deployment
                .pods()
                .getFirst()
                .getStatus()
                .getContainerStatuses()
                .getFirst()
                .getContainerID();
        String tasks = "ctr -n k8s.io task ls | awk '/^%s/ { print $2 }'".formatted(id.replace("containerd://", ""));
        return kubernetes.onServer("sh", "-c", tasks).strip();
    }

    private boolean showsLeader() {
        return namespace
                .group(WriterPods.GROUP)
                .at("/status/leader")
                .toString()
                .contains(writers.last().pod());
    }

    private Map<String, Long> incarnations() {
        List<JsonNode> members = namespace
                .view("demo", WriterPods.GROUP)
                .path("members")
                .valueStream()
                .toList();
        assertThat(members).hasSize(3);
        return members.stream()
                .collect(Collectors.toMap(
                        member -> member.get("memberId").asText(),
                        member -> member.get("incarnation").asLong()));
    }

    private void timed(String what, Callable<Boolean> condition) {
        double began = PodTimer.uptime();
        namespace.await(what, condition);
        System.out.printf(Locale.ROOT, "%s after %.0f s%n", what, PodTimer.uptime() - began);
    }

    /** Unlike the namespace's, its failure asks the API server nothing. */
    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(Namespace.TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .until(condition);
    }
}
