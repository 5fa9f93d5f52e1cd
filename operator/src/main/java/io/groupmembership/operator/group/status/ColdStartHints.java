package io.groupmembership.operator.group.status;

import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.group.slice.ServiceInfo.ServiceKey;
import io.groupmembership.operator.pod.PodInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Names the settings of a StatefulSet with which its pods can wait for each other for ever. An unfit standby's pod is
 * not ready, and Kubernetes by default neither starts the next pod then, nor gives this one its DNS name.
 *
 * <p>The operator may not read the StatefulSets of members, so the pods must show that one of them is missing.
 */
final class ColdStartHints {
    private static final String POD_INDEX_LABEL = "apps.kubernetes.io/pod-index";

    private ColdStartHints() {}

    /**
     * @param pods all pods of a group without a leader
     * @param unfit those that fail their standby check
     */
    static List<String> of(
            List<PodInfo> pods, List<PodInfo> unfit, Function<ServiceKey, Optional<ServiceInfo>> services) {
        return unfit.stream()
                .filter(pod -> pod.labels().containsKey(POD_INDEX_LABEL))
                .flatMap(pod -> Stream.concat(ofMissingPods(pod, pods).stream(), ofService(pod, services).stream()))
                .distinct()
                .sorted()
                .toList();
    }

    private static Optional<String> ofMissingPods(PodInfo pod, List<PodInfo> pods) {
        String set = statefulSetOf(pod);
        boolean isAlone =
                pods.stream().filter(one -> statefulSetOf(one).equals(set)).count() == 1;
        return Optional.of("StatefulSet " + set + " has only one pod. If it should have more, podManagementPolicy:"
                        + " OrderedReady keeps them from starting until this one is fit. Run kubectl delete statefulset"
                        + " -n " + pod.namespace() + " " + set + " --cascade=orphan, and create it again with"
                        + " podManagementPolicy: Parallel")
                .filter(_ -> isAlone);
    }

    private static String statefulSetOf(PodInfo pod) {
        return pod.name().substring(0, Math.max(0, pod.name().lastIndexOf('-')));
    }

    private static Optional<String> ofService(PodInfo pod, Function<ServiceKey, Optional<ServiceInfo>> services) {
        return services.apply(new ServiceKey(pod.namespace(), pod.location().subdomain()))
                .filter(service -> service.headless() && !service.publishNotReady())
                .map(service -> "the headless Service " + service.name() + " gives unfit pods no DNS names. If they"
                        + " need these to become fit, set publishNotReadyAddresses: true in that Service");
    }
}
