package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.crds.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A namespace of one test's own; everything in it goes with it. */
final class Namespace implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(8);

    /** The same for what kubectl waits for. */
    static final String TIMEOUT_OPTION = "--timeout=" + TIMEOUT.toSeconds() + "s";

    private final Kubernetes kubernetes;
    private final String name;

    /** A cluster that is created again has another uid, and another CA. */
    private final Map<String, ClusterNodes> nodesByClusterUid = new ConcurrentHashMap<>();

    Namespace(String name) {
        this(Kubernetes.get(), name);
    }

    Namespace(Kubernetes kubernetes, String name) {
        this.kubernetes = kubernetes;
        this.name = name;
        // one that an earlier try has left goes first
        Awaitility.await("there is no namespace " + name)
                .atMost(TIMEOUT)
                .until(() -> client().namespaces().withName(name).get() == null);
        kubernetes
                .client()
                .namespaces()
                .resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .build())
                .create();
    }

    String name() {
        return name;
    }

    KubernetesClient client() {
        return kubernetes.client();
    }

    Namespace apply(String manifest) {
        kubernetes.apply(name, manifest);
        return this;
    }

    String kubectl(String... arguments) {
        String[] all = new String[arguments.length + 2];
        all[0] = "-n";
        all[1] = name;
        System.arraycopy(arguments, 0, all, 2, arguments.length);
        return kubernetes.kubectl(all);
    }

    GroupMembershipCluster cluster(String cluster) {
        return client().resources(GroupMembershipCluster.class)
                .inNamespace(name)
                .withName(cluster)
                .get();
    }

    /** Waits until all nodes of a cluster are in and ready. */
    void awaitReady(String cluster, int nodes) {
        await("cluster " + cluster + " is ready with " + nodes, () -> {
            GroupMembershipCluster now = cluster(cluster);
            return now.getStatus().readyReplicas() != null
                    && now.getStatus().readyReplicas() == nodes
                    && now.getMetadata().getGeneration().equals(now.getStatus().observedGeneration())
                    && Conditions.holds(now.getStatus().conditions(), GroupMembershipClusterStatus.READY);
        });
    }

    /** Asserts that the first nodes of a cluster are its only peers, according to its status and to Raft itself. */
    void assertRaftConfiguration(String cluster, int nodes) {
        List<String> nodeIds = IntStream.range(0, nodes)
                .mapToObj(index -> cluster + "-" + index)
                .toList();
        // a pod that was killed last may still be missing there
        Awaitility.await("the status has the nodes")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster(cluster).getStatus().nodes().stream()
                                .filter(NodeStatus::inConfiguration)
                                .map(NodeStatus::nodeId))
                        .containsExactlyInAnyOrderElementsOf(nodeIds));
        // the node that answers may be a follower that lags
        Awaitility.await("Raft has the nodes").atMost(TIMEOUT).untilAsserted(() -> {
            JsonNode raft = get(cluster, "/v1/raft");
            assertThat(raft.get("peers").findValuesAsText("peerId"))
                    .map(peerId -> peerId.substring(0, peerId.indexOf('.')))
                    .containsExactlyInAnyOrderElementsOf(nodeIds);
            assertThat(raft.get("oldPeers")).isEmpty();
        });
    }

    /** Waits until the Group shows so many members. */
    void awaitMembers(String group, int members) {
        await("group " + group + " has " + members + " members", () -> {
            Group now = client().resources(Group.class)
                    .inNamespace(name)
                    .withName(group)
                    .get();
            return now != null
                    && now.getStatus().members() != null
                    && now.getStatus().members() == members;
        });
    }

    /** Missing if there is no such Group. */
    JsonNode group(String group) {
        Group now = client().resources(Group.class)
                .inNamespace(name)
                .withName(group)
                .get();
        return now == null
                ? MissingNode.getInstance()
                : client().getKubernetesSerialization().convertValue(now, JsonNode.class);
    }

    /** Waits until a Group's condition, written as "True Reason: message", matches; then prints it. */
    void awaitCondition(String group, String type, String pattern) {
        awaitText(
                type + " of " + group,
                pattern,
                () -> group(group)
                        .at("/status/conditions")
                        .valueStream()
                        .filter(one -> one.path("type").asText().equals(type))
                        .map(one -> one.path("status").asText() + " "
                                + one.path("reason").asText() + ": "
                                + one.path("message").asText()));
    }

    /** Waits for such an event of the operator about a pod or Group; then prints it. */
    void awaitEvent(String object, String pattern) {
        awaitText("event of " + object, pattern, () -> events().filter(event -> event.startsWith(object + " ")));
    }

    /** The operator's events about pods and Groups, as "object Type Reason: note". */
    Stream<String> events() {
        return client().events().v1().events().inNamespace(name).list().getItems().stream()
                .filter(event -> "operator.groupmembership.io".equals(event.getReportingController())
                        && Set.of("Pod", "Group").contains(event.getRegarding().getKind()))
                .map(event -> event.getRegarding().getName() + " " + event.getType() + " " + event.getReason() + ": "
                        + event.getNote());
    }

    /** As {@link #awaitCondition}, for a cluster; returns the text. */
    String awaitClusterCondition(String cluster, String type, String pattern) {
        return awaitText(
                type + " of " + cluster,
                pattern,
                () -> Conditions.find(cluster(cluster).getStatus().conditions(), type).stream()
                        .map(one -> one.getStatus() + " " + one.getReason() + ": " + one.getMessage()));
    }

    private String awaitText(String what, String pattern, Supplier<Stream<String>> texts) {
        List<String> found = new CopyOnWriteArrayList<>();
        await(
                what + " matches " + pattern,
                () -> found.addAll(texts.get()
                        .filter(Pattern.compile(pattern).asPredicate())
                        .toList()));
        System.out.println(what + ": " + found.getFirst());
        return found.getFirst();
    }

    void await(String what, Callable<Boolean> condition) {
        try {
            Awaitility.await(what)
                    .atMost(TIMEOUT)
                    .pollInterval(200, TimeUnit.MILLISECONDS)
                    .until(condition);
        } catch (org.awaitility.core.ConditionTimeoutException e) {
            throw new AssertionError(e.getMessage() + "\n" + describe(), e);
        }
    }

    /** What a person would look at when something does not come about. */
    String describe() {
        return kubectl("get", "gmc,groups,pods,events", "-o", "wide")
                + kubernetes.kubectl(
                        "-n", "groupmembership-system", "logs", "deployment/groupmembership-operator", "--tail=30");
    }

    /** Those that are not being deleted. */
    List<Pod> pods(String label, String value) {
        return client().pods().inNamespace(name).withLabel(label, value).list().getItems().stream()
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null)
                .toList();
    }

    /** The names of the pods that a Service leads to. */
    Set<String> endpoints(String service) {
        return client()
                .discovery()
                .v1()
                .endpointSlices()
                .inNamespace(name)
                .withLabel("kubernetes.io/service-name", service)
                .list()
                .getItems()
                .stream()
                .filter(slice -> slice.getEndpoints() != null)
                .flatMap(slice -> slice.getEndpoints().stream())
                .filter(endpoint -> Boolean.TRUE.equals(endpoint.getConditions().getReady()))
                .map(endpoint -> endpoint.getTargetRef().getName())
                .collect(Collectors.toSet());
    }

    /** The view of a group, as the nodes have it now. */
    JsonNode view(String cluster, String group) {
        return get(cluster, "/v1/namespaces/" + name + "/groups/" + group);
    }

    /** Asks a node of a cluster; the answer is missing if the node knows of no such thing. */
    JsonNode get(String cluster, String path) {
        return nodes(cluster).get(path);
    }

    /** Connects to the nodes of a cluster at the first call. The operator must have issued its certificates. */
    ClusterNodes nodes(String cluster) {
        return nodesByClusterUid.computeIfAbsent(
                cluster(cluster).getMetadata().getUid(), _ -> new ClusterNodes(this, cluster));
    }

    /** From the machine that the pod is on: an image without a shell has no kill. */
    void kill(String pod, String container) {
        signal(pod, container, "SIGKILL");
    }

    /** Sends a signal. For SIGKILL and SIGTERM, it also declares the exit of this run of the container. */
    void signal(String pod, String container, String signal) {
        String id = containerId(pod, container);
        ContainerCheck.declareExitBy(signal, id);
        kubernetes.onServer("ctr", "-n", "k8s.io", "task", "kill", "-s", signal, id);
    }

    /** @param pods a regular expression for the whole name of a pod */
    Containers containers(String pods, String container) {
        return new Containers(name, pods, container);
    }

    /** Drops all packets that reach a pod from outside, or ends that. */
    void cutOff(String pod, String container, boolean cut) {
        kubernetes.onServer(
                "nsenter",
                "-n",
                "-t",
                pid(pod, container),
                "iptables",
                cut ? "-I" : "-D",
                "INPUT",
                "!",
                "-i",
                "lo",
                "-j",
                "DROP");
    }

    /** Of the container's first process, on the machine. */
    String pid(String pod, String container) {
        return kubernetes
                .onServer(
                        "sh", "-c", "ctr -n k8s.io task ls | awk '/^" + containerId(pod, container) + "/ { print $2 }'")
                .strip();
    }

    /** As containerd names it. */
    String containerId(String pod, String container) {
        PodStatus of = client().pods().inNamespace(name).withName(pod).get().getStatus();
        String id = Stream.concat(of.getInitContainerStatuses().stream(), of.getContainerStatuses().stream())
                .filter(status -> status.getName().equals(container))
                .findFirst()
                .orElseThrow()
                .getContainerID();
        return id.substring("containerd://".length());
    }

    @Override
    public void close() {
        nodesByClusterUid.values().forEach(ClusterNodes::disconnect);
        // Kubernetes sleeps for half of the pods' grace period if a namespace that is deleted has any
        client().resources(GroupMembershipCluster.class).inNamespace(name).delete();
        client().apps().statefulSets().inNamespace(name).delete();
        client().apps().deployments().inNamespace(name).delete();
        Awaitility.await("the pods of " + name + " are gone").atMost(TIMEOUT).until(() -> {
            client().pods().inNamespace(name).withGracePeriod(0).delete();
            return client().pods().inNamespace(name).list().getItems().isEmpty();
        });
        client().namespaces().withName(name).delete();
        Awaitility.await("namespace " + name + " is gone")
                .atMost(TIMEOUT)
                .until(() -> client().namespaces().withName(name).get() == null);
    }
}
