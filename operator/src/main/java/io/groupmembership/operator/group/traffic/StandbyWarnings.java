package io.groupmembership.operator.group.traffic;

import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.webhook.LeaderServiceMutator;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Warns of what goes wrong around pods that stand by: Services that send to them, and what the webhook has warned of.
 * The owner of a Deployment sees no warning of the webhook, because a controller creates the pods.
 *
 * @param emptyServices the UIDs of those that selected nobody in the last sweep; an installation creates its pods a
 *     moment later
 */
public record StandbyWarnings(ObjectCache cache, EventWriter events, InstantSource clock, Set<String> emptyServices) {
    /** The timeout of a sweep; the next ones continue, because recent events are not repeated. */
    private static final Duration SWEEP_TIMEOUT = Duration.ofSeconds(5);

    /** Only pods up to this age get a warning, because older ones have had theirs. */
    private static final Duration MAX_POD_AGE = Duration.ofMinutes(10);

    public StandbyWarnings(ObjectCache cache, EventWriter events, InstantSource clock) {
        this(cache, events, clock, new HashSet<>());
    }

    public void sweep() {
        Instant now = clock.instant();
        List<PodInfo> pods = cache.pods()
                .all()
                .filter(pod -> pod.lead().runsWhileLeader() && pod.shouldBeMember())
                .toList();
        Map<String, PodsByLabel> byNamespace = pods.stream()
                .collect(Collectors.groupingBy(
                        PodInfo::namespace, Collectors.collectingAndThen(Collectors.toList(), PodsByLabel::new)));
        Set<String> emptyBefore = Set.copyOf(emptyServices);
        emptyServices.clear();
        cache.services()
                .all()
                .takeWhile(_ -> clock.instant().isBefore(now.plus(SWEEP_TIMEOUT)))
                .forEach(service -> groupOfStandbys(
                                service,
                                byNamespace
                                        .getOrDefault(service.namespace(), PodsByLabel.NONE)
                                        .candidates(service.selector()))
                        .ifPresentOrElse(group -> warn(service, group), () -> warnIfEmpty(service, emptyBefore)));
        pods.stream()
                .filter(pod -> (pod.hasLeaderLabels() || pod.run().isEmpty())
                        && !pod.lead().warnings().isEmpty()
                        && now.isBefore(pod.status().createdAt().plus(MAX_POD_AGE)))
                .takeWhile(_ -> clock.instant().isBefore(now.plus(SWEEP_TIMEOUT)))
                .forEach(pod -> events.write(
                        EventWriter.pod(pod.namespace(), pod.name(), pod.uid().toString()),
                        EventWriter.Type.WARNING,
                        "Report",
                        "WhileLeader",
                        String.join("; also, ", pod.lead().warnings())));
    }

    /** The pods of one namespace, indexed so that a sweep need not compare each Service with each pod. */
    static final class PodsByLabel {
        static final PodsByLabel NONE = new PodsByLabel(List.of());

        private final List<PodInfo> all;
        private final Map<Map.Entry<String, String>, List<PodInfo>> byLabel = new HashMap<>();

        PodsByLabel(List<PodInfo> all) {
            this.all = all;
            for (PodInfo pod : all) {
                pod.labels()
                        .entrySet()
                        .forEach(label -> byLabel.computeIfAbsent(label, _ -> new ArrayList<>())
                                .add(pod));
            }
        }

        /** The pods with the selector's rarest label. Any pod may get the label of the one that serves. */
        List<PodInfo> candidates(Map<String, String> selector) {
            return selector.entrySet().stream()
                    .filter(label -> !label.getKey().equals(MemberPod.SERVING_LABEL))
                    .map(label -> byLabel.getOrDefault(label, List.of()))
                    .min(Comparator.comparingInt(List::size))
                    .orElse(all);
        }
    }

    /**
     * Returns the group whose standbys this Service selects, if any. Headless Services are exempt, because they usually
     * exist to give all pods their names. So are those that ask for the fit standbys.
     */
    static Optional<String> groupOfStandbys(ServiceInfo service, List<PodInfo> pods) {
        Map<String, String> selector = service.selector();
        if (selector.isEmpty()
                || service.headless()
                || selector.containsKey(MemberPod.LEADER_LABEL)
                || selector.containsKey(MemberPod.STANDBY_LABEL)) {
            return Optional.empty();
        }
        List<String> groups = pods.stream()
                .filter(pod -> couldSelect(service, pod))
                .map(PodInfo::group)
                .sorted()
                .toList();
        return groups.contains(selector.getOrDefault(MemberPod.SERVING_LABEL, ""))
                ? Optional.empty()
                : groups.stream().findFirst();
    }

    private static boolean couldSelect(ServiceInfo service, PodInfo pod) {
        return service.selector().entrySet().stream()
                .allMatch(label -> label.getKey().equals(MemberPod.SERVING_LABEL)
                        || label.getValue().equals(pod.labels().get(label.getKey())));
    }

    private void warnIfEmpty(ServiceInfo service, Set<String> emptyBefore) {
        String group = service.selector().get(MemberPod.SERVING_LABEL);
        if (group == null) {
            return;
        }
        List<PodInfo> pods = cache.podsOf(new GroupKey(service.namespace(), group));
        Optional<String> problem = pods.isEmpty()
                ? Optional.of("group " + group
                        + " has no pods. If its workload no longer has a standby, run: kubectl annotate service -n "
                        + service.namespace() + " " + service.name() + " " + LeaderServiceMutator.KEY
                        + "- (or kubectl label, if it is a label)")
                : pods.stream()
                        .filter(pod -> pod.hasLeaderLabels() && !couldSelect(service, pod))
                        .findFirst()
                        .map(pod -> "the rest of its selector does not match the leader " + pod.name()
                                + ". Select only labels that all pods of group " + group + " have");
        if (problem.isPresent() && emptyServices.add(service.uid()) && emptyBefore.contains(service.uid())) {
            write(service, "SelectsNobody", "the Service has no endpoint, because " + problem.get());
        }
    }

    private void warn(ServiceInfo service, String group) {
        String problem = service.selector().containsKey(MemberPod.SERVING_LABEL)
                ? "names another group than that of its pods"
                : "sends traffic to pods that stand by, and don't answer";
        write(
                service,
                "SendsToStandbys",
                "the Service " + problem + ". To reach only the leader, give it the annotation "
                        + LeaderServiceMutator.KEY + ": " + group);
    }

    private void write(ServiceInfo service, String reason, String message) {
        events.write(
                new ObjectReferenceBuilder()
                        .withApiVersion("v1")
                        .withKind("Service")
                        .withNamespace(service.namespace())
                        .withName(service.name())
                        .withUid(service.uid())
                        .build(),
                EventWriter.Type.WARNING,
                "Report",
                reason,
                message);
    }
}
