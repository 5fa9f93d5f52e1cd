package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.testing.Needs;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * What pods of a secure cluster can do without being members yet, and without the API server. Prints how long each
 * handover took.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class ApiServerOutageIT {
    private static final String DIRECTORY = "/var/lib/api-server-outage";
    private static final int OUTAGE_SECONDS = 90;
    private static final int SHARDS = 6;

    /** The lead is written like a shard. Files tell a pod to end its command, or to give its shards back. */
    private static final String WORKERS = """
            apiVersion: groupmembership.io/v1alpha1
            kind: Group
            metadata: {name: workers}
            spec: {shards: {count: %d}}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: workers}
            spec:
              replicas: 3
              selector: {matchLabels: {app: workers}}
              template:
                metadata:
                  labels: {app: workers, groupmembership.io/group: workers}
                  annotations: {groupmembership.io/run: while-leader, groupmembership.io/trial: "false"}
                spec:
                  volumes: [{name: data, hostPath: {path: %s, type: DirectoryOrCreate}}]
                  containers:
                    - name: app
                      image: APPLICATION_IMAGE
                      volumeMounts: [{name: data, mountPath: /data}]
                      lifecycle: {preStop: {exec: {command: [sh, -c, 'while test -e /data/hold; do sleep 0.2; done']}}}
                      command: [sh, -c]
                      args:
                        - |
                          until rm /data/exit-$GM_MEMBER_ID 2>/dev/null; do
                            read -r now _ </proc/uptime
                            echo "lead $GM_FENCING_TOKEN $GM_MEMBER_ID $now" >>/data/lines
                            sleep 0.1
                          done
                    - name: shards
                      image: APPLICATION_IMAGE
                      volumeMounts: [{name: data, mountPath: /data}]
                      command: [sh, -c]
                      args:
                        - |
                          pod=$(hostname)
                          while sleep 0.3; do
                            test -e /data/release-$pod && capacity=0 || capacity=100
                            url="http://127.0.0.1:7117/v1/shards?reader=r&capacity=$capacity&done=$version"
                            answer=$(wget -qO- --post-data= "$url") || continue
                            version=$(echo "$answer" | cut -d '"' -f 4)
                            read -r now _ </proc/uptime
                            echo "$answer" | grep -o '"shard":[0-9]*,"token":[0-9]*' | tr ':,' '  ' |
                              while read -r _ shard _ token; do echo "$shard $token $pod $now" >>/data/lines; done
                          done
            """.formatted(SHARDS, DIRECTORY);

    private static final String PEERS_AT_START =
            "initContainers: [{name: peers, image: APPLICATION_IMAGE, command: [sh, -c, 'until wget -qO-"
                    + " 127.0.0.1:7117/v1/view; do sleep 1; done; wget -qO- 127.0.0.1:7117/v1/groups/workers; true']}]";

    /** @param seconds since the machine was started */
    private record Line(String work, long token, String pod, double seconds) {
        static Line of(String text) {
            String[] words = text.split(" ", -1);
            return new Line(words[0], Long.parseLong(words[1]), words[2], Double.parseDouble(words[3]));
        }
    }

    private final Kubernetes kubernetes = Kubernetes.get();
    private final Namespace namespace = new Namespace("api-server-outage");

    /** The container of each pod's sidecar or node, which can't be looked up during the outage. */
    private final Map<String, String> containers = new HashMap<>();

    @BeforeAll
    void threeNodesAndThreeWorkers() {
        // K3s is one process, so its API server can't be paused alone.
        kubernetes.assumeOurImage();
        kubernetes.onServer("sh", "-c", "mkdir -p %1$s && cd %1$s && rm -f ./* && touch lines".formatted(DIRECTORY));
        namespace.apply(Manifests.cluster("demo", 3)).awaitReady("demo", 3);
        namespace.apply(WORKERS).awaitMembers("workers", 3);
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    @Test
    @Order(1)
    void anInitContainerReadsTheGroupThatItsPodIsAboutToJoinAndNoOther() {
        namespace.apply(Manifests.deployment("db", "db", 2, PEERS_AT_START)
                .replace("kind: Deployment", "kind: StatefulSet")
                .replace("group: db}}", "group: db}, annotations: {groupmembership.io/pass-through: 'true'}}")
                .replace("replicas: 2", "replicas: 1"));
        namespace.awaitMembers("db", 1);
        namespace.kubectl("scale", "statefulset/db", "--replicas=2");
        namespace.awaitMembers("db", 2);

        String first = namespace.kubectl("logs", "db-0", "-c", "peers");
        String second = namespace.kubectl("logs", "db-1", "-c", "peers");
        System.out.println("db-0: " + first + "db-1: " + second);
        assertThat(first).contains("\"members\":[]");
        assertThat(second).contains("\"memberId\":\"db-0\"").doesNotContain("\"memberId\":\"db-1\"");
        assertThat(List.of(first, second))
                .allSatisfy(
                        log -> assertThat(log).containsOnlyOnce("HTTP/1.1 403").doesNotContain("workers-"));
        namespace.kubectl("delete", "statefulset/db");
    }

    @Test
    @Order(2)
    void theLeadAndShardsAreHandedOverWhileTheApiServerHangsAndAllNodesRestart() {
        await(
                "a leader, and shards for everybody",
                () -> owners().size() == SHARDS + 1 && shardOwners().size() == 3);
        for (Pod pod : namespace.pods("app", "workers")) {
            String name = pod.getMetadata().getName();
            containers.put(name, namespace.containerId(name, "groupmembership"));
        }
        List<String> nodes = List.of("demo-0", "demo-1", "demo-2");
        nodes.forEach(node -> containers.put(node, namespace.containerId(node, "node")));
        Map<String, String> addresses = nodes.stream()
                .collect(Collectors.toMap(
                        node -> node, node -> namespace.kubectl("get", "pod", node, "-o", "jsonpath={.status.podIP}")));
        String apiServer = pauseApiServer();
        double began = now();
        try {
            String first = handOver("just after the outage began");
            nodes.forEach(node -> restart(node, addresses.getOrDefault(node, "")));
            handOver("after all nodes have restarted");

            String leader = leader();
            assertThat(ask(leader, "GET", "/v1/view")).contains("\"leader\":\"" + leader + "\"");
            assertThat(ask(first, "POST", "/v1/self?drained=false")).contains("Kubernetes API server can't be reached");
            await("the outage has lasted", () -> now() - began >= OUTAGE_SECONDS);
            double late = now();
            await("all work goes on", () -> owners().values().stream().allMatch(line -> line.seconds > late));
        } finally {
            System.out.printf(Locale.ROOT, "the API server was paused for %.0f s%n", now() - began);
            kubernetes.onServer("kill", "-CONT", apiServer);
        }

        kubernetes.onServer("sh", "-c", "rm " + DIRECTORY + "/release-*");
        await("everybody has shards again", () -> shardOwners().size() == 3);
        lines().stream()
                .collect(Collectors.groupingBy(Line::work))
                .forEach((work, lines) -> assertThat(
                                lines.stream().map(Line::token).toList())
                        .as("nobody works on %s after the next has begun", work)
                        .isSorted());
        // it has lost its Lease
        SystemDeployment.operator().restore();
    }

    @Test
    @Order(3)
    void aStandbyTakesOverFromAKilledContainerWhileTheApiServerHangs() {
        double began = now();
        await(
                "a leader works",
                () -> lines().stream().anyMatch(line -> line.work.equals("lead") && line.seconds > began));
        namespace.await(
                "the group is healthy",
                () -> namespace.group("workers").at("/status/state").asText().equals("Healthy"));
        String pod = leader();
        String launcher = namespace.pid(pod, "app");
        String apiServer = pauseApiServer();
        double killed = now();
        String leaderDuringOutage;
        try {
            kubernetes.onServer("kill", "-KILL", launcher);
            await(
                    "another pod leads, or the outage is over",
                    () -> !leader().equals(pod) || now() - killed >= OUTAGE_SECONDS);
            leaderDuringOutage = leader();
        } finally {
            kubernetes.onServer("kill", "-CONT", apiServer);
        }
        await("another pod leads", () -> !leader().equals(pod));
        Line next = lines().stream()
                .filter(line -> line.work.equals("lead") && line.seconds > killed && !line.pod.equals(pod))
                .findFirst()
                .orElseThrow();
        System.out.printf(Locale.ROOT, "container killed: the next leader works after %.1f s%n", next.seconds - killed);
        SystemDeployment.operator().restore();
        assertThat(leaderDuringOutage).isNotEqualTo(pod);
    }

    @Test
    @Order(4)
    void aTerminatingLeaderHandsOverItsShardsButLeadsUntilItsHookEnds() {
        await(
                "a leader, and shards for everybody",
                () -> owners().size() == SHARDS + 1 && shardOwners().size() == 3);
        String pod = leader();
        kubernetes.onServer("touch", DIRECTORY + "/hold");
        try {
            namespace.kubectl("delete", "pod", pod, "--grace-period=300", "--wait=false");
            await("others have the shards", () -> !shardOwners().contains(pod));
            double moved = now();
            await(
                    "a leader works",
                    () -> lines().stream().anyMatch(line -> line.work.equals("lead") && line.seconds > moved + 3));
            assertThat(leader()).isEqualTo(pod);
        } finally {
            kubernetes.onServer("rm", DIRECTORY + "/hold");
        }
        namespace.kubectl("delete", "pod", pod, "--grace-period=1", "--wait=false", "--ignore-not-found");
        await("another pod leads", () -> !leader().equals(pod));
    }

    /** Returns its process id. */
    private String pauseApiServer() {
        String reason = "an operator that can't renew its Lease exits";
        SystemDeployment.operator().containers().mayExit(1, reason).mayLog("lost the lead", reason);
        String pid = kubernetes
                .onServer("pgrep", "-f", "kube-apiserver --etcd-servers")
                .strip();
        kubernetes.onServer("kill", "-STOP", pid);
        return pid;
    }

    /** The leader gives its shards back, and then its command exits. Returns that pod. */
    private String handOver(String when) {
        String pod = leader();
        double released = now();
        kubernetes.onServer("touch", DIRECTORY + "/release-" + pod);
        await("others have the shards", () -> !shardOwners().contains(pod));
        double exited = now();
        kubernetes.onServer("touch", DIRECTORY + "/exit-" + pod);
        await("another pod runs the command", () -> !leader().equals(pod));

        Map<String, Line> firstLines = lines().stream()
                .collect(Collectors.toMap(Line::work, line -> line, (a, b) -> b.token > a.token ? b : a));
        double led = Objects.requireNonNull(firstLines.remove("lead")).seconds;
        double owned =
                firstLines.values().stream().mapToDouble(Line::seconds).max().orElseThrow();
        System.out.printf(
                Locale.ROOT,
                "handover %s: shards after %.1f s, lead after %.1f s%n",
                when,
                owned - released,
                led - exited);
        return pod;
    }

    /** The kubelet starts the container again without the API server. */
    private void restart(String node, String address) {
        String before = pid(node);
        ContainerCheck.declareExitBy("SIGTERM", Objects.requireNonNull(containers.get(node)));
        kubernetes.onServer("kill", before);
        String ready =
                "test ! -e /proc/%s && curl -fskm 5 -o /dev/null https://%s:7700/q/health/ready && echo yes; true"
                        .formatted(before, address);
        await(node + " is back", () -> !kubernetes.onServer("sh", "-c", ready).isEmpty());
    }

    private String ask(String pod, String method, String path) {
        String answer =
                kubernetes.onServer("nsenter", "-t", pid(pod), "-n", "curl", "-sX", method, "127.0.0.1:7117" + path);
        System.out.println(method + " " + path + ": " + answer);
        return answer;
    }

    private String pid(String pod) {
        String script = "ctr -n k8s.io task ls | grep ^" + containers.get(pod);
        return kubernetes.onServer("sh", "-c", script).split(" +", -1)[1];
    }

    private String leader() {
        return lines().stream()
                .filter(line -> line.work.equals("lead"))
                .toList()
                .getLast()
                .pod;
    }

    private Set<String> shardOwners() {
        return owners().values().stream()
                .filter(line -> !line.work.equals("lead"))
                .map(Line::pod)
                .collect(Collectors.toSet());
    }

    /** The last line for the lead, and for each shard. */
    private Map<String, Line> owners() {
        return lines().stream().collect(Collectors.toMap(Line::work, line -> line, (_, later) -> later));
    }

    private List<Line> lines() {
        return kubernetes
                .onServer("cat", DIRECTORY + "/lines")
                .lines()
                .map(Line::of)
                .toList();
    }

    private double now() {
        return Double.parseDouble(kubernetes.onServer("cut", "-d", " ", "-f1", "/proc/uptime"));
    }

    /** Unlike the namespace's, its failure asks the API server nothing. */
    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(Namespace.TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .until(condition);
    }
}
