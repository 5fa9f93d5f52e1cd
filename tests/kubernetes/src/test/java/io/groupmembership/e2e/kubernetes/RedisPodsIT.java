package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The sample of a Redis pair goes through rollouts and faults while a client writes numbers through the leader's
 * Service. A full sync takes 20 s. Each event prints how many writes it has lost, and how long there were none.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
@Needs({"docker", "apt", "musl", "go-or-micromamba"})
class RedisPodsIT {
    private static final int MAX_PODS = 3;
    private static final String STANDBY_CHECK = "groupmembership.io/standby-check";

    /** Several times as long as the operator waits before it drains a leader for a trial. */
    private static final Duration QUIET = Duration.ofSeconds(15);

    private final Namespace namespace = new Namespace("redis");
    private String sample;
    private InetSocketAddress service;
    private List<InetSocketAddress> podAddresses;
    private int pods = 2;

    @BeforeAll
    void install(@TempDir Path directory) throws IOException {
        namespace.apply(Manifests.cluster("demo", 1));
        Kubernetes.run(
                Namespace.TIMEOUT,
                Kubernetes.HOME.resolve("tests/kubernetes/redis-image").toString(),
                directory.toString());
        Kubernetes.get().load(directory.resolve("redis.tar"));
        sample = Files.readString(Kubernetes.HOME.resolve("deploy/samples/redis.yaml"))
                .replace("args: [", "args: [--repl-diskless-sync-delay, \"20\", ");
        namespace.awaitReady("demo", 1);

        theGroupNamesWhatHoldsUpAColdStart();
        namespace.apply(sample);
        namespace.awaitMembers("redis", pods);
        namespace.kubectl(Files.readAllLines(Kubernetes.HOME.resolve("docs/redis.md")).stream()
                .filter(line -> line.startsWith("kubectl exec "))
                .findFirst()
                .orElseThrow()
                .substring("kubectl ".length())
                .split(" ", -1));

        namespace.kubectl("patch", "service", "redis", "-p", "{\"spec\":{\"type\":\"NodePort\"}}");
        service = addressOf("redis");
        podAddresses = IntStream.range(0, MAX_PODS).mapToObj(this::expose).toList();
    }

    private void theGroupNamesWhatHoldsUpAColdStart() {
        namespace.apply(sample.replace("podManagementPolicy: Parallel", "podManagementPolicy: OrderedReady")
                .replace("publishNotReadyAddresses: true", "publishNotReadyAddresses: false"));
        namespace.await(
                "the Group names both settings",
                () -> status("message").matches(".*podManagementPolicy: Parallel.*publishNotReadyAddresses.*"));
        System.out.println(status("reason") + ": " + status("message"));
        namespace.kubectl("delete", "statefulset", "redis", "--cascade=orphan");
    }

    private InetSocketAddress expose(int ordinal) {
        namespace.apply("""
                apiVersion: v1
                kind: Service
                metadata: {name: %1$s}
                spec:
                  type: NodePort
                  publishNotReadyAddresses: true
                  selector: {statefulset.kubernetes.io/pod-name: %1$s}
                  ports: [{port: 6379}]
                """.formatted(pod(ordinal)));
        return addressOf(pod(ordinal));
    }

    private InetSocketAddress addressOf(String name) {
        String port = namespace.kubectl("get", "service", name, "-o", "jsonpath={.spec.ports[0].nodePort}");
        return new InetSocketAddress(OutsidePorts.findMachine(namespace), Integer.parseInt(port));
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    @Order(1)
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRolloutOfTwoPods(int primary) {
        arrange(2, primary);
        losesNothing("a rollout", this::restart);
    }

    @Order(2)
    @Test
    void aRolloutThatNeverBecomesFit() {
        arrange(2, 0);
        losesNothing(
                "a rollout that never becomes fit",
                () -> {
                    String token = status("leaderToken");
                    namespace.apply(sample.replaceFirst(STANDBY_CHECK + ": .*", STANDBY_CHECK + ": '[\"false\"]'"));
                    namespace.await("the Group says why", () -> status("reason").equals("AwaitingFitPod"));
                    System.out.println(status("state") + ": " + status("message"));
                    assertThatThrownBy(() -> drain(0, "3s")).hasMessageContaining("disruption budget");
                    Awaitility.await()
                            .during(QUIET)
                            .until(() -> status("leaderToken").equals(token));
                    assertThat(namespace.endpoints("redis-replicas")).isEmpty();
                },
                () -> namespace.kubectl("rollout", "undo", "statefulset/redis"));
    }

    @Order(3)
    @Test
    void aRolloutThatDeletesThePrimaryWhileItsReplicaSyncs() {
        arrange(2, 1);
        losesNothing("a rollout while the replica syncs", () -> {
            namespace.kubectl("delete", "pod", pod(0));
            restart();
        });
    }

    @Order(4)
    @ParameterizedTest
    @CsvSource({"2, 0", "3, 2"})
    void plannedMoves(int size, int primary) {
        arrange(size, primary);
        losesNothing("move-lead", () -> changingTheLeader(() -> moveLead(size - 1 - primary)));
        losesNothing("the primary's pod is deleted", () -> namespace.kubectl("delete", "pod", status("leader")));
        losesNothing("a drain", () -> drain(primary(), "5m"));
    }

    @Order(5)
    @ParameterizedTest
    @ValueSource(ints = {0, 2, 1})
    void aRolloutOfThreePods(int primary) {
        arrange(3, primary);
        losesNothing("a rollout", this::restart);
    }

    @Order(6)
    @ParameterizedTest
    @ValueSource(strings = {"redis", "role", "groupmembership"})
    void aContainerOfThePrimaryIsKilled(String container) {
        arrange(2, 0);
        losesOnlyUnreplicated(
                "container " + container + " is killed",
                () -> changingTheLeader(() -> namespace.kill(pod(0), container)));
    }

    @Order(7)
    @Test
    void thePrimaryIsCutOff() {
        arrange(2, 0);
        losesOnlyUnreplicated("the primary is cut off", () -> {
            namespace.cutOff(pod(0), "redis", true);
            try {
                namespace.await(
                        "the replica leads", () -> namespace.endpoints("redis").equals(Set.of(pod(1))));
            } finally {
                namespace.cutOff(pod(0), "redis", false);
            }
        });
    }

    @Order(8)
    @ParameterizedTest
    @CsvSource({"2, 1, false", "3, 0, true"})
    void allPodsAreDeleted(int size, int primary, boolean duringHandover) {
        arrange(size, primary);
        losesOnlyUnreplicated("all pods are deleted" + (duringHandover ? " during a handover" : ""), () -> {
            if (duringHandover) {
                moveLead(size - 1 - primary);
            }
            namespace.kubectl("delete", "pods", "-l", "app=redis");
        });
    }

    @Order(9)
    @ParameterizedTest
    @CsvSource({"2, 0", "3, 2"})
    void plannedMovesAfterTheAccountIsRecreated(int size, int primary) {
        arrange(size, primary);
        recreateAccount();
        losesNothing("move-lead without a token", () -> changingTheLeader(() -> moveLead(size - 1 - primary)));
        awaitKeylessReplica();
        losesNothing("a rollout without a token", this::restart);
    }

    /** The first primary comes back with a valid token, and the key still names its term. */
    @Order(10)
    @Test
    void aServerThatMissedAnUnpublishedTermIsNotPromoted() {
        arrange(2, 0);
        recreateAccount();
        losesNothing("two primaries without a token are deleted in turn", () -> {
            namespace.kubectl("delete", "pod", pod(0));
            namespace.await(
                    "the replica leads", () -> namespace.endpoints("redis").equals(Set.of(pod(1))));
            namespace.await("it takes a write", () -> answers("set probe 1", "OK"));
            namespace.kubectl("delete", "pod", pod(1));
        });
        assertThat(primary()).isEqualTo(1);
    }

    @Order(11)
    @Test
    void aRestartedReplicaWithoutATokenIsNotPromoted() {
        arrange(2, 0);
        recreateAccount();
        losesNothing("without a token, the replica restarts and the primary's Redis is killed", () -> {
            namespace.await("the primary refuses syncs", () -> answers("acl setuser default -psync -sync", "OK"));
            namespace.kill(pod(1), "redis");
            namespace.await(
                    "the replica is unfit",
                    () -> namespace.endpoints("redis-replicas").isEmpty());
            changingTheLeader(() -> namespace.kill(pod(0), "redis"));
        });
        assertThat(primary()).isZero();
    }

    private void recreateAccount() {
        namespace.kubectl("delete", "serviceaccount", "redis");
        namespace.kubectl("create", "serviceaccount", "redis");
        awaitKeylessReplica();
    }

    private void awaitKeylessReplica() {
        namespace.await("a replica can't read the key", () -> answers("exists keyless", "1"));
        awaitSettled();
    }

    private boolean answers(String command, String expected) {
        try (RedisConnection redis = new RedisConnection(service, Duration.ofSeconds(5))) {
            return redis.send(command).equals(Optional.of(List.of(expected)));
        }
    }

    private static String pod(int ordinal) {
        return "redis-" + ordinal;
    }

    private String status(String field) {
        return namespace.group("redis").path("status").path(field).asText();
    }

    private int primary() {
        return Integer.parseInt(status("leader").substring("redis-".length()));
    }

    private void restart() {
        namespace.kubectl("rollout", "restart", "statefulset/redis");
    }

    private void moveLead(int ordinal) {
        namespace.kubectl("annotate", "gmg", "redis", "groupmembership.io/move-lead=" + pod(ordinal));
    }

    private void changingTheLeader(Runnable event) {
        String token = status("leaderToken");
        event.run();
        namespace.await("a new term", () -> !Set.of("", token).contains(status("leaderToken")));
    }

    /** There is only one machine, so its other pods stay. */
    private void drain(int ordinal, String timeout) {
        try {
            namespace.kubectl(
                    "drain",
                    Machine.SERVER,
                    "--delete-emptydir-data",
                    "--pod-selector=statefulset.kubernetes.io/pod-name=" + pod(ordinal),
                    "--timeout=" + timeout);
        } finally {
            namespace.kubectl("uncordon", Machine.SERVER);
        }
    }

    private void arrange(int size, int primary) {
        pods = size;
        namespace.kubectl("scale", "statefulset/redis", "--replicas=" + size);
        awaitSettled();
        if (primary() != primary) {
            changingTheLeader(() -> moveLead(primary));
            awaitSettled();
        }
        assertThat(primary()).isEqualTo(primary);
    }

    /** Waits until one pod is the primary, and all others are its replicas, in their Service. */
    private void awaitSettled() {
        namespace.kubectl("rollout", "status", "statefulset/redis", Namespace.TIMEOUT_OPTION);
        Set<String> all = IntStream.range(0, pods).mapToObj(RedisPodsIT::pod).collect(Collectors.toSet());
        namespace.await("each pod is in one Service", () -> {
            Set<String> replicas = namespace.endpoints("redis-replicas");
            String leader = status("leader");
            return all.contains(leader)
                    && namespace.endpoints("redis").equals(Set.of(leader))
                    && replicas.equals(
                            all.stream().filter(pod -> !pod.equals(leader)).collect(Collectors.toSet()))
                    && isReplicated();
        });
    }

    /** Whether all replicas have confirmed a new write, and so all earlier ones. */
    private boolean isReplicated() {
        String replicas = Integer.toString(pods - 1);
        try (RedisConnection redis = new RedisConnection(service, Duration.ofSeconds(5))) {
            return redis.send("set probe 1").isPresent()
                    && redis.send("wait " + replicas + " 1000").equals(Optional.of(List.of(replicas)));
        }
    }

    private void losesNothing(String event, Runnable... steps) {
        assertThat(lostBy(event, steps).numbers()).as("the lost writes").isEmpty();
    }

    private void losesOnlyUnreplicated(String event, Runnable fault) {
        Loss loss = lostBy(event, fault);
        assertThat(loss.numbers()).as("the lost writes").allMatch(number -> number > loss.lastReplicated());
    }

    /** @param lastReplicated a number that all replicas had when the event began */
    private record Loss(List<Integer> numbers, int lastReplicated) {}

    private Loss lostBy(String event, Runnable... steps) {
        String before = pods + " pods, primary " + status("leader");
        NumberWriter writer = new NumberWriter(service, podAddresses.subList(0, pods));
        int lastReplicated;
        try (writer) {
            namespace.await("the client writes", () -> writer.count() > 20);
            lastReplicated = writer.last();
            namespace.await("the replicas have these writes", this::isReplicated);
            Stream.of(steps).forEach(Runnable::run);
            awaitSettled();
            int settled = writer.last();
            namespace.await("the client writes again", () -> writer.last() > settled);
        }
        List<Integer> lost = writer.lost();
        System.out.printf(
                "%s (%s): %d of %d writes lost; seconds without writes: %s%n",
                event, before, lost.size(), writer.count(), writer.pauses());
        assertThat(writer.overlaps()).as("how often two pods accepted writes").isZero();
        return new Loss(lost, lastReplicated);
    }
}
