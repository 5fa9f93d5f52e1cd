package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.client.GroupWatch;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * How long it takes from the start of a pod's application until every node shows it, and from its end until none does; and
 * what pods that wait cost the API server. It prints figures: {@code ./gm test PodTimesSoak}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class PodTimesSoak {
    private static final int PODS = 20;
    private static final int WAITING = 1_000;
    private static final Pattern POD_READS =
            Pattern.compile("(?m)^apiserver_request_total\\{[^}]*resource=\"pods\"[^}]*verb=\"GET\"[^}]*} (\\S+)$");

    private final Namespace namespace = new Namespace("pod-times");
    private NodeApi node;

    @BeforeAll
    void aCluster() {
        namespace.apply(Manifests.cluster("demo", 3));
        namespace.awaitReady("demo", 3);
        node = namespace.nodes("demo").apis().getFirst();
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    @Test
    void fromTheStartOfAnApplicationIntoTheViewAndFromItsEndOutOfIt() throws Exception {
        Map<Long, Double> seen = new ConcurrentHashMap<>();
        Map<Long, Double> gone = new ConcurrentHashMap<>();
        namespace.apply(Manifests.deployment("shop", "payments", 0)
                .replace("trap 'exit 0' TERM;", "cat /proc/uptime; trap 'exit 0' TERM;"));
        // a group that nobody has joined yet can't be watched
        assertThat(node.put("/v1/namespaces/" + namespace.name() + "/groups/payments/policy", Map.of("misses", 3))
                        .status())
                .isEqualTo(200);
        try (GroupWatch watch = GroupWatch.ofNodes(
                List.of(node.base()), namespace.name(), "payments", node.client(), Optional::empty)) {
            watch.onChange(view -> {
                double now = PodTimer.uptime();
                Set<Long> there = view.members().stream()
                        .map(member -> member.incarnation())
                        .collect(Collectors.toSet());
                there.forEach(incarnation -> seen.putIfAbsent(incarnation, now));
                seen.keySet().stream()
                        .filter(incarnation -> !there.contains(incarnation))
                        .forEach(incarnation -> gone.putIfAbsent(incarnation, now));
            });
            List<Double> joins = new ArrayList<>();
            List<Double> ends = new ArrayList<>();
            for (int i = 1; i <= PODS; i++) {
                int wanted = i;
                namespace.kubectl("scale", "deployment/shop", "--replicas=" + i);
                namespace.await(
                        "pod " + i + " is in",
                        () -> watch.view().orElseThrow().members().size() == wanted);
            }
            Map<String, Long> incarnations = new TreeMap<>();
            watch.view()
                    .orElseThrow()
                    .members()
                    .forEach(member -> incarnations.put(member.memberId(), member.incarnation()));
            for (Map.Entry<String, Long> member : incarnations.entrySet()) {
                String log = namespace.kubectl("logs", member.getKey(), "-c", "app");
                joins.add(time(seen, member.getValue()) - Double.parseDouble(log.split(" ", 2)[0]));
            }
            for (Map.Entry<String, Long> member : incarnations.entrySet()) {
                double killed = PodTimer.uptime();
                namespace.kill(member.getKey(), "app");
                namespace.await("it is out", () -> gone.containsKey(member.getValue()));
                ends.add(time(gone, member.getValue()) - killed);
            }
            print("from the start of an application into the view", joins);
            print("from kill -9 out of the view", ends);
        }
    }

    private static double time(Map<Long, Double> times, Long incarnation) {
        return Objects.requireNonNull(times.get(incarnation));
    }

    private static void print(String what, List<Double> seconds) {
        List<Double> sorted = seconds.stream().sorted().toList();
        System.out.printf(
                "%s: median %.2f s, worst %.2f s, of %d%n",
                what, sorted.get(sorted.size() / 2), sorted.getLast(), sorted.size());
    }

    /** Pods that no machine takes, and an agent for each that asks as the sidecar would. */
    @Test
    void aThousandPodsThatWait() throws Exception {
        for (int from = 0; from < WAITING; from += 100) {
            StringBuilder pods = new StringBuilder();
            for (int i = from; i < from + 100; i++) {
                pods.append(waitingPod(i));
            }
            namespace.apply(pods.toString());
        }
        List<Pod> pods = namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withLabel("groupmembership.io/group", "waits")
                .list()
                .getItems();
        assertThat(pods).hasSize(WAITING);
        AtomicInteger asked = new AtomicInteger();
        Map<Integer, Integer> others = new ConcurrentHashMap<>();
        List<Thread> agents = new CopyOnWriteArrayList<>();
        // A thousand TLS handshakes at once would time out.
        RollOutIT.each(
                WAITING,
                Duration.ofSeconds(30),
                i -> agents.add(Thread.ofVirtual().start(() -> ask(pods.get(i), asked, others))));
        for (int minute = 1; minute <= 6; minute++) {
            double readsBefore = podReads();
            int askedBefore = asked.get();
            TimeUnit.MINUTES.sleep(1);
            System.out.printf(
                    "%d waiting pods, minute %d: %.1f questions a second, %.1f reads of pods a second%n",
                    WAITING, minute, (asked.get() - askedBefore) / 60.0, (podReads() - readsBefore) / 60);
        }
        agents.forEach(Thread::interrupt);
        System.out.println("other answers, by status: " + others);
        // a node refuses a question if it has too many of its own under way
        assertThat(others.keySet()).isSubsetOf(503);
    }

    private static String waitingPod(int number) {
        return """
                apiVersion: v1
                kind: Pod
                metadata: {name: waits-%d, labels: {groupmembership.io/group: waits}}
                spec:
                  nodeSelector: {there-is: none}
                  containers: [{name: app, image: APPLICATION_IMAGE}]
                ---
                """.formatted(number);
    }

    private void ask(Pod pod, AtomicInteger asked, Map<Integer, Integer> others) {
        Map<String, Object> join = Map.of(
                "memberId",
                pod.getMetadata().getName(),
                "address",
                "10.0.0.1:8080",
                "heartbeat",
                "udp",
                "instance",
                UUID.randomUUID().toString(),
                "metadata",
                Map.of("kubernetes.io/pod-uid", pod.getMetadata().getUid()));
        try {
            while (true) {
                Answer answer = node.post("/v1/namespaces/" + namespace.name() + "/groups/waits/members", join);
                asked.incrementAndGet();
                if (answer.status() != 425) {
                    others.merge(answer.status(), 1, Integer::sum);
                }
                TimeUnit.SECONDS.sleep(answer.status() == 425 ? Long.parseLong(answer.header("Retry-After")) : 1);
            }
        } catch (IOException e) {
            others.merge(0, 1, Integer::sum);
        } catch (InterruptedException e) {
            // the minutes are over
        }
    }

    private double podReads() {
        return POD_READS
                .matcher(Kubernetes.get().kubectl("get", "--raw", "/metrics"))
                .results()
                .map(MatchResult::group)
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
