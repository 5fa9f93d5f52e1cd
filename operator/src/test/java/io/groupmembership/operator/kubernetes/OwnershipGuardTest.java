package io.groupmembership.operator.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnershipGuardTest {
    private static final String LABELLED = "labels: {app.kubernetes.io/managed-by: operator.groupmembership.io}";
    private static final String OF_NODES = "labels: {app.kubernetes.io/name: groupmembership-node}";
    private static final String OWNER =
            "ownerReferences: [{apiVersion: groupmembership.io/v1alpha1, kind: GroupMembershipCluster";
    private static final String CREATED = "fieldsV1: {\"f:spec\": {\"f:accessModes\": {}}}";
    private static final String BOUND = "fieldsV1: {\"f:spec\": {\"f:volumeName\": {}}}";

    private final ApiServerInMemory server = new ApiServerInMemory();
    private final KubernetesClient kubernetes = server.client();

    @AfterEach
    void close() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true | Service | " + LABELLED,
                "true | Service | " + OWNER + ", controller: true}]",
                "false | Service | " + OWNER + "}]",
                "false | Service | labels: {app.kubernetes.io/managed-by: Helm}",
                "true | PersistentVolumeClaim | " + LABELLED,
                "true | PersistentVolumeClaim | " + OF_NODES + ", managedFields: [{manager: kube-controller-manager, "
                        + CREATED + "}]",
                "false | PersistentVolumeClaim | managedFields: [{manager: kube-controller-manager, " + CREATED + "}]",
                "false | PersistentVolumeClaim | " + OF_NODES + ", managedFields: [{manager: kubectl, " + CREATED
                        + "}, {manager: kube-controller-manager, " + BOUND + "}]"
            })
    void anObjectShowsWhoseItIs(boolean ours, String kind, String metadata) {
        HasMetadata object = new KubernetesSerialization()
                .unmarshal("apiVersion: v1\nkind: " + kind + "\nmetadata: {" + metadata + "}");

        assertThat(OwnershipGuard.isOurs(object)).isEqualTo(ours);
    }

    @Test
    void anObjectOfAUserIsNeitherChangedNorDeleted() {
        Service theirs = kubernetes.resource(theirs()).create();

        assertThatThrownBy(() -> OwnershipGuard.apply(kubernetes, ours()))
                .hasMessageContaining("not created Service shop");
        assertThatThrownBy(() -> OwnershipGuard.update(kubernetes, theirs))
                .hasMessageContaining("not created Service shop");
        assertThatThrownBy(() -> OwnershipGuard.delete(kubernetes, theirs))
                .hasMessageContaining("not created Service shop");
        assertThat(kubernetes.resource(theirs).get()).isEqualTo(theirs);
    }

    @Test
    void anObjectThatAppearsBetweenLookingAndWritingStaysAsItIs() {
        // this server counts versions from 1
        kubernetes.resource(theirs()).create();
        kubernetes.resource(theirs()).delete();
        server.beforeNextApply(theirs());

        assertThatThrownBy(() -> OwnershipGuard.apply(kubernetes, ours()))
                .hasMessageContaining("not created Service shop");
        assertThat(kubernetes.resource(theirs()).get().getSpec().getSelector()).isEqualTo(Map.of("app", "shop"));
    }

    private static Service theirs() {
        return service("labels: {}", "shop");
    }

    private static Service ours() {
        return service(LABELLED, "nodes");
    }

    private static Service service(String labels, String app) {
        return new KubernetesSerialization().unmarshal("""
                apiVersion: v1
                kind: Service
                metadata: {name: shop, namespace: shop, %s}
                spec: {selector: {app: %s}}
                """.formatted(labels, app));
    }
}
