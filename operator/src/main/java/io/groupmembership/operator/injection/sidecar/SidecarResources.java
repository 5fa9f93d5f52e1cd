package io.groupmembership.operator.injection.sidecar;

import static io.groupmembership.operator.injection.annotations.MemberPod.orEmpty;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.groupmembership.crds.Heartbeat;
import io.groupmembership.crds.SidecarTemplate;
import io.groupmembership.operator.injection.annotations.MemberPod;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The sidecar's resource requests and limits: the cluster's template, adjusted so that quotas accept the pod and its
 * quality of service stays the same.
 *
 * <ul>
 *   <li>If every container of the pod limits CPU or memory, so does the sidecar, because a quota on limits rejects
 *       containers without one. If the template has no limit, the sidecar's request becomes its limit, but at least
 *       100m of CPU and 96Mi of memory. Unless the pod is Guaranteed, it is also at least {@code cpuLimitIfRequired}.
 *   <li>With an interval below a second, it requests at least 50m of CPU, and such a limit is at least 500m: a limit
 *       of 100m stops a busy process for 90 ms at a time. A CPU limit in the template turns this off.
 *   <li>A Guaranteed pod (every container has both limits, and equal requests) stays Guaranteed: the sidecar's requests
 *       then equal its limits.
 *   <li>If the pod itself limits a resource ({@code spec.resources}), the sidecar specifies nothing for it, and its
 * share is added to the pod's amounts.
 * </ul>
 */
public final class SidecarResources {
    public static final String MIN_CPU = "100m";
    static final String MIN_MEMORY = "96Mi";

    private static final long SHORT_MILLIS = 1_000;
    private static final String SHORT_CPU_REQUEST = "50m";
    private static final String SHORT_CPU_LIMIT = "500m";

    private SidecarResources() {}

    public static ResourceRequirements of(ResourceRequirements template, Pod pod, Heartbeat heartbeat) {
        Map<String, Quantity> requests = new TreeMap<>(orEmpty(template.getRequests()));
        Map<String, Quantity> limits = new TreeMap<>(orEmpty(template.getLimits()));
        if (isShort(heartbeat) && !limits.containsKey("cpu")) {
            requests.put("cpu", larger(new Quantity(SHORT_CPU_REQUEST), Optional.ofNullable(requests.get("cpu"))));
        }
        List<ResourceRequirements> containers = Stream.of(MemberPod.initContainers(pod), MemberPod.containers(pod))
                .flatMap(List::stream)
                .map(container -> Optional.ofNullable(container.getResources()).orElseGet(ResourceRequirements::new))
                .toList();
        boolean guaranteed = containers.stream()
                .allMatch(container -> requestEqualsLimit("cpu", container) && requestEqualsLimit("memory", container));
        minLimits(template, heartbeat, guaranteed).forEach((resource, min) -> {
            if (containers.stream()
                    .allMatch(container -> orEmpty(container.getLimits()).containsKey(resource))) {
                Quantity limit =
                        limits.computeIfAbsent(resource, _ -> larger(min, Optional.ofNullable(requests.get(resource))));
                if (guaranteed) {
                    requests.put(resource, limit);
                }
            }
        });
        ResourceRequirements ofPod = MemberPod.spec(pod).getResources();
        if (ofPod != null) {
            Stream.of(orEmpty(ofPod.getRequests()), orEmpty(ofPod.getLimits()))
                    .flatMap(map -> map.keySet().stream())
                    .forEach(resource -> {
                        requests.remove(resource);
                        limits.remove(resource);
                    });
        }
        return new ResourceRequirementsBuilder()
                .withRequests(requests)
                .withLimits(limits)
                .build();
    }

    /** The pod's own requests and limits with the sidecar's share, by paths such as {@code limits/memory}. */
    public static Map<String, Quantity> ofPod(ResourceRequirements template, Pod pod, Heartbeat heartbeat) {
        ResourceRequirements own =
                Objects.requireNonNullElseGet(MemberPod.spec(pod).getResources(), ResourceRequirements::new);
        Map<String, Quantity> amounts = new TreeMap<>();
        minLimits(template, heartbeat, requestEqualsLimit("cpu", own)).forEach((resource, min) -> {
            Optional<Quantity> request =
                    Optional.ofNullable(orEmpty(template.getRequests()).get(resource));
            Quantity limit = orEmpty(template.getLimits()).getOrDefault(resource, larger(min, request));
            Optional.ofNullable(orEmpty(own.getLimits()).get(resource))
                    .filter(amount -> amount.getNumericalAmount().signum() > 0)
                    .ifPresent(amount -> amounts.put("limits/" + resource, sum(amount, limit)));
            Optional.ofNullable(orEmpty(own.getRequests()).get(resource))
                    .filter(amount -> amount.getNumericalAmount().signum() > 0)
                    .ifPresent(amount -> amounts.put(
                            "requests/" + resource,
                            sum(amount, requestEqualsLimit(resource, own) ? limit : request.orElse(limit))));
        });
        return amounts;
    }

    /** @param reserved whether the CPU limit becomes the request too, so that a larger one would cost capacity */
    private static Map<String, Quantity> minLimits(
            ResourceRequirements template, Heartbeat heartbeat, boolean reserved) {
        Quantity cpu = larger(
                new Quantity(isShort(heartbeat) ? SHORT_CPU_LIMIT : MIN_CPU),
                SidecarTemplate.cpuLimitIfRequired(template).filter(_ -> !reserved));
        return Map.of("cpu", cpu, "memory", new Quantity(MIN_MEMORY));
    }

    private static boolean isShort(Heartbeat heartbeat) {
        return heartbeat.intervalMillisOrDefault() < SHORT_MILLIS;
    }

    private static Quantity sum(Quantity one, Quantity other) {
        BigDecimal sum = one.getNumericalAmount().add(other.getNumericalAmount());
        BigDecimal[] mebibytes = sum.divideAndRemainder(BigDecimal.valueOf(1 << 20));
        return new Quantity(
                mebibytes[1].signum() == 0
                        ? mebibytes[0].toBigInteger() + "Mi"
                        : sum.stripTrailingZeros().toPlainString());
    }

    /**
     * Whether the sidecar's small CPU request was made its limit after the injection. It would take over a minute to
     * join.
     */
    public static boolean isCpuStarved(ResourceRequirements template, Pod pod) {
        return !orEmpty(template.getLimits()).containsKey("cpu")
                && MemberPod.sidecar(pod)
                        .map(Container::getResources)
                        .filter(own -> requestEqualsLimit("cpu", own))
                        .map(own -> orEmpty(own.getRequests()).get("cpu"))
                        .filter(cpu ->
                                cpu.equals(orEmpty(template.getRequests()).get("cpu"))
                                        && cpu.compareTo(new Quantity(MIN_CPU)) < 0)
                        .isPresent();
    }

    /** Whether the sidecar's CPU limit stretches its start to many seconds. */
    public static boolean startsSlowly(ResourceRequirements resources) {
        Quantity limit = orEmpty(resources.getLimits()).get("cpu");
        return limit != null && limit.compareTo(new Quantity(MIN_CPU)) < 0;
    }

    private static Quantity larger(Quantity one, Optional<Quantity> other) {
        return other.filter(quantity -> quantity.getNumericalAmount().compareTo(one.getNumericalAmount()) > 0)
                .orElse(one);
    }

    /** A limit without a request counts as an equal request: the API server fills it in. */
    private static boolean requestEqualsLimit(String resource, ResourceRequirements resources) {
        Quantity limit = orEmpty(resources.getLimits()).get(resource);
        Quantity request = orEmpty(resources.getRequests()).get(resource);
        return limit != null
                && (request == null || limit.getNumericalAmount().compareTo(request.getNumericalAmount()) == 0);
    }
}
