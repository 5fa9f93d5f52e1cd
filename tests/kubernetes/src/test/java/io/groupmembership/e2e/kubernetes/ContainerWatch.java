package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Watches all pods of one Kubernetes, follows the logs of our containers, and reports each incident once. It needs
 * only the API server, and keeps what it has read, so a pod may be gone when the test ends.
 */
final class ContainerWatch implements AutoCloseable {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(2);

    private final KubernetesClient client;
    private final BiConsumer<Incident, ContainerLog> listener;
    private final Instant start = Instant.now();
    private final Map<Incident.Run, ContainerLog> logs = new ConcurrentHashMap<>();

    /** The runs whose exit has been reported, or happened before this watch began. */
    private final Set<Incident.Run> exited = ConcurrentHashMap.newKeySet();

    /** A request names no run, so two runs of one container can both read the same line. */
    private final Set<String> reportedErrors = ConcurrentHashMap.newKeySet();

    private final ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
    private final SharedIndexInformer<Pod> informer;

    ContainerWatch(KubernetesClient client, BiConsumer<Incident, ContainerLog> listener) {
        this.client = client;
        this.listener = listener;
        pods().list().getItems().stream()
                .flatMap(pod -> PodRuns.of(pod).stream())
                .filter(state -> !state.isRunning())
                .forEach(state -> exited.add(state.run()));
        informer = pods().runnableInformer(0);
        // By default, an informer stops for good at some failures.
        informer.exceptionHandler((_, _) -> true);
        informer.addEventHandler(new ResourceEventHandler<>() {
            @Override
            public void onAdd(Pod pod) {
                onStatus(pod);
            }

            @Override
            public void onUpdate(Pod before, Pod pod) {
                onStatus(pod);
            }

            @Override
            public void onDelete(Pod pod, boolean isStale) {
                onStatus(pod);
            }
        });
        informer.run();
    }

    /** Leaves out the pods of the fake machine, which can be thousands, and have no containers. */
    private FilterWatchListDeletable<Pod, PodList, PodResource> pods() {
        return client.pods().inAnyNamespace().withoutField("spec.nodeName", FakeMachine.NAME);
    }

    private synchronized void onStatus(Pod pod) {
        if (readers.isShutdown()) {
            return;
        }
        for (PodRuns.State state : PodRuns.of(pod)) {
            if (!logs.containsKey(state.run())) {
                ContainerLog log = new ContainerLog(client, state.run(), start, this::onError);
                logs.put(state.run(), log);
                readers.execute(() -> read(log, state));
            }
            if (state.exit().isPresent() && exited.add(state.run())) {
                report(state.exit().get());
            }
        }
    }

    private void onError(Incident error) {
        if (reportedErrors.add(error.toString())) {
            report(error);
        }
    }

    private void report(Incident incident) {
        listener.accept(incident, log(incident.run()));
    }

    private ContainerLog log(Incident.Run run) {
        return Objects.requireNonNull(logs.get(run));
    }

    /** Reads a log to its end, also through outages of the API server or the machine. */
    private void read(ContainerLog log, PodRuns.State first) {
        try {
            Optional<PodRuns.State> state = Optional.of(first);
            while (state.isPresent() && !readToEnd(log, state.get())) {
                Thread.sleep(RETRY_DELAY);
                state = cachedState(log.run());
            }
        } catch (InterruptedException e) {
            // The watch is closed.
        }
    }

    /** Returns whether the log is complete. The stream of a running container may have ended for another reason. */
    private static boolean readToEnd(ContainerLog log, PodRuns.State state) throws InterruptedException {
        try {
            if (state.isLatest()) {
                log.follow();
            } else {
                log.catchUpAfterRestart();
            }
            return !state.isRunning();
        } catch (IOException e) {
            return false;
        }
    }

    private Optional<PodRuns.State> cachedState(Incident.Run run) {
        return Stream.ofNullable(informer.getStore().getByKey(run.namespace() + "/" + run.pod()))
                .flatMap(pod -> PodRuns.of(pod).stream())
                .filter(state -> state.run().equals(run))
                .findFirst();
    }

    /** Returns the ids of our containers that run on a machine, as far as its kubelet has reported them. */
    List<String> containerIdsOn(String machine) {
        return informer.getStore().list().stream()
                .filter(pod -> machine.equals(pod.getSpec().getNodeName()))
                .flatMap(pod -> PodRuns.of(pod).stream())
                .filter(PodRuns.State::isRunning)
                .map(state -> state.run().containerId())
                .toList();
    }

    /**
     * Reports what has happened until now, without relying on the streams, which lag. Fails if the log of a running
     * container can't be read, so that a check that sees nothing does not pass.
     */
    void catchUp() {
        Awaitility.await("the logs of our containers are read")
                .atMost(CATCH_UP_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(RETRY_DELAY)
                .dontCatchUncaughtExceptions()
                .untilAsserted(() -> {
                    Set<String> machines = readyMachines();
                    for (Pod pod : pods().list().getItems()) {
                        onStatus(pod);
                        if (machines.contains(pod.getSpec().getNodeName()) && !pod.isMarkedForDeletion()) {
                            catchUp(pod);
                        }
                    }
                });
    }

    private void catchUp(Pod pod) throws InterruptedException {
        for (PodRuns.State state : PodRuns.of(pod)) {
            try {
                if (state.isRunning()) {
                    log(state.run()).catchUp();
                }
            } catch (IOException e) {
                throw new AssertionError(e.getMessage(), e);
            }
        }
    }

    private Set<String> readyMachines() {
        return client.nodes().list().getItems().stream()
                .filter(Readiness::isNodeReady)
                .map(machine -> machine.getMetadata().getName())
                .collect(Collectors.toSet());
    }

    @Override
    public synchronized void close() {
        informer.close();
        readers.shutdownNow();
    }
}
