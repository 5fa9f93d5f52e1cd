package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.testing.Needs;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What Kubernetes can't do for a cluster is in its status, and correcting the cluster or its surroundings is all it takes. */
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class CorrectionsIT {
    @Test
    void aStorageClassThatDoesNotExist() {
        isCorrected(
                "storage: {storageClassName: mistyped}",
                "PersistentVolumeClaim data-demo-0: ",
                "{\"spec\": {\"storage\": {\"storageClassName\": null}}}");
    }

    @Test
    void anImageThatDoesNotExist() {
        isCorrected("image: localhost/mistyped:1", "Pod demo-0: ", "{\"spec\": {\"image\": null}}");
    }

    @Test
    void volumesThatCantGrowYet() {
        try (Namespace namespace = new Namespace("growth")) {
            namespace.apply(Manifests.cluster("demo", 1));
            namespace.awaitReady("demo", 1);

            namespace.kubectl(
                    "patch", "gmc", "demo", "--type=merge", "-p", "{\"spec\": {\"storage\": {\"size\": \"2Gi\"}}}");
            namespace.await(
                    "the status has Kubernetes' message",
                    () -> message(namespace, GroupMembershipClusterStatus.REFUSED)
                            .contains("resize"));
            namespace.kubectl("patch", "storageclass", "local", "-p", "{\"allowVolumeExpansion\": true}");

            namespace.await(
                    "the claim asks for more",
                    () -> namespace
                            .kubectl("get", "pvc", "data-demo-0", "-o", "jsonpath={.spec.resources.requests.storage}")
                            .equals("2Gi"));
        }
    }

    private static void isCorrected(String mistake, String obstacle, String correction) {
        try (Namespace namespace = new Namespace("corrections")) {
            namespace.apply(Manifests.cluster("demo", 1, mistake));
            namespace.await(
                    "the status names the obstacle",
                    () -> message(namespace, GroupMembershipClusterStatus.READY).contains(obstacle));

            namespace.kubectl("patch", "gmc", "demo", "--type=merge", "-p", correction);

            namespace.awaitReady("demo", 1);
        }
    }

    private static String message(Namespace namespace, String type) {
        GroupMembershipClusterStatus status = namespace.cluster("demo").getStatus();
        Optional<Condition> condition = Conditions.find(status.conditions(), type);
        return condition.map(Condition::getMessage).orElse("");
    }
}
