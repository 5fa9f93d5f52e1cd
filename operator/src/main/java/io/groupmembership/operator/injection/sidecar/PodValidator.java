package io.groupmembership.operator.injection.sidecar;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.whileleader.LauncherInjection;
import io.groupmembership.protocol.Names;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a pod can get a sidecar: its label is a valid group name, its network and operating system support the
 * sidecar, and no other container uses the sidecar's name or ports.
 */
public final class PodValidator {
    private static final String KUBE_SYSTEM = "kube-system";

    private PodValidator() {}

    /** Why the label has no effect on a pod: a phrase. */
    public static Optional<String> exemption(Pod pod, String namespace, boolean allowsKubeSystem) {
        if (namespace.equals(KUBE_SYSTEM) && !allowsKubeSystem) {
            return Optional.of(
                    "in kube-system, only new pods get a sidecar, and only with the chart's value allowKubeSystem");
        }
        return MemberPod.annotations(pod).containsKey("kubernetes.io/config.mirror")
                ? Optional.of("it mirrors a static pod, which only its kubelet can change")
                : Optional.empty();
    }

    public static Optional<String> warning(String namespace) {
        return Optional.of(
                        "the pod can't start while the operator's webhook is down: don't label what that or the nodes need, such as DNS, the network plugin or a provisioner of volumes")
                .filter(_ -> namespace.equals(KUBE_SYSTEM));
    }

    /** Unlike an unknown annotation, such a label is not refused, because a workload's selector may depend on it. */
    public static Optional<String> unknownLabelWarning(Pod pod) {
        return MemberPod.labels(pod).keySet().stream()
                .filter(key -> key.startsWith(ApiGroup.NAME + "/") && !key.equals(MemberPod.GROUP_LABEL))
                .sorted()
                .reduce((keys, key) -> keys + ", " + key)
                .map(keys -> "unknown labels have no effect: " + keys + ". A pod joins only the group in "
                        + MemberPod.GROUP_LABEL + ", and its options are annotations");
    }

    public static void checkGroup(String group) throws AdmissionDeniedException {
        Optional<String> problem = Names.groupProblem(group);
        if (problem.isPresent()) {
            throw new AdmissionDeniedException(
                    Reason.INVALID_GROUP,
                    "label " + MemberPod.GROUP_LABEL + " " + problem.get()
                            + (group.isEmpty() ? "" : ", not " + AdmissionDenial.quoted(group))
                            + ": it is the name of a group");
        }
    }

    public static void check(Pod pod, SidecarPorts ports) throws AdmissionDeniedException {
        for (String label : List.of(MemberPod.LEADER_LABEL, MemberPod.SERVING_LABEL)) {
            if (MemberPod.labels(pod).containsKey(label)) {
                throw new AdmissionDeniedException(
                        Reason.INVALID_LABEL,
                        "label " + label + " must be removed: the operator sets it on the pod that leads");
            }
        }
        if (MemberPod.labels(pod).containsKey(MemberPod.STANDBY_LABEL)) {
            throw new AdmissionDeniedException(
                    Reason.INVALID_LABEL,
                    "label " + MemberPod.STANDBY_LABEL + " must be removed: the operator sets it on fit standbys");
        }
        PodSpec spec = MemberPod.spec(pod);
        if (spec.getOs() != null && "windows".equals(spec.getOs().getName())) {
            throw new AdmissionDeniedException(
                    Reason.WINDOWS, "spec.os.name must not be windows: the sidecar runs on Linux");
        }
        checkContainers("spec.initContainers", MemberPod.initContainers(pod), ports);
        checkContainers("spec.containers", MemberPod.containers(pod), ports);
    }

    private static void checkContainers(String field, List<Container> containers, SidecarPorts ports)
            throws AdmissionDeniedException {
        for (Container container : containers) {
            if (MemberPod.SIDECAR_NAME.equals(container.getName())) {
                throw new AdmissionDeniedException(
                        Reason.NAME_TAKEN,
                        field + " has a container " + AdmissionDenial.quoted(MemberPod.SIDECAR_NAME)
                                + " that was not injected: this name is reserved for the sidecar, choose another");
            }
            if (LauncherInjection.NAME.equals(container.getName()) || LauncherInjection.isIn(container)) {
                throw new AdmissionDeniedException(
                        Reason.NAME_TAKEN,
                        field + " has a container " + AdmissionDenial.quoted(String.valueOf(container.getName()))
                                + " with the launcher, but the pod has no sidecar: create the pod from its original"
                                + " template, not from a copy of a pod");
            }
            Optional<ContainerPort> taken = MemberPod.ports(container)
                    .filter(port -> ports.takes(port.getContainerPort(), protocol(port)))
                    .findFirst();
            if (taken.isPresent()) {
                throw new AdmissionDeniedException(
                        Reason.PORT_TAKEN,
                        field + " has a container " + AdmissionDenial.quoted(String.valueOf(container.getName()))
                                + " with port " + taken.get().getContainerPort() + "/" + protocol(taken.get())
                                + ", which the sidecar needs: choose a port other than " + ports.localApi() + "/TCP, "
                                + ports.heartbeat() + "/TCP and " + ports.heartbeat() + "/UDP");
            }
        }
    }

    private static String protocol(ContainerPort port) {
        return port.getProtocol() == null ? "TCP" : port.getProtocol();
    }
}
