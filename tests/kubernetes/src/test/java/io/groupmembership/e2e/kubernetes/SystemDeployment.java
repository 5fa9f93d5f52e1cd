package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * The operator, or its webhook: what all clusters share.
 *
 * @param originalReplicas how many pods it had when this was created
 */
record SystemDeployment(Kubernetes kubernetes, String name, int originalReplicas) {
    static final String NAMESPACE = "groupmembership-system";

    static SystemDeployment operator() {
        return named(Kubernetes.get(), "groupmembership-operator");
    }

    static SystemDeployment webhook() {
        return named(Kubernetes.get(), "groupmembership-webhook");
    }

    static SystemDeployment named(Kubernetes kubernetes, String name) {
        Deployment found = kubernetes
                .client()
                .apps()
                .deployments()
                .inNamespace(NAMESPACE)
                .withName(name)
                .get();
        return new SystemDeployment(kubernetes, name, found.getSpec().getReplicas());
    }

    Containers containers() {
        return new Containers(NAMESPACE, name + "-.*", name.replace("groupmembership-", ""));
    }

    void restore() {
        scale(originalReplicas);
    }

    /** Waits until so many of its pods are there and ready. */
    void scale(int replicas) {
        kubectl("scale", "deployment", name, "--replicas=" + replicas);
        awaitPods(replicas);
    }

    /** Changes its environment, and waits until its pods have it; {@code NAME=value}, or {@code NAME-} for none. */
    void set(String... variables) {
        kubectl(Stream.concat(Stream.of("set", "env", "deployment", name), Stream.of(variables))
                .toArray(String[]::new));
        kubectl("rollout", "status", "deployment", name, Namespace.TIMEOUT_OPTION);
        // a roll-out counts as complete while its old pods are still terminating
        awaitPods(originalReplicas);
    }

    private void awaitPods(int replicas) {
        Awaitility.await(name + " has " + replicas)
                .atMost(Namespace.TIMEOUT)
                .until(
                        this::pods,
                        pods -> pods.size() == replicas && pods.stream().allMatch(Readiness::isPodReady));
    }

    List<Pod> pods() {
        return kubernetes
                .client()
                .pods()
                .inNamespace(NAMESPACE)
                .withLabel("app.kubernetes.io/name", name)
                .list()
                .getItems();
    }

    private void kubectl(String... arguments) {
        kubernetes.kubectl(
                Stream.concat(Stream.of("-n", NAMESPACE), Stream.of(arguments)).toArray(String[]::new));
    }
}
