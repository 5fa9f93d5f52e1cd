package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The operator leaves a user's objects alone, and nothing that a user has asked for is dropped silently. The tests run
 * in order, on one cluster that is named like an application.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class NothingLostIT {
    private static final String HAND_OVER = "app.kubernetes.io/managed-by=operator.groupmembership.io";
    private static final String WHILE_LEADER = "groupmembership.io/run=while-leader";
    private static final String GROUP = "groupmembership.io/group=jobs";
    private static final String CLUSTER = Manifests.cluster("shop", 1, "storage: {whenScaled: Delete}");

    /** Of each kind, an object with a name that the cluster needs. */
    private static final String APPLICATION = Manifests.service("shop", "app", "shop") + """
            ---
            apiVersion: policy/v1
            kind: PodDisruptionBudget
            metadata: {name: shop}
            spec: {maxUnavailable: 2, selector: {matchLabels: {app: shop}}}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: shop}
            spec:
              replicas: 0
              selector: {matchLabels: {app: shop}}
              template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: app, image: app}]}}
            ---
            {apiVersion: v1, kind: ServiceAccount, metadata: {name: shop-node}}
            ---
            apiVersion: rbac.authorization.k8s.io/v1
            kind: RoleBinding
            metadata: {name: shop-node}
            roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: shop-ca}, stringData: {tls.key: precious}}
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: shop-identity}, stringData: {password: precious}}
            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: groupmembership-ca.nothing-lost.shop}, data: {a: b}}
            """;

    private static final List<String> TAKEN = List.of(
            "Service shop",
            "PodDisruptionBudget shop",
            "StatefulSet shop",
            "ServiceAccount shop-node",
            "RoleBinding shop-node",
            "Secret shop-ca",
            "Secret shop-identity",
            "ConfigMap groupmembership-ca.nothing-lost.shop");

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace namespace = new Namespace("nothing-lost");

    @AfterAll
    void close() {
        namespace.close();
    }

    @Test
    @Order(1)
    void aClusterThatIsNamedLikeAnApplicationIsRefusedAndTakesNothingWithIt() {
        namespace.apply(APPLICATION);
        List<String> before = application();

        namespace.apply(CLUSTER);

        assertThat(awaitRefusal("NameTaken")).contains(TAKEN);
        assertThat(namespace.kubectl("get", "all,secrets,configmaps", "-l", HAND_OVER, "-o", "name"))
                .isEmpty();
        namespace.kubectl("delete", "gmc", "shop", "--cascade=foreground");
        assertThat(application()).isEqualTo(before);
    }

    /** The objects without what controllers write. */
    private List<String> application() {
        String parts = "jsonpath={.metadata.uid} {.metadata.labels} {.metadata.ownerReferences} {.spec} {.data}";
        return TAKEN.stream()
                .map(object -> namespace.kubectl("get", object.replace(' ', '/'), "-o", parts))
                .toList();
    }

    @Test
    @Order(2)
    void anObjectCanBeHandedOverAndHandMadeClaimsStay() {
        TAKEN.stream().skip(1).forEach(object -> namespace.kubectl("delete", object.replace(' ', '/')));
        // the Service keeps its port, which needs a name beside the operator's
        String named = "[{\"op\": \"add\", \"path\": \"/spec/ports/0/name\", \"value\": \"web\"}]";
        namespace.kubectl("patch", "service", "shop", "--type=json", "-p", named);
        namespace.kubectl("label", "service", "shop", HAND_OVER);
        // one that has no volume yet, and one that looks as if it was left over from a scale-down
        namespace.apply(claim("data-shop-1", "")).apply(claim("data-shop-2", "volumeName: elsewhere"));

        namespace.apply(CLUSTER).awaitReady("shop", 1);

        assertThat(namespace.kubectl("get", "service", "shop", "-o", "jsonpath={.spec.selector}"))
                .contains("groupmembership-node");
        assertThat(namespace.kubectl("get", "pvc", "-o", "jsonpath={.items[*].metadata.name}"))
                .isEqualTo("data-shop-0 data-shop-1 data-shop-2");
        assertThat(namespace.kubectl("get", "pvc", "-l", HAND_OVER, "-o", "jsonpath={.items[*].metadata.name}"))
                .isEqualTo("data-shop-0");

        namespace.kubectl("label", "pvc", "data-shop-2", HAND_OVER);
        namespace.kubectl("wait", "--for=delete", "pvc/data-shop-2", Namespace.TIMEOUT_OPTION);
    }

    private static String claim(String name, String more) {
        return """
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata:
                  name: %s
                  labels: {app.kubernetes.io/name: groupmembership-node, groupmembership.io/cluster: shop}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, %s}
                """.formatted(name, more);
    }

    @Test
    @Order(3)
    void anObjectThatIsTakenBackFromARunningClusterIsLeftAloneWhileGroupsGoOn() {
        namespace.kubectl(
                "patch",
                "pdb/shop",
                "--type=merge",
                "-p",
                "{\"metadata\": {\"labels\": null, \"ownerReferences\": null}, \"spec\": {\"maxUnavailable\": 2}}");

        assertThat(awaitRefusal("NameTaken")).contains("PodDisruptionBudget shop,");
        run("leader", "--annotations=" + WHILE_LEADER, "--labels=" + GROUP);
        namespace.awaitMembers("jobs", 1);
        assertThat(namespace.kubectl("get", "pdb/shop", "-o", "jsonpath={.spec.maxUnavailable}"))
                .isEqualTo("2");

        namespace.kubectl("delete", "pdb/shop");
        namespace.awaitReady("shop", 1);
    }

    @Test
    @Order(4)
    void aJobWhoseWaitingPodIsDeletedIsNotComplete() {
        namespace.apply(Manifests.job("backup", "jobs")
                .replace("jobs}}", "jobs}, annotations: {groupmembership.io/run: while-leader}}")
                // the Job then waits for the pod's exit code
                .replace("backoffLimit: 0", "backoffLimit: 0\n  podReplacementPolicy: Failed"));
        namespace.awaitMembers("jobs", 2);

        namespace.kubectl("delete", "pod", "-l", "app=backup");

        String ends = "jsonpath={.status.conditions[?(@.status==\"True\")].type}";
        namespace.await(
                "the Job has ended",
                () -> !namespace.kubectl("get", "job/backup", "-o", ends).isEmpty());
        assertThat(namespace.kubectl("get", "job/backup", "-o", ends))
                .contains("Fail")
                .doesNotContain("Complete");
    }

    @Test
    @Order(5)
    void aRefusedResizeIsTakenBackButVolumesDoNotShrink() {
        kubernetes.kubectl("patch", "storageclass", "local", "-p", "{\"allowVolumeExpansion\": false}");
        resize("3Gi");
        assertThat(awaitRefusal("KubernetesRefused")).contains("set spec.storage.size to 1Gi");

        assertThatThrownBy(() -> resize("512Mi")).hasMessageContaining("volumes can't shrink");
        resize("1Gi");

        namespace.awaitReady("shop", 1);
    }

    private void resize(String size) {
        namespace.kubectl(
                "patch",
                "gmc",
                "shop",
                "--type=merge",
                "-p",
                "{\"spec\": {\"storage\": {\"size\": \"" + size + "\"}}}");
    }

    @Test
    @Order(6)
    void aPodThatWouldIgnoreWhileLeaderIsRefusedAndNoOtherPod() {
        String annotated = "--annotations=" + WHILE_LEADER;
        assertThatThrownBy(() -> run("unlabelled", annotated))
                .hasMessageContainingAll("every replica would run", "lacks the label groupmembership.io/group");
        assertThatThrownBy(() -> run("system", annotated, "--labels=" + GROUP, "-n", "kube-system", "--dry-run=server"))
                .hasMessageContaining("with allowKubeSystem in the chart");

        run("plain");
        namespace.kubectl("annotate", "pod", "plain", WHILE_LEADER);
    }

    @Test
    @Order(7)
    void deletingAClusterWithMembersGivesAWarning(@TempDir Path directory) throws IOException {
        namespace.await(
                "the status has the member",
                () -> Integer.valueOf(1)
                        .equals(namespace.cluster("shop").getStatus().members()));
        Workstation workstation = Workstation.of(kubernetes, directory);

        String said = Kubernetes.run(
                Namespace.TIMEOUT,
                "sh",
                "-c",
                "\"$0\" --kubeconfig \"$1\" -n nothing-lost delete gmc shop 2>&1",
                workstation.kubectl().toString(),
                workstation.kubeconfig().toString());

        assertThat(said).contains("Warning: ", "cluster nothing-lost/shop still has 1 member.", "deleted");
    }

    @Test
    @Order(8)
    void afterAnUninstallThePolicyStillRefuses() {
        String uninstalled = kubernetes.kustomize("deploy/kustomize/uninstall");
        assertThat(uninstalled)
                .contains("kind: MutatingWebhookConfiguration")
                .doesNotContain("name: groupmembership-while-leader", "kind: CustomResourceDefinition");
        String webhook = "mutatingwebhookconfiguration/groupmembership";
        String skip =
                "{\"key\": \"kubernetes.io/metadata.name\", \"operator\": \"NotIn\", \"values\": [\"nothing-lost\"]}";
        String path = "\"path\": \"/webhooks/0/namespaceSelector/matchExpressions/0\"";

        // to the pods of this namespace, that is the same
        kubernetes.kubectl(
                "patch", webhook, "--type=json", "-p", "[{\"op\": \"add\", " + path + ", \"value\": " + skip + "}]");
        try {
            Awaitility.await()
                    .atMost(Namespace.TIMEOUT)
                    .untilAsserted(() -> assertThatThrownBy(() -> run(
                                    "late", "--annotations=" + WHILE_LEADER, "--labels=" + GROUP, "--dry-run=server"))
                            .hasMessageContaining("is not installed, or does not manage namespace nothing-lost"));
        } finally {
            kubernetes.kubectl("patch", webhook, "--type=json", "-p", "[{\"op\": \"remove\", " + path + "}]");
        }
    }

    private void run(String pod, String... options) {
        List<String> words = new ArrayList<>(List.of("run", pod, "--image=" + kubernetes.applicationImage()));
        words.addAll(List.of(options));
        words.addAll(List.of("--command", "--", "sleep", "3600"));
        namespace.kubectl(words.toArray(String[]::new));
    }

    private String awaitRefusal(String reason) {
        return namespace.awaitClusterCondition("shop", "Refused", "^True " + reason);
    }
}
