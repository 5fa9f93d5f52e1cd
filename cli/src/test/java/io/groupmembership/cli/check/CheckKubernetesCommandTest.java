package io.groupmembership.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.FakeKubectl;
import io.groupmembership.cli.GmRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With a kubectl that answers from files, named like the first two words of what it is asked. */
final class CheckKubernetesCommandTest {
    private static final String KUBECTL = """
            case "$*" in
              *groupmembership-webhook*) file=webhook ;;
              *pods*groupmembership-operator*) file=operator-pods ;;
              auth*) cat auth; grep -q yes auth; exit ;;
              *) file=$1-$2 ;;
            esac
            [ -f "$file" ] || { echo "The connection to the server was refused" >&2; exit 1; }
            cat "$file"
            """;

    private static final String LONG_AGO = "2020-01-01T00:00:00Z";

    @TempDir
    Path directory;

    @BeforeEach
    void kubectl() throws IOException {
        FakeKubectl.write(directory, KUBECTL);
    }

    private void answer(String question, String answer) throws IOException {
        Files.writeString(directory.resolve(question), answer);
    }

    private void version(String minor) throws IOException {
        answer(
                "version--o",
                "{\"serverVersion\":{\"major\":\"1\",\"minor\":\"" + minor + "\",\"gitVersion\":\"v1." + minor
                        + "\"}}");
    }

    private static String deployment(int available) {
        return "{\"items\":[{\"metadata\":{\"namespace\":\"system\",\"name\":\"d\"},\"spec\":{\"replicas\":2},\"status\":{"
                + (available == 0 ? "" : "\"availableReplicas\":" + available) + "}}]}";
    }

    private static String cluster(String ready, String message) {
        return "{\"items\":[{\"metadata\":{\"namespace\":\"shop\",\"name\":\"demo\"},\"status\":{\"conditions\":["
                + "{\"type\":\"Ready\",\"status\":\"" + ready + "\",\"message\":\"" + message + "\"}]}}]}";
    }

    private GmRun check() {
        return GmRun.of(
                Map.of("GM_KUBECTL", directory.resolve("kubectl").toString(), "PATH", System.getenv("PATH")),
                "",
                "check",
                "kubernetes");
    }

    private void givenAHealthyInstallation() throws IOException {
        version("35");
        answer("get-crd", "customresourcedefinition.apiextensions.k8s.io/groupmembershipclusters.groupmembership.io\n");
        answer("get-deployments", deployment(2));
        answer("webhook", deployment(2));
        answer("get-mutatingwebhookconfiguration", "groupmembership LS0t");
        answer("get-groupmembershipclusters", cluster("True", "3 of 3 nodes are ready"));
        answer(
                "get-pods",
                "shop/web-0|groupmembership||web|web|true|demo|Running\nshop/web-1|istio-proxy groupmembership||web|web|true|demo|Running\n");
        answer("get-events", "ReplicaSet|shop/web|exceeded quota\n");
        answer("get-groups.groupmembership.io", group("Empty", "NoPods", LONG_AGO));
        answer("get-validatingadmissionpolicybindings", "b/groupmembership-operator\nb/groupmembership-sharing\n");
        answer("get-deployments,statefulsets", "shop/web payments\n");
    }

    private static String group(String state, String reason, String since) {
        return "shop/web\t" + state + "\t" + reason + "\t" + since + "\t\tthe details\n";
    }

    @ParameterizedTest
    @CsvSource({
        "NodesUnreachable, NoNodeAnswers, failed",
        "NodesUnreachable, '', failed",
        "NoCluster, ClusterNotFound, failed",
        "Refused, PolicyRefused, failed",
        "Down, NotJoined, failed",
        "Unavailable, LeaderNotReady, failed",
        "NoLeader, NoCandidate, failed",
        "NoLeader, PodsStopping, warning",
        "NoLeader, NoSidecar, warning",
        "Degraded, NoMemberServes, failed",
        "Degraded, ShardsUnowned, failed",
        "Degraded, RebalancingBlocked, failed",
        "Degraded, MemberDrained, warning"
    })
    void itFailsIfTheNodesAreUnreachableOrNobodyWorks(String state, String reason, String level) throws IOException {
        givenAHealthyInstallation();
        answer("get-groups.groupmembership.io", group(state, reason, LONG_AGO));

        GmRun run = check();

        assertThat(run.out()).containsPattern(level + " +group shop/web: " + state + ".*: the details");
        assertThat(run.exitCode()).isEqualTo(level.equals("failed") ? ExitCode.ERROR : ExitCode.OK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1 Insufficient cpu", "1 Too many pods"})
    void anOperatorThatMayNotPreemptIsReportedWithTheRemedy(String reason) throws IOException {
        givenAHealthyInstallation();
        answer("get-deployments", deployment(1));
        answer("operator-pods", reason + ". preemption: not eligible due to preemptionPolicy=Never.");

        assertThat(check().out()).contains("these pods may not preempt others");
    }

    @Test
    void aHandoverOnlyWarnsAndManyWarningsHideNoFailure() throws IOException {
        givenAHealthyInstallation();
        String handovers =
                group("Unavailable", "LeaderNotReady", "2999-01-01T00:00:00Z").repeat(9)
                        + group("Down", "PodsStarting", "2999-01-01T00:00:00Z")
                        + group("Degraded", "NoMemberServes", "2999-01-01T00:00:00Z");
        answer("get-groups.groupmembership.io", handovers);
        assertThat(check().exitCode()).isEqualTo(ExitCode.OK);

        answer("get-groups.groupmembership.io", handovers + group("Down", "Crashing", LONG_AGO));
        assertThat(check().out()).contains("failed   group shop/web: Down (Crashing)", "2 more groups");
    }

    @Test
    void eachWorkloadThatCouldNotCallTheWebhookGetsItsRemedy() throws IOException {
        givenAHealthyInstallation();
        answer("get-events", """
                ReplicaSet|shop/web|FAILURE
                ReplicaSet|shop/recovered|FAILURE
                ReplicaSet|shop/deleted|FAILURE
                ReplicaSet|shop/large|FAILURE
                ReplicaSet|shop/large|exceeded quota
                StatefulSet|shop/db|FAILURE
                DaemonSet|shop/logs|FAILURE
                Job|shop/report|FAILURE
                """.replace("FAILURE", "failed calling webhook \"inject.groupmembership.io\""));
        answer("get-replicaset", "shop/web|2|10\nshop/recovered|3|3\nshop/large|0|1\n");
        answer("get-statefulset", "shop/db||1\n");
        answer("get-daemonset", "shop/logs|1|2\n");

        GmRun run = check();

        assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
        assertThat(run.out())
                .contains("stay missing, run: kubectl annotate --overwrite replicaset -n shop web retry=")
                .contains("end the back-off: kubectl annotate --overwrite statefulset -n shop db retry=")
                .contains("end the back-off: kubectl annotate --overwrite daemonset -n shop logs retry=")
                .contains("the Job tries again within a minute")
                .doesNotContain("pod template", "recovered", "deleted", "large");
    }

    @Test
    void anOldSidecarFailsTheCheck() throws IOException {
        givenAHealthyInstallation();
        answer(
                "get-pods",
                "shop/web-0|groupmembership||web|web|true|demo|Running\nshop/web-1|groupmembership||web|web||demo|Running\n");

        assertThat(check().out()).contains("failed   the sidecar is of 0.5.0 or earlier in 1 pod: shop/web-1");
    }

    @Test
    void aDenialFailsTheCheckWhilePodsAreMissing() throws IOException {
        givenAHealthyInstallation();
        answer("get-events", "ReplicaSet|shop/web|admission webhook \"inject.groupmembership.io\" denied it\n");
        answer("get-replicaset", "shop/web|0|1\n");
        assertThat(check().out()).contains("failed   pods are missing, because they were refused: replicaset shop/web");

        answer("get-replicaset", "shop/web|1|1\n");
        assertThat(check().out()).doesNotContain("refused");
    }

    @Test
    void aHealthyInstallationPasses() throws IOException {
        givenAHealthyInstallation();

        GmRun run = check();

        assertThat(run.out().lines()).hasSize(6).allMatch(line -> line.startsWith("ok "));
        assertThat(run.out()).contains("ok       cluster shop/demo: 3 of 3 nodes are ready");
        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
    }

    @Test
    void aPodOfANamespaceThatIsNotAllowedFailsTheCheckWithoutAGroup() throws IOException {
        givenAHealthyInstallation();
        answer("get-groupmembershipclusters", cluster("True", "ready").replace("\"status\":{", """
                "spec":{"allowedNamespaces":{"from":"Selector","selector":{"matchLabels":{"trusted":"yes"}}}},"status":{"""));
        answer("get-namespaces", "team-a");
        answer("get-pods", """
                team-a/job-1|groupmembership||job|job|true|shop/demo|Running
                team-b/job-2|groupmembership||job|job|true|shop/demo|Running
                team-b/job-3|groupmembership||job|job|true|shop/demo|Succeeded
                """);

        GmRun run = check();

        assertThat(run.out())
                .contains("failed   cluster shop/demo does not allow the namespace of 1 pod: team-b/job-2\n");
        assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
    }

    @Test
    void eachProblemIsReportedWithItsFix() throws IOException {
        version("28+");
        answer("get-crd", "there");
        answer("get-deployments", deployment(1));
        answer("webhook", deployment(0));
        answer("get-mutatingwebhookconfiguration", "groupmembership ");
        answer("get-groupmembershipclusters", cluster("False", "exceeded quota"));
        answer("get-pods", """
                shop/web-0|groupmembership|ImagePullBackOff|web|web|true|demo|Running
                shop/web-1|||web|||demo|Running
                shop/web-2|other||web|||demo|Running
                shop/web-3|groupmembership||other|web|true|demo|Running
                """);
        answer("get-events.v1.", """
                shop/web-1|NotInjected|its port is closed
                shop/web-2|NotInjected|it has no TCP port
                shop/web-1|JoinedWithoutSidecar|it is a member
                """);
        answer("get-events", "Job|shop/web|admission webhook \"pods.groupmembership.io\" denied the request: no\n");
        answer("get-deployments,statefulsets", "shop/web payments\nshop/mine \n");
        answer(
                "get-groups.groupmembership.io",
                "shop/web\tDegraded\t\t\tNetworkPolicy a.b blocks it. To allow that, run: this\t1 pod is out\n");

        GmRun run = check();

        assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
        assertThat(run.out())
                .contains("failed   Kubernetes v1.28+ has no sidecar containers")
                .contains("warning  anybody who may create a cluster can put an image into the labelled pods of other")
                .contains("delete any ClusterRoleBinding\n         -> upgrade to Kubernetes 1.30")
                .contains("warning  groupmembership-operator: 1 of 2 pods are available")
                .contains("failed   groupmembership-webhook: 0 of 2 pods are available")
                .contains("-> kubectl describe pods -n system -l app.kubernetes.io/name=groupmembership-webhook")
                .contains("failed   the API server does not trust the webhook's certificate")
                .contains("failed   cluster shop/demo: exceeded quota\n         -> kubectl describe gmc -n shop demo")
                .contains("failed   group shop/web: NetworkPolicy a.b blocks it\n         -> To allow that, run: this")
                .contains("warning  pods were refused in the last hour: job shop/web: admission webhook")
                .contains("warning  the label groupmembership.io/group has no effect on shop/mine\n")
                .contains("warning  not yet members: 1 pod whose application is not running: shop/web-0"
                        + " (ImagePullBackOff)\n         -> kubectl describe pod -n shop web-0")
                .contains("failed   shop/web-2: it has no TCP port\n         -> kubectl describe pod -n shop web-2")
                .contains("warning  no sidecar, and so never the lead, for 1 pod: shop/web-1")
                .contains("failed   shop/web-3 is not a member: its label was changed from web to other");
    }

    @Test
    void beforeAnInstallItSaysWhatIsMissing() throws IOException {
        version("31");
        answer("get-crd", "");
        answer("auth", "no\n");
        answer("get-storageclass", "");

        GmRun run = check();

        assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
        assertThat(run.out())
                .contains("ok       Kubernetes v1.31")
                .contains("failed   you may not create customresourcedefinitions")
                .contains("warning  there is no default storage class")
                .contains("warning  the operator is not installed");
    }

    @Test
    void anApiServerThatDoesNotAnswerIsReported() {
        GmRun run = check();

        assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
        assertThat(run.out()).startsWith("failed   kubectl version -o json: The connection to the server was refused");
    }

    @Test
    void missingItemsOfTheChecklistAreNamedWithoutAFailure() throws IOException {
        givenAHealthyInstallation();
        answer("get-gmc", "shop|demo|1||2|tls open\ngood|demo|3|groupmembership||tls kubernetes\n");
        answer("get-cronjobs", """
                good|groupmembership-backup suspend=false|https://demo:7700
                shop| suspend=false|https://demo:7700
                shop|groupmembership-backup suspend=true|https://demo:7700
                """);
        answer("get-poddisruptionbudgets", "good|\nshop|demo\n");
        answer("get-pod", "shop|web\ngood|web\n");
        answer("get-clusterrolebindings", "groupmembership-operator-hosting\n");

        GmRun run = check();

        assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .contains("missing for production: three GM nodes for shop/demo; a PriorityClass for shop/demo;"
                        + " CPU without a limit for shop/demo; TLS and access control for shop/demo; a nightly backup"
                        + " for shop/demo; a PodDisruptionBudget for shop/web;"
                        + " clusterNamespaces for the operator\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        shop;  backup /backups --server https://demo:7700;                     true
        shop;  backup /backups --server=demo:7700;                             true
        shop;  gm backup /backups --server "http://demo.shop:7700" | tee log;  true
        vault; backup /backups https://demo.shop.svc.cluster.local:7700;       true
        shop;  backup --server https://demo-0.demo-nodes:7700,https://a:7700;  true
        vault; backup --server https://demo-1.demo-nodes.shop.svc:7700;        true
        shop;  backup /backups --server https://other:7700;                    false
        shop;  backup /demo demo --server https://demo2:7700;                  false
        shop;  backup /backups --server https://my-demo:7700;                  false
        shop;  backup /backups --server https://demo.staging.svc:7700;         false
        shop;  backup /backups --server https://other.demo:7700;               false
        vault; backup /backups --server https://demo:7700;                     false
        """)
    void aBackupJobCountsOnlyForTheClusterThatItCalls(String namespace, String words, boolean counts)
            throws IOException {
        givenAHealthyInstallation();
        answer("get-gmc", "shop|demo|3|groupmembership||tls kubernetes\n");
        answer("get-cronjobs", namespace + "|groupmembership-backup suspend=false|" + words + "\n");

        assertThat(check().out().contains("a nightly backup for shop/demo")).isEqualTo(!counts);
    }
}
