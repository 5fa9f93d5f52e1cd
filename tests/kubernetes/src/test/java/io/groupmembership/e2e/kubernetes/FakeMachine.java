package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.e2e.client.StartedResources;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;

/**
 * A machine of Kubernetes that is only an object. Its pods are objects too: this class reports their status as a
 * kubelet would.
 */
final class FakeMachine implements StartedResources.Part {
    static final String NAME = "fake";

    private static final String LEASES = "kube-node-lease";
    private static final Duration RENEWAL = Duration.ofSeconds(5);

    private final Namespace namespace;
    private final ScheduledExecutorService heartbeat = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("fake-machine").factory());

    FakeMachine(Namespace namespace) {
        this.namespace = namespace;
    }

    FakeMachine start() {
        StartedResources.add(this);
        namespace
                .client()
                .nodes()
                .resource(new NodeBuilder()
                        .withNewMetadata()
                        .withName(NAME)
                        .endMetadata()
                        .withNewSpec()
                        .addNewTaint("NoSchedule", NAME, null, "true")
                        .endSpec()
                        .build())
                .create();
        namespace
                .client()
                .nodes()
                .withName(NAME)
                .subresource("status")
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        status(
                                Map.of(),
                                new NodeStatusBuilder()
                                        .addNewCondition()
                                        .withType("Ready")
                                        .withStatus("True")
                                        .withReason("Fake")
                                        .withLastHeartbeatTime(now())
                                        .withLastTransitionTime(now())
                                        .endCondition()
                                        .build()));
        // a machine whose lease is old is taken for lost, and its pods for not ready
        var _ = heartbeat.scheduleAtFixedRate(this::renew, 0, RENEWAL.toMillis(), TimeUnit.MILLISECONDS);
        return this;
    }

    private void renew() {
        Lease lease = new LeaseBuilder()
                .withNewMetadata()
                .withName(NAME)
                .withNamespace(LEASES)
                .endMetadata()
                .withNewSpec()
                .withHolderIdentity(NAME)
                .withLeaseDurationSeconds(40)
                .withRenewTime(ZonedDateTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MICROS))
                .endSpec()
                .build();
        try {
            namespace.client().resource(lease).serverSideApply();
        } catch (RuntimeException e) {
            System.out.println("the fake machine's lease was not renewed: " + e);
        }
    }

    /** Creates a pod on this machine. */
    Pod create(String name, Map<String, String> labels) {
        Resource<Pod> pod = namespace.client().resource(pod(name, labels));
        return untilAnswered(() -> pod.createOr(_ -> pod.get()));
    }

    /** Describes a pod on this machine, without creating it. */
    Pod pod(String name, Map<String, String> labels) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace(namespace.name())
                .withLabels(labels)
                .endMetadata()
                .withNewSpec()
                .withNodeName(NAME)
                .withAutomountServiceAccountToken(false)
                .addNewContainer()
                .withName("app")
                .withImage("app")
                .addNewPort()
                .withContainerPort(8080)
                .endPort()
                .endContainer()
                .endSpec()
                .build();
    }

    /** Creates a running copy of a pod. It gets its labels only with its status, so the webhook is not called. */
    Pod runCopy(Pod template, String name, String ip) {
        Resource<Pod> copy = namespace
                .client()
                .resource(new PodBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withNamespace(namespace.name())
                        .withAnnotations(template.getMetadata().getAnnotations())
                        .endMetadata()
                        .withSpec(template.getSpec())
                        .build());
        Pod pod = untilAnswered(() -> copy.createOr(_ -> copy.get()));
        pod.getMetadata().setLabels(template.getMetadata().getLabels());
        running(pod, ip, true);
        return pod;
    }

    /** Tells that all containers of a pod run. */
    void running(Pod pod, String ip, boolean ready) {
        String readiness = ready ? "True" : "False";
        untilAnswered(() -> namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName(pod.getMetadata().getName())
                .subresource("status")
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        status(
                                pod.getMetadata().getLabels(),
                                new PodStatusBuilder()
                                        .withPhase("Running")
                                        .withPodIP(ip)
                                        .addNewPodIP(ip)
                                        .addNewCondition()
                                        .withType("Ready")
                                        .withStatus(readiness)
                                        .endCondition()
                                        .addNewCondition()
                                        .withType("ContainersReady")
                                        .withStatus(readiness)
                                        .endCondition()
                                        .withInitContainerStatuses(
                                                containers(pod.getSpec().getInitContainers()))
                                        .withContainerStatuses(
                                                containers(pod.getSpec().getContainers()))
                                        .build())));
    }

    private String status(Map<String, String> labels, Object status) {
        return namespace
                .client()
                .getKubernetesSerialization()
                .asJson(Map.of("metadata", Map.of("labels", labels), "status", status));
    }

    private static List<ContainerStatus> containers(List<Container> containers) {
        return containers.stream()
                .map(container -> new ContainerStatusBuilder()
                        .withName(container.getName())
                        .withImage(container.getImage())
                        .withImageID("")
                        .withContainerID("fake://" + container.getName())
                        .withReady(true)
                        .withStarted(true)
                        .withNewState()
                        .withNewRunning(now())
                        .endState()
                        .build())
                .toList();
    }

    /** Asks a pod to end. */
    void terminate(String name) {
        delete(name, 30);
    }

    /** Tells that a pod has ended. */
    void remove(String name) {
        delete(name, 0);
    }

    private void delete(String name, long graceSeconds) {
        untilAnswered(() -> namespace
                .client()
                .pods()
                .inNamespace(namespace.name())
                .withName(name)
                .withGracePeriod(graceSeconds)
                .delete());
    }

    /** On a busy machine, one of a thousand requests can time out, and the client does not repeat it. */
    private static <T> T untilAnswered(Callable<T> request) {
        return Awaitility.await("the API server answers")
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .dontCatchUncaughtExceptions()
                .atMost(Namespace.TIMEOUT)
                .ignoreExceptionsMatching(e -> e.getCause() instanceof TimeoutException
                        || (e instanceof KubernetesClientException refusal && refusal.getCode() >= 429))
                .until(request, _ -> true);
    }

    private static String now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    @Override
    public void end() {
        heartbeat.shutdownNow();
        // nobody else ends these pods, and a namespace waits for them
        Awaitility.await("the pods of the machine are gone")
                .atMost(Namespace.TIMEOUT)
                .ignoreExceptionsInstanceOf(
                        KubernetesClientException.class) // a thousand take longer than a request may
                .until(this::deletePods);
        namespace.client().nodes().withName(NAME).delete();
        namespace.client().leases().inNamespace(LEASES).withName(NAME).delete();
    }

    private boolean deletePods() {
        var pods = namespace.client().pods().inNamespace(namespace.name()).withField("spec.nodeName", NAME);
        pods.withGracePeriod(0).delete();
        return pods.list().getItems().isEmpty();
    }

    @Override
    public String lastWords() {
        return namespace.kubectl("get", "endpointslices,groups", "-o", "wide");
    }
}
