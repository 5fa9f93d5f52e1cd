package io.groupmembership.operator.group.status;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.cache.NetworkPolicyInfo;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.placement.AllowedNamespacesRule;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.cluster.NodePorts;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the NetworkPolicy that keeps a pod and the nodes apart, and suggests the policy that would let them through. A
 * rule with addresses does not count as allowing: the nodes' addresses change, and some networks don't apply it to
 * pods.
 *
 * @param nodesNamespace the labels of the cluster's namespace
 */
public record NetworkPolicyDiagnosis(ClusterKey cluster, Map<String, String> nodesNamespace) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** OpenShift's DNS pods listen on the second one. */
    private static final List<Integer> DNS_PORTS = List.of(53, 5353);

    private static final int ANSWER_PORT =
            NodePorts.ofBase(NodePorts.DEFAULT_BASE).udp();

    /**
     * Finds a policy in the pod's namespace that blocks it. Not every network enforces policies, so one is reported
     * only if the pod shows the matching symptom.
     *
     * @param isSilent whether the pod misses heartbeats
     * @param isOut whether it is not a member
     */
    Optional<Finding> of(PodInfo pod, boolean isSilent, boolean isOut, List<NetworkPolicyInfo> policies) {
        List<NetworkPolicyInfo> ofIngress = policies.stream()
                .filter(policy -> policy.isolates(pod.namespace(), pod.labels(), "Ingress"))
                .toList();
        List<NetworkPolicyInfo> ofEgress = policies.stream()
                .filter(policy -> policy.isolates(pod.namespace(), pod.labels(), "Egress"))
                .toList();
        // heartbeats fall back to TCP, so either protocol will do
        boolean allowsHeartbeats = ofIngress.isEmpty()
                || ofIngress.stream()
                        .flatMap(policy -> policy.spec().getIngress().stream())
                        .anyMatch(rule -> hasNodes(rule.getFrom(), pod)
                                && (hasPort(rule.getPorts(), "UDP", pod.heartbeatPort(), MemberPod.HEARTBEAT_PORT_NAME)
                                        || hasPort(
                                                rule.getPorts(),
                                                "TCP",
                                                pod.heartbeatPort(),
                                                MemberPod.HEALTH_PORT_NAME)));
        boolean allowsApiCalls = ofEgress.isEmpty()
                || ofEgress.stream()
                        .flatMap(policy -> policy.spec().getEgress().stream())
                        .anyMatch(rule -> hasNodes(rule.getTo(), pod)
                                && hasPort(rule.getPorts(), "TCP", ClusterKey.CLIENT_PORT, "http"));
        boolean allowsDns = ofEgress.isEmpty()
                || ofEgress.stream()
                        .flatMap(policy -> policy.spec().getEgress().stream())
                        .anyMatch(rule ->
                                DNS_PORTS.stream().anyMatch(port -> hasPort(rule.getPorts(), "UDP", port, "dns")));
        if (isOut && !(allowsApiCalls && allowsDns)) {
            // without the second policy, the pod would join and be removed
            String remedy = remedy(pod, ofEgress, "egress")
                    + (allowsHeartbeats ? "" : " && " + remedy(pod, ofIngress, "ingress"));
            return Optional.of(finding(
                    ofEgress,
                    "may keep pod " + pod.name() + " from reaching " + (allowsApiCalls ? "DNS" : "the nodes"),
                    remedy));
        }
        return isSilent && !allowsHeartbeats
                ? Optional.of(finding(
                        ofIngress, "may block the heartbeats to pod " + pod.name(), remedy(pod, ofIngress, "ingress")))
                : Optional.empty();
    }

    /**
     * Finds a policy in the nodes' namespace that blocks a pod which is not a member.
     *
     * @param podNamespace the labels of the pod's namespace
     */
    Optional<Finding> atNodes(PodInfo pod, Map<String, String> podNamespace, List<NetworkPolicyInfo> policies) {
        List<NetworkPolicyInfo> isolating = policies.stream()
                .filter(policy -> policy.isolates(cluster.namespace(), cluster.nodeLabels(), "Ingress"))
                .toList();
        boolean admits = isolating.stream()
                .flatMap(policy -> policy.spec().getIngress().stream())
                .anyMatch(rule -> hasPeer(rule.getFrom(), pod, podNamespace, pod.labels())
                        && hasPort(rule.getPorts(), "TCP", ClusterKey.CLIENT_PORT, "http"));
        return isolating.stream()
                .map(NetworkPolicyInfo::name)
                .min(Comparator.naturalOrder())
                .filter(_ -> !admits)
                .map(name -> new Finding(
                        GroupStatus.NETWORK_BLOCKED,
                        Status.TRUE,
                        "NetworkPolicy",
                        "NetworkPolicy " + cluster.namespace() + "/" + name + " may keep pod " + pod.name()
                                + " from reaching the nodes. Ask its owner to admit namespace " + pod.namespace()
                                + " to the ports " + ClusterKey.CLIENT_PORT + "/TCP and " + ANSWER_PORT + "/UDP"));
    }

    private boolean hasNodes(List<NetworkPolicyPeer> peers, PodInfo pod) {
        return hasPeer(peers, pod, nodesNamespace, cluster.nodeLabels());
    }

    private boolean hasPeer(
            List<NetworkPolicyPeer> peers,
            PodInfo pod,
            Map<String, String> namespaceLabels,
            Map<String, String> labels) {
        return peers.isEmpty()
                || peers.stream()
                        .anyMatch(peer -> peer.getIpBlock() == null
                                && ((peer.getNamespaceSelector() == null
                                                ? pod.namespace().equals(cluster.namespace())
                                                : AllowedNamespacesRule.matches(
                                                        peer.getNamespaceSelector(), namespaceLabels))
                                        && (peer.getPodSelector() == null
                                                || AllowedNamespacesRule.matches(peer.getPodSelector(), labels))));
    }

    private static boolean hasPort(List<NetworkPolicyPort> ports, String protocol, int number, String name) {
        return ports.isEmpty()
                || ports.stream()
                        .filter(port -> protocol.equals(Objects.requireNonNullElse(port.getProtocol(), "TCP")))
                        .anyMatch(port -> port.getPort() == null
                                || (port.getPort().getValue() instanceof Integer first
                                        ? first <= number
                                                && number <= Objects.requireNonNullElse(port.getEndPort(), first)
                                        : name.equals(port.getPort().getStrVal())));
    }

    /**
     * Returns a command that creates the missing policy. That selects only pods that are isolated already, because it
     * would cut off all others.
     */
    private String remedy(PodInfo pod, List<NetworkPolicyInfo> isolating, String direction) {
        boolean isIngress = direction.equals("ingress");
        ObjectNode remedy = JSON.createObjectNode()
                .put("apiVersion", "networking.k8s.io/v1")
                .put("kind", "NetworkPolicy");
        remedy.putObject("metadata")
                .put("namespace", pod.namespace())
                .put("name", "gm-" + direction + "-" + pod.group());
        ObjectNode spec = remedy.putObject("spec");
        spec.set(
                "podSelector",
                JSON.valueToTree(new LabelSelectorBuilder(first(isolating).selector())
                        .addToMatchLabels(MemberPod.GROUP_LABEL, pod.group())
                        .build()));
        spec.putArray("policyTypes").add(isIngress ? "Ingress" : "Egress");
        ArrayNode rules = spec.putArray(direction);
        ObjectNode nodes = addRule(
                        rules,
                        isIngress ? pod.heartbeatPort() : ClusterKey.CLIENT_PORT,
                        isIngress ? pod.heartbeatPort() : ANSWER_PORT)
                .putArray(isIngress ? "from" : "to")
                .addObject();
        nodes.putObject("namespaceSelector")
                .putObject("matchLabels")
                .put("kubernetes.io/metadata.name", cluster.namespace());
        nodes.putObject("podSelector")
                .putObject("matchLabels")
                .put("app.kubernetes.io/name", ClusterKey.NODE_APPLICATION);
        if (!isIngress) {
            for (int port : DNS_PORTS) {
                ObjectNode _ = addRule(rules, port, port);
            }
        }
        return "echo '" + remedy + "' | kubectl apply -f -";
    }

    private static NetworkPolicyInfo first(List<NetworkPolicyInfo> policies) {
        return Collections.min(policies, Comparator.comparing(NetworkPolicyInfo::name));
    }

    private static Finding finding(List<NetworkPolicyInfo> isolating, String effect, String remedy) {
        return new Finding(
                GroupStatus.NETWORK_BLOCKED,
                Status.TRUE,
                "NetworkPolicy",
                "NetworkPolicy " + first(isolating).name() + " " + effect + ". To allow that, run: " + remedy);
    }

    private static ObjectNode addRule(ArrayNode rules, int tcp, int udp) {
        ObjectNode rule = rules.addObject();
        ArrayNode ports = rule.putArray("ports");
        ports.addObject().put("protocol", "TCP").put("port", tcp);
        ports.addObject().put("protocol", "UDP").put("port", udp);
        return rule;
    }
}
