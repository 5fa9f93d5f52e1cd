package io.groupmembership.node.access.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.membership.pod.ObservedPod;
import io.groupmembership.membership.pod.ObservedPod.RestartPolicy;
import io.groupmembership.node.access.PodSource.PodAddresses;
import io.groupmembership.protocol.PodRun;
import java.net.InetAddress;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** Reads a pod from the API server's JSON. Fields of the wrong type count as missing. */
final class PodParser {
    private static final String INJECTED = "groupmembership.io/injected";
    private static final String SIDECAR = "groupmembership";

    private PodParser() {}

    /** @param now by the clock of the API server, which also set the end of the grace period */
    static ObservedPod read(JsonNode pod, Instant now) {
        JsonNode metadata = pod.path("metadata");
        JsonNode annotations = metadata.path("annotations");
        JsonNode spec = pod.path("spec");
        JsonNode status = pod.path("status");
        JsonNode sidecar = annotations.has(INJECTED) ? named(spec.path("initContainers"), SIDECAR) : missing(pod);
        boolean injected = sidecar.path("restartPolicy").asText().equals("Always");
        List<ObservedPod.Container> containers = PodRun.containers(
                        text(annotations, PodRun.CONTAINERS_ANNOTATION),
                        text(annotations, PodRun.DEFAULT_CONTAINER_ANNOTATION),
                        names(spec.path("containers")))
                .stream()
                .map(name -> container(name, named(status.path("containerStatuses"), name)))
                .toList();
        return new ObservedPod(
                metadata.path("uid").asText(),
                text(metadata.path("labels"), PodRun.GROUP_LABEL),
                injected,
                metadata.hasNonNull("deletionTimestamp")
                        ? OptionalLong.of(
                                time(metadata.path("deletionTimestamp")).getEpochSecond() - now.getEpochSecond())
                        : OptionalLong.empty(),
                restart(spec, containers),
                containers,
                text(annotations, PodRun.LEAD_ANNOTATION).equals(Optional.of(PodRun.LEAD_READY)),
                since(metadata, status).getEpochSecond(),
                spec.path("hostNetwork").asBoolean(false)
                        ? List.of()
                        : status.path("podIPs").findValuesAsText("ip"));
    }

    static PodAddresses addresses(JsonNode pod) {
        Set<InetAddress> ips = new HashSet<>();
        for (JsonNode one : pod.path("status").path("podIPs")) {
            try {
                ips.add(InetAddress.ofLiteral(one.path("ip").asText("")));
            } catch (IllegalArgumentException e) {
                // ignore addresses that can't be parsed
            }
        }
        String phase = pod.path("status").path("phase").asText();
        return new PodAddresses(ips, phase.equals("Succeeded") || phase.equals("Failed"));
    }

    /** A container's own policy overrides the pod's, and a rule of any container may restart all of them. */
    private static RestartPolicy restart(JsonNode spec, List<ObservedPod.Container> members) {
        String podPolicy = spec.path("restartPolicy").asText("Always");
        Stream<RestartPolicy> policies = members.stream()
                .map(member -> named(spec.path("containers"), member.name()))
                .map(container -> switch (container.path("restartPolicy").asText(podPolicy)) {
                    case "Never" -> RestartPolicy.NEVER;
                    case "OnFailure" -> RestartPolicy.ON_FAILURE;
                    default -> RestartPolicy.ALWAYS;
                });
        RestartPolicy min = spec.findValue("restartPolicyRules") == null ? RestartPolicy.NEVER : RestartPolicy.BY_RULES;
        return policies.reduce(min, BinaryOperator.maxBy(Comparator.naturalOrder()));
    }

    private static ObservedPod.Container container(String name, JsonNode status) {
        JsonNode state = status.path("state");
        List<ObservedPod.Termination> ends = new ArrayList<>();
        for (JsonNode end :
                List.of(state.path("terminated"), status.path("lastState").path("terminated"))) {
            if (end.isObject()) {
                ends.add(new ObservedPod.Termination(
                        end.path("containerID").asText(),
                        end.path("reason").asText(),
                        end.path("exitCode").asInt(-1),
                        time(end.path("finishedAt")).getEpochSecond()));
            }
        }
        String id = status.path("containerID").asText();
        boolean runs = state.path("running").isObject() && !id.isEmpty();
        String reason = state.path("waiting").path("reason").asText();
        return new ObservedPod.Container(
                name,
                runs ? Optional.of(id) : Optional.empty(),
                reason.isEmpty() ? state.path("terminated").path("reason").asText() : reason,
                List.copyOf(ends));
    }

    private static Instant since(JsonNode metadata, JsonNode status) {
        Instant latest = time(metadata.path("creationTimestamp"));
        for (JsonNode container : status.path("containerStatuses")) {
            for (String state : List.of("state", "lastState")) {
                Instant end = time(container.path(state).path("terminated").path("finishedAt"));
                latest = end.isAfter(latest) ? end : latest;
            }
        }
        return latest;
    }

    private static Instant time(JsonNode text) {
        try {
            return text.isTextual() ? Instant.parse(text.asText()) : Instant.EPOCH;
        } catch (DateTimeException e) {
            return Instant.EPOCH;
        }
    }

    private static Optional<String> text(JsonNode map, String key) {
        return map.path(key).isTextual() ? Optional.of(map.path(key).asText()) : Optional.empty();
    }

    private static List<String> names(JsonNode containers) {
        List<String> names = new ArrayList<>();
        containers.forEach(one -> names.add(one.path("name").asText()));
        return names;
    }

    private static JsonNode named(JsonNode list, String name) {
        for (JsonNode one : list) {
            if (one.path("name").asText().equals(name)) {
                return one;
            }
        }
        return missing(list);
    }

    private static JsonNode missing(JsonNode any) {
        return any.path("\0");
    }
}
