package io.groupmembership.operator.injection.sidecar;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.MemberPod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the sidecar listens. On the host's network the pod chooses, because all pods of a machine share its ports.
 *
 * @param onHost whether the pod uses the host's network
 */
public record SidecarPorts(int localApi, int heartbeat, boolean onHost) {
    private static final String KEY = MemberPod.HOST_PORTS_ANNOTATION;
    private static final Pattern TWO = Pattern.compile(" *([0-9]{4,5}) *, *([0-9]{4,5}) *");

    public static SidecarPorts of(Pod pod) throws AdmissionDeniedException {
        Map<String, String> annotations = MemberPod.annotations(pod);
        String text = annotations.get(KEY);
        if (!Boolean.TRUE.equals(MemberPod.spec(pod).getHostNetwork())) {
            if (text != null) {
                throw new AdmissionDeniedException(
                        Reason.INVALID_ANNOTATION, "annotation " + KEY + " requires spec.hostNetwork");
            }
            return new SidecarPorts(MemberPod.LOCAL_API_PORT, MemberPod.HEARTBEAT_PORT, false);
        }
        if (annotations.containsKey(MemberPod.RUN_ANNOTATION)
                || "true".equals(annotations.get(MemberPod.PASS_THROUGH_ANNOTATION))) {
            throw new AdmissionDeniedException(
                    Reason.HOST_NETWORK,
                    "spec.hostNetwork can't be combined with the annotations " + MemberPod.RUN_ANNOTATION + " and "
                            + MemberPod.PASS_THROUGH_ANNOTATION
                            + ": every process of the machine can reach the sidecar's local API");
        }
        if (text == null) {
            throw new AdmissionDeniedException(
                    Reason.HOST_NETWORK,
                    "spec.hostNetwork requires the annotation " + KEY
                            + " with two ports that are free on the machine, as in \"7217,7218\": for the sidecar's local API, and for heartbeats. Every process of the machine can then drain the member");
        }
        Matcher two = TWO.matcher(text);
        if (two.matches()) {
            SidecarPorts ports = new SidecarPorts(Integer.parseInt(two.group(1)), Integer.parseInt(two.group(2)), true);
            if (ports.localApi != ports.heartbeat
                    && Math.min(ports.localApi, ports.heartbeat) >= 1024
                    && Math.max(ports.localApi, ports.heartbeat) <= 65_535) {
                return ports;
            }
        }
        throw new AdmissionDeniedException(
                Reason.INVALID_ANNOTATION,
                "annotation " + KEY + " must be two different ports from 1024 to 65535, as in \"7217,7218\", not "
                        + AdmissionDenial.quoted(text));
    }

    boolean takes(int port, String protocol) {
        return switch (protocol) {
            case "TCP" -> port == localApi || port == heartbeat;
            case "UDP" -> port == heartbeat;
            default -> false;
        };
    }

    /**
     * Returns the ports that the container declares. On the host's network that includes the local API, so that the
     * scheduler keeps pods with the same ports apart.
     */
    List<ContainerPort> declared() {
        List<ContainerPort> ports = new ArrayList<>(List.of(
                port(MemberPod.HEARTBEAT_PORT_NAME, heartbeat, "UDP"),
                port(MemberPod.HEALTH_PORT_NAME, heartbeat, "TCP")));
        if (onHost) {
            ports.add(port("gm-local", localApi, "TCP"));
        }
        return ports;
    }

    private ContainerPort port(String name, int number, String protocol) {
        return new ContainerPortBuilder()
                .withName(name)
                .withContainerPort(number)
                .withHostPort(onHost ? number : null)
                .withProtocol(protocol)
                .build();
    }
}
