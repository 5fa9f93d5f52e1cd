package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceList;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.groupmembership.crds.CurrentGroup;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A roll-out of many pods, which exist only as objects on a fake machine: the operator's writes and memory stay within
 * their limits.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class RollOutIT {
    private static final boolean SOAK = Boolean.getBoolean("gm.soak");
    private static final int PODS = SOAK ? 1_000 : 250;
    private static final int CLIENTS = 12;
    private static final Duration ROLL_OUT = Duration.ofSeconds(SOAK ? 60 : 15);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration TEN_SECONDS = Duration.ofSeconds(10);
    private static final int MAX_ENDPOINTS = 100;

    private final SystemDeployment operators = SystemDeployment.operator();
    private final Namespace namespace = new Namespace("roll-out");
    private final FakeMachine machine = new FakeMachine(namespace);
    private final AtomicInteger addresses = new AtomicInteger();
    private final AtomicInteger maxEndpoints = new AtomicInteger();
    private final AtomicLong creationNanos = new AtomicLong();
    private final ObjectWriteLog<io.groupmembership.crds.Group> groupWrites = new ObjectWriteLog<>(group -> {});
    private final ObjectWriteLog<EndpointSlice> sliceWrites = new ObjectWriteLog<>(
            slice -> maxEndpoints.accumulateAndGet(slice.getEndpoints().size(), Math::max));

    /** A pod that is a member. */
    private record Member(String name, String ip, long incarnation) {}

    private final List<Watch> watches = new ArrayList<>();
    private NodeApi node;
    private Group group;
    private OperatorResourceUsage operator;
    private Map<String, Integer> restarts;

    @BeforeAll
    void aGroupThatAServiceFollows() {
        // nobody is to be missed while the test runs
        namespace.apply(Manifests.cluster(
                "demo", 1, "heartbeat: {intervalMillis: 60000, misses: 5}", ClusterNodes.probeNetworksSpec(namespace)));
        // the writes of an operator that should only stand by would count too
        operators.scale(2);
        operator = StartedResources.add(new OperatorResourceUsage(namespace));
        restarts = operator.restarts();
        namespace.awaitReady("demo", 1);
        ClusterNodes nodes = namespace.nodes("demo");
        node = nodes.apis().getFirst();
        group = new Group(nodes, namespace.name(), "payments");
        machine.start();
        watches.add(namespace
                .client()
                .resources(io.groupmembership.crds.Group.class)
                .inNamespace(namespace.name())
                .watch(groupWrites));
        watches.add(slices().watch(sliceWrites));
        namespace.apply("""
                apiVersion: v1
                kind: Service
                metadata: {name: payments}
                spec:
                  ports: [{name: http, port: 80, targetPort: 8080}]
                ---
                apiVersion: groupmembership.io/v1alpha1
                kind: Group
                metadata: {name: payments}
                spec:
                  clusterRef: {name: demo}
                  service: payments
                """);
    }

    @AfterAll
    void close() {
        watches.forEach(Watch::close);
        machine.end();
        operators.restore();
        namespace.close();
    }

    @Test
    void theOperatorsWritesAndMemoryStayWithinTheirLimits() throws Exception {
        long memoryBefore = operator.memory();
        Collection<Member> old = measure("pods come", () -> {
            Queue<Member> came = new ConcurrentLinkedQueue<>();
            each(PODS, Duration.ZERO, i -> came.add(come("old-" + i)));
            return came;
        });
        assertThat(namespace.group("payments").at("/status/current/moreMembers").asInt())
                .isEqualTo(PODS - CurrentGroup.MAX_LISTED);
        System.out.println(namespace.kubectl("get", "groups", "-o", "wide"));
        System.out.println("the status has "
                + namespace.group("payments").path("status").toString().length() + " bytes");
        Collection<Member> young = measure("pods are rolled out", () -> {
            List<Member> going = inNoOrder(old);
            Queue<Member> came = new ConcurrentLinkedQueue<>();
            each(PODS, ROLL_OUT, i -> {
                came.add(come("new-" + i));
                go(going.get(i));
            });
            return came;
        });
        measure("members leave", () -> {
            List<Member> going = inNoOrder(young);
            each(PODS, TEN_SECONDS, i -> leave(going.get(i)));
            return List.of();
        });

        System.out.printf(
                "a pod's creation took %d ms with %d clients; the operator's memory %d MiB before, at most %d of %d;"
                        + " its writes %s%n",
                Duration.ofNanos(creationNanos.get() / (2L * PODS)).toMillis(),
                CLIENTS,
                memoryBefore >> 20,
                operator.maxMemory() >> 20,
                operator.memoryLimit() >> 20,
                operator.writes());
        assertThat(operator.maxMemory()).isLessThan(operator.memoryLimit());
        // not zero: an earlier class may have restarted the operator, as by an outage of the API server
        assertThat(operator.restarts()).isEqualTo(restarts);
        // counters appear with their first use, so this needs an operator that has done its work
        assertThat(operator.metrics()).contains(operatorMetricsOfTheManual());
    }

    private static List<String> operatorMetricsOfTheManual() throws IOException {
        List<String> names = Pattern.compile("gm_(operator|mirror|injection)_[a-z_]+")
                .matcher(Files.readString(Kubernetes.HOME.resolve("docs/monitoring.md")))
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(names).isNotEmpty();
        return names;
    }

    /** Does something with all pods, waits until it is all written, and looks at how often that was done. */
    private Collection<Member> measure(String what, Callable<Collection<Member>> work) throws Exception {
        groupWrites.forget();
        sliceWrites.forget();
        maxEndpoints.set(0);
        long start = System.nanoTime();
        Collection<Member> members = work.call();
        Duration worked = since(start);
        awaitSettled(members);
        Duration settled = since(start);

        int maxOfGroup = ObjectWriteLog.max(TEN_SECONDS, groupWrites);
        int max = ObjectWriteLog.max(TEN_SECONDS, groupWrites, sliceWrites);
        System.out.printf(
                "%,d %s in %.1f s, all is written after %.1f s: %d writes of the group, %d of slices;"
                        + " most in 1 s %d and %d, together %d; in 10 s %d and %d, together %d;"
                        + " at most %d endpoints a slice; the operator's memory %d MiB%n",
                PODS,
                what,
                seconds(worked),
                seconds(settled),
                groupWrites.count(),
                sliceWrites.count(),
                ObjectWriteLog.max(SECOND, groupWrites),
                ObjectWriteLog.max(SECOND, sliceWrites),
                ObjectWriteLog.max(SECOND, groupWrites, sliceWrites),
                maxOfGroup,
                ObjectWriteLog.max(TEN_SECONDS, sliceWrites),
                max,
                maxEndpoints.get(),
                operator.memory() >> 20);
        assertThat(groupWrites.lost() || sliceWrites.lost()).isFalse();
        // 1 a second, and 16 slices; and a little, because some reach the API server later than others
        assertThat(maxOfGroup).isBetween(1, 12);
        assertThat(sliceWrites.count()).isPositive();
        assertThat(max).isLessThanOrEqualTo(220);
        assertThat(maxEndpoints).hasValueLessThanOrEqualTo(MAX_ENDPOINTS);
        return members;
    }

    /** As those of a Deployment go. */
    private static List<Member> inNoOrder(Collection<Member> members) {
        List<Member> shuffled = new ArrayList<>(members);
        Collections.shuffle(shuffled, new Random(1));
        return shuffled;
    }

    /** A pod is created, joins as its sidecar would, and is ready. */
    private Member come(String name) throws Exception {
        long start = System.nanoTime();
        Pod pod = machine.create(name, Map.of("groupmembership.io/group", "payments"));
        creationNanos.addAndGet(System.nanoTime() - start);
        assertThat(pod.getSpec().getInitContainers()).as("the sidecar").hasSize(1);
        int number = addresses.getAndIncrement();
        String ip = "198.18." + number / 250 + "." + (1 + number % 250);
        machine.running(pod, ip, false);
        Map<String, Object> joiner = Group.joiner(name, ip + ":8080", "tcp");
        // no such address is anywhere: the node itself answers for it
        joiner.put("heartbeatAddress", node.base().getAuthority());
        joiner.put("metadata", Map.of("kubernetes.io/pod-uid", pod.getMetadata().getUid()));
        Answer answer = node.post(group.members(), joiner);
        assertThat(answer.status()).as("%s", answer).isEqualTo(201);
        machine.running(pod, ip, true);
        return new Member(name, ip, answer.json().get("incarnation").asLong());
    }

    /** A pod is deleted, its sidecar leaves, and it has ended. */
    private void go(Member member) throws Exception {
        machine.terminate(member.name());
        leave(member);
        machine.remove(member.name());
    }

    private void leave(Member member) throws Exception {
        Answer answer = node.delete(group.member(member.name()) + "?incarnation=" + member.incarnation());
        assertThat(answer.status()).as("%s", answer).isBetween(200, 204);
    }

    private void awaitSettled(Collection<Member> members) {
        JsonNode view = namespace.view("demo", "payments");
        List<String> first = StreamSupport.stream(view.get("members").spliterator(), false)
                .map(member -> member.get("memberId").asText())
                .limit(GroupStatus.MAX_MEMBER_IDS)
                .toList();
        namespace.await("the group's status is the view", () -> {
            GroupStatus status = namespace
                    .client()
                    .resources(io.groupmembership.crds.Group.class)
                    .inNamespace(namespace.name())
                    .withName("payments")
                    .get()
                    .getStatus();
            return Integer.valueOf(members.size()).equals(status.members())
                    && status.memberIds().equals(first);
        });
        List<String> ips = members.stream().map(Member::ip).sorted().toList();
        namespace.await("the slices have the members", () -> readyAddresses().equals(ips));
    }

    private List<String> readyAddresses() {
        return slices().list().getItems().stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .map(endpoint -> endpoint.getConditions().getReady()
                        ? endpoint.getAddresses().getFirst()
                        : "not ready")
                .sorted()
                .toList();
    }

    private FilterWatchListDeletable<EndpointSlice, EndpointSliceList, Resource<EndpointSlice>> slices() {
        return namespace
                .client()
                .discovery()
                .v1()
                .endpointSlices()
                .inNamespace(namespace.name())
                .withLabel("kubernetes.io/service-name", "payments");
    }

    /** What one of the clients does. */
    @FunctionalInterface
    interface Task {
        void run(int number) throws Exception;
    }

    /** Does something for each number, spread over a time. */
    static void each(int count, Duration over, Task task) throws Exception {
        long start = System.nanoTime();
        try (ExecutorService clients =
                Executors.newFixedThreadPool(CLIENTS, Thread.ofVirtual().factory())) {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int number = i;
                all.add(clients.submit(() -> {
                    LockSupport.parkNanos(start + over.toNanos() * number / count - System.nanoTime());
                    task.run(number);
                    return number;
                }));
            }
            for (Future<?> one : all) {
                one.get();
            }
        }
    }

    private static Duration since(long start) {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1_000.0;
    }
}
