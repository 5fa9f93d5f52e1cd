package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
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

/** What a team sees of its group on a shared cluster, with rights only in its own namespace. Each step prints it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class GroupStatusIT {
    private static final String AS_TEAM = "--as=somebody-of-the-team";
    private static final String CLUSTER = "status-platform/main";

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace platform = new Namespace("status-platform");
    private final Namespace team = new Namespace("status-team");
    private Workstation owner;
    private Workstation member;

    @BeforeAll
    void fivePodsAndAStandby(@TempDir Path directory) throws IOException {
        owner = Workstation.of(kubernetes, directory);
        Path limited = Files.writeString(
                directory.resolve("team-kubectl"), "#!/bin/sh\nexec " + owner.kubectl() + " " + AS_TEAM + " \"$@\"\n");
        member = new Workstation(
                Files.setPosixFilePermissions(limited, PosixFilePermissions.fromString("rwx------")),
                owner.kubeconfig());
        kubernetes.kubectl("label", "namespace", team.name(), "status-test=yes");
        team.kubectl("create", "rolebinding", "admin", "--clusterrole=admin", "--user=somebody-of-the-team");
        platform.apply(Manifests.cluster(
                "main", 1, "allowedNamespaces: {from: Selector, selector: {matchLabels: {status-test: 'yes'}}}"));
        platform.awaitReady("main", 1);
        team.containers("web-1", "groupmembership")
                .mayFailLiveness("a test cuts this pod off, also from its kubelet, until the class ends");
        team.apply("""
                apiVersion: groupmembership.io/v1alpha1
                kind: Group
                metadata: {name: web}
                spec: {shards: {count: 12}}
                """);
        team.apply("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: web}
                spec:
                  replicas: 5
                  serviceName: web
                  selector: {matchLabels: {app: web}}
                  template:
                    metadata: {labels: {app: web, groupmembership.io/group: web}}
                    spec:
                      terminationGracePeriodSeconds: 2
                      containers:
                        - name: app
                          image: APPLICATION_IMAGE
                          imagePullPolicy: IfNotPresent
                          command:
                            - sh
                            - -c
                            - |
                              trap exit TERM
                              until [ -e /dev/shm/crash ]; do
                                version=$(wget -qO- --post-data= "http://127.0.0.1:7117/v1/shards?reader=$HOSTNAME&done=$version" | cut -d '"' -f 4)
                                sleep 1
                              done
                              exit 3
                          readinessProbe: {periodSeconds: 2, timeoutSeconds: 20, failureThreshold: 1, exec: {command: [test, '!', -e, /dev/shm/unready]}}
                """);
        team.apply(
                Manifests.deployment("job", "jobs", 2)
                        .replace(
                                "group: jobs}}",
                                "group: jobs}, annotations: {groupmembership.io/run: while-leader, groupmembership.io/trial: 'false'}}"));
        team.apply(Manifests.deployment("typo", "typo", 1)
                .replace("APPLICATION_IMAGE", "local/none:1")
                .replace("IfNotPresent", "Never"));
    }

    @AfterAll
    void close() {
        Stream.of(team, platform).forEach(Namespace::close);
    }

    @Test
    @Order(1)
    void aHealthyGroupAndOneWhosePodNeverStarts() {
        awaitRow("web", "5 +\\d+ +web-0 .* 12/12 +5/5 +Healthy");
        awaitRow("jobs", "2 .* 2/2 +Healthy");
        awaitRow("typo", "0 .* 0/1 +Down +NotStarted +\\S+");
        team.await(
                "each member has shards",
                () -> roster("web")
                        .valueStream()
                        .allMatch(one -> one.path("shards").asInt() >= 2));

        assertThat(states("jobs").values()).containsExactlyInAnyOrder("leading", "standing by");
        JsonNode leader = roster("web").get(0);
        assertThat(leader.path("token").asLong()).isPositive();
        assertThat(leader.path("address").asText())
                .isEqualTo(team.kubectl("get", "pod/web-0", "-o", "jsonpath={.status.podIP}"));
        assertThat(show("web")).contains("web-0,web-1,web-2 + 2 more");
        assertThat(show("typo")).contains("NotStarted", "ErrImageNeverPull");
        assertThatThrownBy(() -> owner.gm("check", "kubernetes"))
                .hasMessageContaining("failed   group status-team/typo: Down (NotStarted)");
    }

    @Test
    @Order(2)
    void aRolloutIsHealthyUntilItIsStuck() {
        team.apply(Manifests.deployment("api", "api", 1));
        awaitRow("api", "1 .* 1/1 +Healthy");

        team.apply(Manifests.deployment("api", "api", 1, "schedulingGates: [{name: example.com/never}]"));

        awaitRow("api", "1 .* 1/2 +Healthy +PodsChanging +\\S+");
        awaitRow("api", "1 .* 1/2 +Degraded +NotScheduled +\\S+");
        team.kubectl("delete", "deployment/api");
    }

    @Test
    @Order(2)
    void theTeamsRoleLeadsToTheNodesAndToNothingElse() {
        team.kubectl("create", "serviceaccount", "gm", AS_TEAM);
        team.kubectl(
                "create",
                "rolebinding",
                "gm",
                "--clusterrole=view",
                "--serviceaccount=" + team.name() + ":gm",
                AS_TEAM);
        assertThatThrownBy(() -> gm("members", "jobs")).hasMessageContaining("Forbidden");

        kubernetes.feedKubectl(owner.gm("team-role", CLUSTER), "apply", "-f", "-");
        platform.kubectl("create", "rolebinding", "team", "--role=main-team", "--user=somebody-of-the-team");

        assertThat(gm("members", "jobs")).contains("leading", "standing by");
        assertThatThrownBy(() -> gm("drain", "web", "web-4")).hasMessageContaining("members");
        assertThatThrownBy(() -> member.gm(
                        "members",
                        "any",
                        "-n",
                        platform.name(),
                        "--kubernetes",
                        CLUSTER,
                        "--service-account",
                        team.name() + "/gm"))
                .hasMessageContaining("may not");
        for (String kind : List.of("secrets", "pods", "configmaps")) {
            assertThatThrownBy(() -> platform.kubectl("get", kind, AS_TEAM)).hasMessageContaining("Forbidden");
        }
        platform.apply(Manifests.cluster("open", 1, "security: {transport: plain, access: open}")
                .replace("{name: open}", "{name: open, annotations: {groupmembership.io/paused: 'true'}}"));
        assertThatThrownBy(() -> owner.gm("team-role", platform.name() + "/open"))
                .hasMessageContaining("has no TLS");
    }

    @Test
    @Order(3)
    void onePodEachIsDrainedUnreadyCrashingAndCutOff() {
        team.kubectl("annotate", "pod/web-0", "groupmembership.io/drain=true");
        team.awaitEvent("web", "web Normal LeaderChanged: The lead went from web-0 to web-1 .*: web-0 was drained");
        team.cutOff("web-1", "app", true);
        team.await("the leader is silent", () -> "silent".equals(states("web").get("web-1")));
        team.awaitEvent("web", "web Warning LeaderChanged: The lead went from web-1 to web-2 .*: web-1 crashed: .*");
        team.kubectl("exec", "web-3", "-c", "app", "--", "touch", "/dev/shm/unready");
        team.kubectl("exec", "web-4", "-c", "app", "--", "touch", "/dev/shm/crash");

        team.await(
                "both pods are out",
                () -> current("web").path("podsOut").findValuesAsText("reason").equals(List.of("Silent", "Crashing")));
        awaitRow("web", "3 +\\d+ +web-2 .* 3/5 +Degraded.*");
        team.await(
                "all have their state",
                () -> states("web").equals(Map.of("web-0", "drained", "web-2", "leading", "web-3", "not ready")));
        show("web");
        assertThat(gm("members", "web")).containsPattern("web-0 .* drained");
        assertThat(gm("history", "web", "--leaders"))
                .containsPattern("web-1 .* crashed")
                .containsPattern("web-0 .* was drained");

        team.kubectl("annotate", "pod/web-0", "groupmembership.io/drain-");
        team.await("the drain is undone", () -> "serving".equals(states("web").get("web-0")));
    }

    @Test
    @Order(4)
    void withoutNodesItClaimsNobody() {
        platform.kubectl("annotate", "gmc/main", "groupmembership.io/paused=true");
        platform.kubectl("scale", "statefulset/main", "--replicas=0");

        awaitRow("web", "\\d+ +\\S+ +\\S+ +\\?/5 +NodesUnreachable +NoNodeAnswers +\\S+");
        team.awaitCondition("web", "Ready", "^Unknown NodesUnreachable");
        assertThatThrownBy(() -> owner.gm("check", "kubernetes"))
                .hasMessageContaining("failed   group status-team/web: NodesUnreachable (NoNodeAnswers)");

        JsonNode status = team.group("web").path("status");
        assertThat(status.path("leader").asText()).isEqualTo("web-2");
        assertThat(status.at("/shards/count").asInt()).isEqualTo(12);
        assertThat(team.pods("groupmembership.io/leader", "web")).hasSize(1);
        show("web");
    }

    @Test
    @Order(5)
    void withoutItsClusterItSaysSo() {
        platform.kubectl("delete", "gmc/main");

        awaitRow("web", "\\S+ +0/5 +NoCluster +ClusterNotFound +\\S+");
        awaitRow("jobs", "\\S+ +0/2 +NoCluster +ClusterNotFound +\\S+");

        assertThat(show("web")).doesNotContain("12/12");
        team.kubectl("delete", "deployment/job");
        team.await(
                "the generated object goes with its pods",
                () -> team.group("jobs").isMissingNode());
    }

    private void awaitRow(String group, String columns) {
        Pattern row = Pattern.compile("^" + group + " +" + columns + " *$", Pattern.MULTILINE);
        team.await(
                "the table has " + row,
                () -> row.matcher(team.kubectl("get", "groups", AS_TEAM)).find());
    }

    private String show(String group) {
        String shown = team.kubectl("get", "groups", AS_TEAM)
                + team.kubectl("get", "groups", "-o", "wide", AS_TEAM)
                + team.kubectl("describe", "groups", group, AS_TEAM);
        System.out.println(shown);
        return shown;
    }

    private String gm(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("-n", team.name(), "--kubernetes", CLUSTER, "--service-account", team.name() + "/gm"));
        String shown = member.gm(all.toArray(String[]::new));
        System.out.println(shown);
        return shown;
    }

    private JsonNode current(String group) {
        return team.group(group).at("/status/current");
    }

    private JsonNode roster(String group) {
        return current(group).path("roster");
    }

    private Map<String, String> states(String group) {
        Map<String, String> states = new TreeMap<>();
        roster(group)
                .forEach(one ->
                        states.put(one.path("name").asText(), one.path("state").asText()));
        return states;
    }
}
