package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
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
 * The label decides who is a member, and events and conditions name the real cause. The cluster has the default security,
 * and its name and namespace are as long as they may be.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class LabelsIT {
    private static final String LABEL = "groupmembership.io/group";
    private static final String CLUSTER = "c".repeat(40);
    private static final String LONG_GROUP = "g".repeat(63);
    private static final String SYSTEM = "groupmembership-system";

    @TempDir
    static Path directory;

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace namespace = new Namespace("labels-" + "n".repeat(56));
    private final Namespace allowed = new Namespace("labels-allowed");
    private final Namespace barred = new Namespace("labels-barred");
    private Workstation workstation;

    /** All at once, as a newcomer applies it. */
    @BeforeAll
    void aClusterAndItsPods() throws IOException {
        workstation = Workstation.of(kubernetes, directory);
        kubernetes.kubectl(
                "label", "--overwrite", "namespace", namespace.name(), allowed.name(), SYSTEM, "labels-test=yes");
        namespace
                .apply(Manifests.cluster(
                        CLUSTER,
                        1,
                        "allowedNamespaces: {from: Selector, selector: {matchLabels: {labels-test: 'yes'}}}"))
                .apply(Manifests.groupWithService("web"))
                // a readiness probe that waits for the join could time out while the cluster forms, which is a Warning
                .apply(Manifests.servers("web", "web", 2)
                        .replace("group: web}}", "group: web}, annotations: {groupmembership.io/readiness: none}}"))
                .apply(Manifests.plainServer("late"))
                .apply(Manifests.plainPod("portless"))
                .apply(Manifests.plainServer("deaf").replace("-p 8080", "-p 8081"))
                .apply(Manifests.plainPod("on-host").replace("spec:", "spec:\n  hostNetwork: true"));
        allowed.apply(Manifests.plainServer("alone")).apply(Manifests.groupWithService("solo"));
        barred.apply(
                Manifests.plainPod("barred").replace("command:", "ports: [{containerPort: 8080}]\n      command:"));
        namespace.awaitReady(CLUSTER, 1);
        namespace.awaitMembers("web", 2);
        assertThat(namespace.events()).as("of a healthy start").noneMatch(event -> event.contains(" Warning "));

        // here, so that the nodes have checked these pods for many leases when the tests look at them
        namespace.kubectl("label", "pod", "late", "portless", "deaf", "on-host", LABEL + "=web");
        allowed.kubectl("label", "pod", "alone", LABEL + "=solo");
        barred.kubectl("label", "pod", "barred", LABEL + "=web");
        namespace.awaitMembers("web", 3);
    }

    @AfterAll
    void close() {
        kubernetes.kubectl("-n", SYSTEM, "delete", "deployment/beside", "gmg/" + LONG_GROUP, "--ignore-not-found");
        kubernetes.kubectl("label", "namespace", SYSTEM, "labels-test-");
        namespace.kubectl("delete", "jobs", "--all", "--wait=false");
        Stream.of(namespace, allowed, barred).parallel().forEach(Namespace::close);
    }

    private String leader() {
        return namespace.group("web").at("/status/leader").asText();
    }

    private List<String> members() {
        return namespace
                .group("web")
                .at("/status/memberIds")
                .valueStream()
                .map(id -> id.asText())
                .toList();
    }

    private String awaitLeader() {
        namespace.awaitCondition("web", "LeaderServiceBound", "^True");
        namespace.await(
                "the Service leads to the leader",
                () -> namespace.endpoints("web-leader").equals(Set.of(leader())));
        return leader();
    }

    private String explain(String group, String member) {
        namespace.apply("""
                {apiVersion: v1, kind: ServiceAccount, metadata: {name: reader}}
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: RoleBinding
                metadata: {name: reader}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: groupmembership-view}
                subjects: [{kind: ServiceAccount, name: reader}]
                """);
        String cluster = namespace.name() + "/" + CLUSTER;
        String text = workstation.gm(
                "explain",
                group,
                member,
                "-n",
                namespace.name(),
                "--kubernetes",
                cluster,
                "--service-account",
                "reader");
        System.out.println(text);
        return text;
    }

    @Test
    @Order(1)
    void aPodInTheOperatorsNamespaceGetsASidecar() {
        kubernetes.apply(SYSTEM, Manifests.servers("beside", LONG_GROUP, 1));

        namespace.await(
                "it leads its group",
                () -> kubernetes
                        .kubectl("-n", SYSTEM, "get", "pods", "-l", "groupmembership.io/leader=" + LONG_GROUP)
                        .contains("beside-"));
        kubernetes.kubectl("-n", SYSTEM, "delete", "deployment/beside", "--wait=false");
    }

    @Test
    @Order(2)
    void aLeaderThatLosesItsLabelLeavesAndJoinsAgainWithIt() {
        String former = awaitLeader();

        namespace.kubectl("label", "pod", former, LABEL + "-");

        namespace.awaitCondition("web", "LeaderServiceBound", "^False PodNotFound: .*" + former);
        namespace.await("it has left", () -> !members().contains(former));
        assertThat(namespace.kubectl("exec", former, "-c", "app", "--", "wget", "-qO-", "127.0.0.1:7117/v1/self"))
                .doesNotContain("\"leader\":true");
        assertThat(awaitLeader()).startsWith("web-").isNotEqualTo(former);
        namespace.awaitEvent("web", "Evicted: " + former + ".*its pod lost the label");
        assertThat(explain("web", former)).contains("its pod lost the label", "waited for the revoked lease");

        namespace.kubectl("label", "pod", former, LABEL + "=other");
        namespace.awaitEvent(former, "Warning NoMember: .*can join only group web");
        assertThatThrownBy(() -> workstation.gm("check", "kubernetes"))
                .satisfies(failure -> System.out.println(failure.getMessage()))
                .hasMessageContainingAll(
                        "its label was changed from web to other", "barred: The pod has no sidecar", "never the lead");

        namespace.kubectl("label", "--overwrite", "pod", former, LABEL + "=web");
        namespace.await("it is back", () -> members().contains(former));
    }

    @Test
    @Order(3)
    void aRunningPodThatGetsTheLabelJoinsButNeverLeads() {
        namespace.awaitEvent("late", "Normal JoinedWithoutSidecar");
        namespace.await(
                "it gets traffic", () -> namespace.endpoints("web-members").contains("late"));
        allowed.awaitMembers("solo", 1);
        allowed.awaitCondition("solo", "ServiceBound", "^True");
        allowed.awaitCondition("solo", "LeaderServiceBound", "^False NoLeader");
        assertThat(allowed.group("solo").at("/status/view").asLong())
                .as("it was never removed")
                .isEqualTo(1);

        allowed.kubectl("exec", "alone", "--", "killall", "httpd");
        allowed.awaitEvent("solo", "Crashed: alone .*its containers had ended");
        allowed.await(
                "its next run joins",
                () -> allowed.group("solo").at("/status/view").asLong() == 3);

        allowed.kubectl("label", "pod", "alone", LABEL + "-");
        allowed.awaitCondition("solo", "ServiceBound", "^False NoMembers");
    }

    @Test
    @Order(3)
    void otherRunningPodsStayOutAndAreToldWhy() {
        namespace.awaitEvent("portless", "Warning NotInjected: .*no TCP port");
        namespace.awaitEvent("on-host", "Warning NotInjected: .*host's network");
        namespace.awaitEvent("deaf", "NotInjected: .*can't connect to its port 8080");
        barred.awaitEvent("barred", "Warning NotInjected: .*has no cluster for the pod");
        assertThat(members()).doesNotContain("portless", "on-host", "deaf");
    }

    @Test
    @Order(4)
    void aLeaderThatIsNotReadyOrIsRestartedIsReportedAsThat() {
        String leader = awaitLeader();

        namespace.kubectl("exec", leader, "-c", "app", "--", "touch", "/dev/shm/unready");
        namespace.awaitCondition("web", "LeaderServiceBound", "^False NotReady: .*groupmembership.io/lead: ready");

        namespace.kubectl("exec", leader, "-c", "app", "--", "rm", "/dev/shm/unready");
        namespace.kill(leader, "app");
        namespace.awaitEvent("web", leader + ".*(was restarted|its containers had ended)");
        assertThat(namespace.events()).noneMatch(event -> event.contains("gm leave"));
    }

    @Test
    @Order(5)
    void aServicesPreferenceBecomesHintsAndADrainedPodIsNotListed() {
        namespace.kubectl(
                "patch", "service", "web-members", "-p", "{\"spec\":{\"trafficDistribution\":\"PreferSameNode\"}}");
        namespace.await("the slice has a hint", () -> lateEndpoint().matches("true \\S+"));

        namespace.kubectl("annotate", "pod", "late", "groupmembership.io/drain=true");
        namespace.await("the slice omits the pod", () -> lateEndpoint().isBlank());
    }

    private String lateEndpoint() {
        String endpoint = "{range .items[*].endpoints[?(@.targetRef.name==\"late\")]}";
        String fields = "{.conditions.serving} {.hints.forNodes[*].name}{end}";
        return namespace.kubectl("get", "endpointslices", "-o", "jsonpath=" + endpoint + fields);
    }

    @Test
    @Order(6)
    void aJobThatEndsRightAfterItsJoinHasLeft() {
        namespace.apply(Manifests.job("quick", "quick")
                .replace("backoffLimit: 0", "completions: 4\n  parallelism: 2")
                .replace(
                        "sleep 5",
                        "until wget -qO- '127.0.0.1:7117/v1/self?wait=member' | grep -q incarnation; do :; done"));

        namespace.kubectl("wait", "--for=condition=Complete", "job/quick", Namespace.TIMEOUT_OPTION);

        namespace.awaitMembers("quick", 0);
        assertThat(namespace.group("quick").at("/status/view").asLong()).isGreaterThanOrEqualTo(4);
        assertThat(namespace.events())
                .as("members that leave cause none, except for the lead")
                .noneMatch(event -> event.startsWith("quick ") && !event.startsWith("quick Normal LeaderChanged"));
        assertThat(explain(
                        "quick",
                        namespace.pods("app", "quick").getFirst().getMetadata().getName()))
                .contains("it left");
    }

    @Test
    @Order(7)
    void aGroupIsNotSyncedWhileNoNodeAnswers() {
        namespace.signal(CLUSTER + "-0", "node", "SIGSTOP");
        try {
            namespace.awaitCondition("web", "Synced", "^False NodesUnreachable");
        } finally {
            namespace.signal(CLUSTER + "-0", "node", "SIGCONT");
        }
        namespace.awaitCondition("web", "Synced", "^True");
    }
}
