package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The README's steps on Kubernetes. Unlike {@link FirstStepsIT}, it gets no second try: one fenced member is a fault. */
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class MissionIT {
    private final Namespace namespace = new Namespace("mission");

    @AfterEach
    void close() {
        namespace.close();
    }

    @Test
    void labelledPodsJoinAndNobodyIsFencedWhileTheClusterScalesToFiveAndBack() {
        namespace.apply(Manifests.cluster("demo", 3));
        namespace.awaitReady("demo", 3);
        namespace.apply(Manifests.deployment("shop", "payments", 5));
        namespace.awaitMembers("payments", 5);
        assertThat(namespace.kubectl("get", "groups")).containsPattern("payments +5 ");
        JsonNode before = namespace.view("demo", "payments");

        scaleCluster(5);
        scaleCluster(3);

        // a member that has lost its monitors would still have its old lease for a while
        Set<String> members = Set.copyOf(before.required("members").findValuesAsText("memberId"));
        awaitRenewedLeases(members);
        JsonNode after = namespace.view("demo", "payments");
        assertThat(after.findValues("incarnation")).hasSize(5).isEqualTo(before.findValues("incarnation"));
        assertThat(after.required("leader")).isEqualTo(before.get("leader"));
        assertThat(members)
                .hasSize(5)
                .allSatisfy(pod -> assertThat(namespace.kubectl("logs", pod, "-c", "groupmembership"))
                        .contains("member mission/payments/" + pod)
                        .doesNotContain("fenced"));
    }

    private void scaleCluster(int nodes) {
        namespace.kubectl("scale", "gmc/demo", "--replicas=" + nodes);
        namespace.awaitReady("demo", nodes);
        namespace.await(
                "exactly " + nodes + " nodes run",
                () -> namespace
                                .client()
                                .pods()
                                .inNamespace(namespace.name())
                                .withLabel("app.kubernetes.io/name", "groupmembership-node")
                                .list()
                                .getItems()
                                .size()
                        == nodes);
        namespace.assertRaftConfiguration("demo", nodes);
    }

    /** The rest of a lease only grows when it is renewed. */
    private void awaitRenewedLeases(Set<String> pods) {
        Map<String, Long> waiting = new ConcurrentHashMap<>();
        pods.forEach(pod -> waiting.put(pod, Long.MAX_VALUE));
        namespace.await("all leases are renewed", () -> {
            for (String pod : Set.copyOf(waiting.keySet())) {
                long millis = leaseRemainingMillis(pod);
                if (millis > waiting.put(pod, millis)) {
                    waiting.remove(pod);
                }
            }
            return waiting.isEmpty();
        });
    }

    private long leaseRemainingMillis(String pod) throws IOException {
        String self = namespace.kubectl("exec", pod, "-c", "app", "--", "wget", "-qO-", "127.0.0.1:7117/v1/self");
        return new ObjectMapper()
                .readTree(self)
                .required("leaseRemainingMillis")
                .asLong();
    }
}
