package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.groupmembership.e2e.client.StartedResources;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What the operator's pods need and do, as their kubelet and their metrics say. */
final class OperatorResourceUsage implements StartedResources.Part {
    private static final String SYSTEM = "groupmembership-system";
    private static final String LABEL = "app.kubernetes.io/name";
    private static final String OPERATOR = "groupmembership-operator";
    private static final Pattern MEMORY =
            Pattern.compile("(?m)^container_memory_working_set_bytes\\{[^}]*pod=\"" + OPERATOR + "-[^}]*} ([0-9.e+]+)");
    private static final Pattern WRITES =
            Pattern.compile("(?m)^gm_mirror_writes_total\\{(?=[^}]*kind=\"([^\"]+)\")[^}]*} ([0-9.e+]+)");

    private final Namespace namespace;
    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("operator-use").factory());
    private volatile long maxMemory;

    OperatorResourceUsage(Namespace namespace) {
        this.namespace = namespace;
        var _ = sampler.scheduleWithFixedDelay(this::sample, 0, 1, TimeUnit.SECONDS);
    }

    private void sample() {
        try {
            maxMemory = Math.max(maxMemory, memory());
        } catch (RuntimeException e) {
            System.out.println("no sample of the operator's memory: " + e);
        }
    }

    List<Pod> pods() {
        return podsOf(OPERATOR);
    }

    private List<Pod> podsOf(String... names) {
        return namespace
                .client()
                .pods()
                .inNamespace(SYSTEM)
                .withLabelIn(LABEL, names)
                .list()
                .getItems();
    }

    /** Restarts of containers by the name of the pod. */
    Map<String, Integer> restarts() {
        Map<String, Integer> restarts = new TreeMap<>();
        pods().forEach(pod -> restarts.put(
                pod.getMetadata().getName(),
                pod.getStatus().getContainerStatuses().getFirst().getRestartCount()));
        return restarts;
    }

    /** What the larger one of the pods needs now, in bytes: what cannot be taken from it. */
    long memory() {
        return pods().stream()
                .map(pod -> pod.getSpec().getNodeName())
                .distinct()
                .flatMap(node -> MEMORY.matcher(
                                namespace.client().raw("/api/v1/nodes/" + node + "/proxy/metrics/resource"))
                        .results())
                .mapToLong(found -> (long) Double.parseDouble(found.group(1)))
                .max()
                .orElseThrow();
    }

    /** The most that was seen. */
    long maxMemory() {
        return maxMemory;
    }

    long memoryLimit() {
        Quantity limit = Optional.ofNullable(pods().getFirst()
                        .getSpec()
                        .getContainers()
                        .getFirst()
                        .getResources()
                        .getLimits()
                        .get("memory"))
                .orElseThrow();
        return limit.getNumericalAmount().longValue();
    }

    /** What was written for the cluster of a namespace, by kind. */
    Map<String, Long> writes() {
        Map<String, Long> writes = new TreeMap<>();
        for (MatchResult found : WRITES.matcher(metricsOf(pods())).results().toList()) {
            if (found.group().contains("cluster=\"" + namespace.name() + "/")) {
                writes.merge(found.group(1), (long) Double.parseDouble(found.group(2)), Long::sum);
            }
        }
        return writes;
    }

    /** The metrics of all pods of the operator and its webhook. */
    String metrics() {
        return metricsOf(podsOf(OPERATOR, "groupmembership-webhook"));
    }

    /** The sum of the operator's metrics whose names and labels begin with this regular expression. */
    double metric(String start) {
        return Pattern.compile("(?m)^" + start + ".* (\\S+)$")
                .matcher(metricsOf(pods()))
                .results()
                .mapToDouble(found -> Double.parseDouble(found.group(1)))
                .sum();
    }

    private String metricsOf(List<Pod> pods) {
        return pods.stream()
                .map(pod -> namespace
                        .client()
                        .raw("/api/v1/namespaces/" + SYSTEM + "/pods/"
                                + pod.getMetadata().getName() + ":8080/proxy/q/metrics"))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void end() {
        sampler.shutdownNow();
    }

    @Override
    public String lastWords() {
        return "the operator's writes " + writes() + ", restarts " + restarts() + ", most memory " + maxMemory;
    }
}
