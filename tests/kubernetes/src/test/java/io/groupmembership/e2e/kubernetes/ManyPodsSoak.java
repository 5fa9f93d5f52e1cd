package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * What the operator needs for many pods, and how far the Groups are behind the node. The pods exist only as objects on a
 * fake machine, and each is a member in a real node. It prints figures: {@code ./gm test ManyPodsSoak -Dgm.pods=10000
 * -Dgm.groups=1000}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(StartedResources.class)
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class ManyPodsSoak {
    private static final int PODS = Integer.getInteger("gm.pods", 10_000);
    private static final int GROUPS = Integer.getInteger("gm.groups", 10);
    private static final int FIRST_PODS = 10;
    private static final Duration PHASE = Duration.ofSeconds(20);
    private static final String PLACEHOLDER = "placeholder";

    private final SystemDeployment operators = SystemDeployment.operator();
    private final Namespace namespace = new Namespace("many-pods");
    private final FakeMachine machine = new FakeMachine(namespace);
    private final KubernetesSerialization json = namespace.client().getKubernetesSerialization();
    private final AtomicInteger replaced = new AtomicInteger();
    private final Map<Integer, Long> incarnations = new ConcurrentHashMap<>();
    private final Queue<Change> changes = new ConcurrentLinkedQueue<>();

    /** When a watch first showed each view of each Group. */
    private final Map<String, NavigableMap<Long, Long>> shownNanos = new ConcurrentHashMap<>();

    private final Map<String, String> shownPods = new ConcurrentHashMap<>();

    private record Change(String group, long view, long answeredNanos) {}

    private ClusterNodes nodes;
    private NodeApi node;
    private OperatorResourceUsage operator;
    private String template;

    @AfterAll
    void close() throws Exception {
        // one request for all of them would time out
        RollOutIT.each(PODS, Duration.ZERO, i -> machine.remove("pod-" + i));
        machine.end();
        operators.restore();
        namespace.close();
    }

    @BeforeAll
    void aClusterAndAPodToCopy() throws Exception {
        operators.scale(1);
        // nobody is to be missed while the test runs
        namespace.apply(Manifests.cluster(
                "demo", 1, "heartbeat: {intervalMillis: 60000, misses: 5}", ClusterNodes.probeNetworksSpec(namespace)));
        namespace.awaitReady("demo", 1);
        nodes = namespace.nodes("demo");
        node = nodes.apis().getFirst();
        operator = StartedResources.add(new OperatorResourceUsage(namespace));
        machine.start();
        template = json.asJson(machine.create("template", Map.of("groupmembership.io/group", PLACEHOLDER)));
        machine.remove("template");
        RollOutIT.each(GROUPS, Duration.ZERO, i -> group(i).withPolicy(Map.of("intervalMillis", 60_000, "misses", 5)));
    }

    @Test
    void theOperatorKeepsUpWithinItsMemory() throws Exception {
        try (Watch _ = namespace
                .client()
                .resources(io.groupmembership.crds.Group.class)
                .inNamespace(namespace.name())
                .watch(new ObjectWriteLog<>(this::written))) {
            measureWebhook("an empty cluster", group(0).name());
            measure("the first pods start", FIRST_PODS, PHASE, this::start);
            measure("all pods start", PODS - FIRST_PODS, Duration.ZERO, i -> start(FIRST_PODS + i));
            measureWebhook("a full cluster", group(0).name());
            measureWebhook("a new group of a full cluster", "new");
            measureSteadyState();
            operators.scale(0);
            operators.scale(1);
            measure("a pod is replaced after the operator's restart", 1, Duration.ZERO, _ -> replace());
            measureSteadyState();
            // members without pods, so that the API server does not set the pace
            measure(
                    "all groups change at once",
                    GROUPS,
                    Duration.ZERO,
                    i -> join(2 * PODS + i, "198.19.0.1", Map.of()));
        }
        namespace.await(
                "no member was removed",
                () -> Objects.equals(namespace.cluster("demo").getStatus().members(), PODS + GROUPS));
    }

    private void written(io.groupmembership.crds.Group group) {
        String name = group.getMetadata().getName();
        shown(name).putIfAbsent(Objects.requireNonNullElse(group.getStatus().view(), 0L), System.nanoTime());
        shownPods.put(name, String.valueOf(group.getStatus().pods()));
    }

    /** Pods with and without the label take turns. A dry run calls the webhook, but stores nothing. */
    private void measureWebhook(String where, String group) {
        int rounds = 101;
        Pod plain = machine.pod("plain", Map.of());
        Pod labelled = machine.pod("labelled", Map.of("groupmembership.io/group", group));
        double[] plainMillis = new double[rounds];
        double[] labelledMillis = new double[rounds];
        for (int i = 0; i < rounds; i++) {
            plainMillis[i] = dryRunMillis(plain, 0);
            labelledMillis[i] = dryRunMillis(labelled, 1);
        }
        Arrays.sort(plainMillis);
        Arrays.sort(labelledMillis);
        System.out.printf(
                "creating a pod in %s takes %.1f ms with the label, and %.1f ms without%n",
                where, labelledMillis[rounds / 2], plainMillis[rounds / 2]);
    }

    private double dryRunMillis(Pod pod, int sidecars) {
        long start = System.nanoTime();
        Pod admitted = namespace.client().resource(pod).dryRun().create();
        double millis = (System.nanoTime() - start) / 1e6;
        assertThat(admitted.getSpec().getInitContainers()).hasSize(sidecars);
        return millis;
    }

    private void measureSteadyState() throws Exception {
        measure("at rest", 1, Duration.ZERO, _ -> Thread.sleep(PHASE));
        measure("5 pods a second are replaced", 5 * (int) PHASE.toSeconds(), PHASE, _ -> replace());
    }

    private void measure(String what, int count, Duration over, RollOutIT.Task task) throws Exception {
        changes.clear();
        Map<String, Integer> restarts = operator.restarts();
        double cpuNanos = operator.metric("process_cpu_time_ns");
        long start = System.nanoTime();
        RollOutIT.each(count, over, task);
        long worked = System.nanoTime() - start;
        namespace.await(
                "the Groups show each change",
                () -> changes.stream().map(this::lagSeconds).allMatch(Optional::isPresent));
        Awaitility.await("the operator has nothing left to write")
                .atMost(Namespace.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .until(() -> operator.metric("gm_mirror_waiting") == 0);
        long settled = System.nanoTime() - start;
        List<Double> lags = changes.stream()
                .flatMap(change -> lagSeconds(change).stream())
                .sorted()
                .toList();
        System.out.printf(
                "%,d pods in %,d groups, %s: %.0f s, all written after %.0f s; %s; %.1f %% of a core;"
                        + " live heap %.0f MiB; memory at most %d of %d MiB%n",
                PODS,
                GROUPS,
                what,
                worked / 1e9,
                settled / 1e9,
                lags.isEmpty()
                        ? "no changes"
                        : "median lag %.2f s, longest %.2f s".formatted(lags.get(lags.size() / 2), lags.getLast()),
                100 * (operator.metric("process_cpu_time_ns") - cpuNanos) / settled,
                operator.metric("jvm_gc_live_data_size_bytes") / (1 << 20),
                operator.maxMemory() >> 20,
                operator.memoryLimit() >> 20);
        assertThat(operator.restarts()).isEqualTo(restarts);
        Map<String, String> counts = incarnations.keySet().stream()
                .filter(number -> number < PODS)
                .collect(Collectors.groupingBy(
                        number -> group(number).name(),
                        Collectors.collectingAndThen(Collectors.counting(), pods -> pods + "/" + pods)));
        Awaitility.await("the Groups count all pods")
                .untilAsserted(() -> assertThat(shownPods).containsAllEntriesOf(counts));
    }

    /** From the node's answer until the Group has that view or a later one; empty if it has none yet. */
    private Optional<Double> lagSeconds(Change change) {
        return Optional.ofNullable(shown(change.group()).ceilingEntry(change.view()))
                .map(first -> Math.max(0, first.getValue() - change.answeredNanos()) / 1e9);
    }

    private NavigableMap<Long, Long> shown(String group) {
        return shownNanos.computeIfAbsent(group, _ -> new ConcurrentSkipListMap<>());
    }

    private Group group(int pod) {
        return new Group(nodes, namespace.name(), "group-" + pod % GROUPS);
    }

    private void start(int number) throws Exception {
        Group group = group(number);
        String ip = "198.18." + number / 250 + "." + (1 + number % 250);
        Pod pod = machine.runCopy(
                json.unmarshal(template.replace(PLACEHOLDER, group.name()), Pod.class), "pod-" + number, ip);
        join(number, ip, Map.of("kubernetes.io/pod-uid", pod.getMetadata().getUid()));
    }

    private void join(int number, String ip, Map<String, String> metadata) throws Exception {
        Group group = group(number);
        Map<String, Object> joiner = Group.joiner("pod-" + number, ip + ":8080", "tcp");
        joiner.put("heartbeatAddress", nodes.address());
        joiner.put("metadata", metadata);
        Answer answer = Awaitility.await("the node answers")
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> node.post(group.members(), joiner, "Idempotency-Key", "join-" + number),
                        one -> one.status() < 429);
        assertThat(answer.status()).as("%s", answer).isBetween(200, 201);
        JsonNode joined = answer.json();
        changes.add(new Change(group.name(), joined.get("view").asLong(), System.nanoTime()));
        incarnations.put(number, joined.get("incarnation").asLong());
    }

    /** Replaces the youngest of the original pods, so that the groups take turns and keep their leaders. */
    private void replace() throws Exception {
        int number = PODS - replaced.incrementAndGet();
        Answer answer = node.delete(group(number).member("pod-" + number) + "?incarnation=" + incarnations.get(number));
        assertThat(answer.status()).as("%s", answer).isBetween(200, 204);
        machine.remove("pod-" + number);
        start(number + PODS);
    }
}
