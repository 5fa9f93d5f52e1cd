package io.groupmembership.operator.group;

import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.slice.ServiceInfo;
import io.groupmembership.operator.injection.LeaderService;
import io.groupmembership.operator.injection.MemberPod;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Warns of what goes wrong around pods that stand by: Services that send to them, and what the webhook has warned of. The
 * owner of a Deployment sees no warning of the webhook, because a controller creates the pods.
 */
public record StandbyAdvice(GroupObjects objects, EventWriter events, InstantSource clock) {
    /** The time limit of a sweep; the next ones continue, because recent events are not repeated. */
    private static final Duration LIMIT = Duration.ofSeconds(5);

    /** Older pods have had their warning. */
    private static final Duration NEW = Duration.ofMinutes(10);

    public void sweep() {
        Instant now = clock.instant();
        List<PodInfo> pods = objects.pods()
                .all()
                .filter(pod -> pod.lead().runsCommand() && pod.isWanted())
                .toList();
        Map<String, List<PodInfo>> byNamespace = pods.stream().collect(Collectors.groupingBy(PodInfo::namespace));
        objects.services()
                .all()
                .takeWhile(_ -> clock.instant().isBefore(now.plus(LIMIT)))
                .forEach(service -> groupOfStandbys(service, byNamespace.getOrDefault(service.namespace(), List.of()))
                        .ifPresent(group -> warn(service, group)));
        pods.stream()
                .filter(pod -> pod.hasOurLabels()
                        && !pod.lead().warnings().isEmpty()
                        && now.isBefore(pod.createdAt().plus(NEW)))
                .takeWhile(_ -> clock.instant().isBefore(now.plus(LIMIT)))
                .forEach(pod -> events.write(
                        EventWriter.pod(pod.namespace(), pod.name(), pod.uid().toString()),
                        EventWriter.Type.WARNING,
                        "Report",
                        "WhileLeader",
                        String.join("; also, ", pod.lead().warnings())));
    }

    /** A headless Service usually gives the pods their names, so it is right that it has them all. */
    static Optional<String> groupOfStandbys(ServiceInfo service, List<PodInfo> pods) {
        Map<String, String> selector = service.selector();
        if (selector.isEmpty() || service.headless() || selector.containsKey(MemberPod.LEADER_LABEL)) {
            return Optional.empty();
        }
        List<String> groups = pods.stream()
                .filter(pod -> selector.entrySet().stream()
                        .allMatch(label -> label.getKey().equals(MemberPod.SERVING_LABEL)
                                || label.getValue().equals(pod.labels().get(label.getKey()))))
                .map(PodInfo::group)
                .sorted()
                .toList();
        return groups.contains(selector.getOrDefault(MemberPod.SERVING_LABEL, ""))
                ? Optional.empty()
                : groups.stream().findFirst();
    }

    private void warn(ServiceInfo service, String group) {
        String problem = service.selector().containsKey(MemberPod.SERVING_LABEL)
                ? "names another group than that of its pods"
                : "sends traffic to pods that stand by, and don't answer";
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
                "SendsToStandbys",
                "the Service " + problem + ". To reach only the leader, give it the annotation " + LeaderService.KEY
                        + ": " + group);
    }
}
