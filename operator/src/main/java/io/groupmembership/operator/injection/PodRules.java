package io.groupmembership.operator.injection;

import static io.groupmembership.operator.injection.MemberPod.HEARTBEAT_PORT;
import static io.groupmembership.operator.injection.MemberPod.LOCAL_API_PORT;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.groupmembership.operator.injection.Refusal.Reason;
import io.groupmembership.protocol.Names;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a pod must fulfil to get a sidecar: its label is a valid group name, its network and operating system support
 * the sidecar, and no other container uses the sidecar's name or ports.
 */
final class PodRules {
    private PodRules() {}

    /** Why the label has no effect on a pod: a phrase. */
    static Optional<String> exemption(Pod pod, String namespace) {
        if (namespace.equals("kube-system")) {
            return Optional.of("no pod of namespace kube-system gets a sidecar");
        }
        return MemberPod.annotations(pod).containsKey("kubernetes.io/config.mirror")
                ? Optional.of("it mirrors a static pod, which only its kubelet can change")
                : Optional.empty();
    }

    static void checkGroup(String group) throws RefusedException {
        Optional<String> problem = Names.groupProblem(group);
        if (problem.isPresent()) {
            throw new RefusedException(
                    Reason.INVALID_GROUP,
                    "label " + MemberPod.GROUP_LABEL + " " + problem.get()
                            + (group.isEmpty() ? "" : ", not " + Refusal.quoted(group))
                            + ": it is the name of a group");
        }
    }

    static void check(Pod pod, String group) throws RefusedException {
        checkGroup(group);
        if (MemberPod.labels(pod).containsKey(MemberPod.LEADER_LABEL)) {
            throw new RefusedException(
                    Reason.INVALID_LABEL,
                    "label " + MemberPod.LEADER_LABEL + " must be removed: the operator sets it on the pod that leads");
        }
        PodSpec spec = MemberPod.spec(pod);
        if (Boolean.TRUE.equals(spec.getHostNetwork())) {
            throw new RefusedException(
                    Reason.HOST_NETWORK,
                    "spec.hostNetwork must not be true in a pod with the label " + MemberPod.GROUP_LABEL
                            + ": on the host's network the sidecars of one machine would share port " + HEARTBEAT_PORT
                            + ", and every process there could reach port " + LOCAL_API_PORT);
        }
        if (spec.getOs() != null && "windows".equals(spec.getOs().getName())) {
            throw new RefusedException(Reason.WINDOWS, "spec.os.name must not be windows: the sidecar runs on Linux");
        }
        checkContainers("spec.initContainers", MemberPod.initContainers(pod));
        checkContainers("spec.containers", MemberPod.containers(pod));
    }

    private static void checkContainers(String field, List<Container> containers) throws RefusedException {
        for (Container container : containers) {
            if (MemberPod.SIDECAR_NAME.equals(container.getName())) {
                throw new RefusedException(
                        Reason.NAME_TAKEN,
                        field + " has a container " + Refusal.quoted(MemberPod.SIDECAR_NAME)
                                + " that was not injected: this name is reserved for the sidecar, choose another");
            }
            if (Launcher.NAME.equals(container.getName()) || Launcher.isIn(container)) {
                throw new RefusedException(
                        Reason.NAME_TAKEN,
                        field + " has a container " + Refusal.quoted(String.valueOf(container.getName()))
                                + " with the launcher, but the pod has no sidecar: create the pod from its original"
                                + " template, not from a copy of a pod");
            }
            Optional<ContainerPort> taken = ports(container)
                    .filter(port -> taken(port.getContainerPort(), protocol(port)))
                    .findFirst();
            if (taken.isPresent()) {
                throw new RefusedException(
                        Reason.PORT_TAKEN,
                        field + " has a container " + Refusal.quoted(String.valueOf(container.getName()))
                                + " with port " + taken.get().getContainerPort() + "/" + protocol(taken.get())
                                + ", which the sidecar needs: choose a port other than " + LOCAL_API_PORT + "/TCP, "
                                + HEARTBEAT_PORT + "/TCP and " + HEARTBEAT_PORT + "/UDP");
            }
        }
    }

    private static Stream<ContainerPort> ports(Container container) {
        return container.getPorts() == null
                ? Stream.of()
                : container.getPorts().stream().filter(port -> port.getContainerPort() != null);
    }

    private static boolean taken(int port, String protocol) {
        return switch (protocol) {
            case "TCP" -> port == LOCAL_API_PORT || port == HEARTBEAT_PORT;
            case "UDP" -> port == HEARTBEAT_PORT;
            default -> false;
        };
    }

    private static String protocol(ContainerPort port) {
        return port.getProtocol() == null ? "TCP" : port.getProtocol();
    }
}
