package io.groupmembership.operator.injection;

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
    private static final String KUBE_SYSTEM = "kube-system";

    private PodRules() {}

    /** Why the label has no effect on a pod: a phrase. */
    static Optional<String> exemption(Pod pod, String namespace, boolean allowsKubeSystem) {
        if (namespace.equals(KUBE_SYSTEM) && !allowsKubeSystem) {
            return Optional.of(
                    "in kube-system, only new pods get a sidecar, and only with the chart's value allowKubeSystem");
        }
        return MemberPod.annotations(pod).containsKey("kubernetes.io/config.mirror")
                ? Optional.of("it mirrors a static pod, which only its kubelet can change")
                : Optional.empty();
    }

    static Optional<String> warning(String namespace) {
        return Optional.of(
                        "the pod can't start while the operator's webhook is down: don't label what that or the nodes need, such as DNS, the network plugin or a provisioner of volumes")
                .filter(_ -> namespace.equals(KUBE_SYSTEM));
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

    static void check(Pod pod, SidecarPorts ports) throws RefusedException {
        for (String label : List.of(MemberPod.LEADER_LABEL, MemberPod.SERVING_LABEL)) {
            if (MemberPod.labels(pod).containsKey(label)) {
                throw new RefusedException(
                        Reason.INVALID_LABEL,
                        "label " + label + " must be removed: the operator sets it on the pod that leads");
            }
        }
        PodSpec spec = MemberPod.spec(pod);
        if (spec.getOs() != null && "windows".equals(spec.getOs().getName())) {
            throw new RefusedException(Reason.WINDOWS, "spec.os.name must not be windows: the sidecar runs on Linux");
        }
        checkContainers("spec.initContainers", MemberPod.initContainers(pod), ports);
        checkContainers("spec.containers", MemberPod.containers(pod), ports);
    }

    private static void checkContainers(String field, List<Container> containers, SidecarPorts ports)
            throws RefusedException {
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
                    .filter(port -> ports.takes(port.getContainerPort(), protocol(port)))
                    .findFirst();
            if (taken.isPresent()) {
                throw new RefusedException(
                        Reason.PORT_TAKEN,
                        field + " has a container " + Refusal.quoted(String.valueOf(container.getName()))
                                + " with port " + taken.get().getContainerPort() + "/" + protocol(taken.get())
                                + ", which the sidecar needs: choose a port other than " + ports.localApi() + "/TCP, "
                                + ports.heartbeat() + "/TCP and " + ports.heartbeat() + "/UDP");
            }
        }
    }

    static Stream<ContainerPort> ports(Container container) {
        return container.getPorts() == null
                ? Stream.of()
                : container.getPorts().stream().filter(port -> port.getContainerPort() != null);
    }

    private static String protocol(ContainerPort port) {
        return port.getProtocol() == null ? "TCP" : port.getProtocol();
    }
}
