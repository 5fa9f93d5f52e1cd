package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Two of three volumes of a cluster with everything at its default are wiped, and a person recovers it with gm. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Needs({"docker-or-cluster", "apt", "musl", "go-or-micromamba"})
class RecoveryIT {
    /** Incarnations and views of the first recovery epoch are larger, those from before are smaller. */
    private static final long EPOCH_1 = 1L << 40;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String[] RECOVER = {
        "recover", "demo-0", "--yes", "--kubernetes", "recovery/demo", "--timeout", "7m"
    };

    @TempDir
    static Path directory;

    private final Namespace namespace = new Namespace("recovery");
    private Workstation workstation;

    @BeforeAll
    void aClusterWithMembers() throws IOException {
        workstation = Workstation.of(Kubernetes.get(), directory);
        namespace.kubectl("create", "serviceaccount", "reader");
        namespace.kubectl("create", "rolebinding", "reader", "--clusterrole=view", "--serviceaccount=recovery:reader");
        namespace.apply(Manifests.cluster("demo", 3));
        namespace.awaitReady("demo", 3);
        namespace.apply(Manifests.deployment("shop", "payments", 3));
        namespace.awaitMembers("payments", 3);
    }

    @AfterAll
    void close() {
        namespace.close();
    }

    @Test
    void aMajorityOfVolumesIsLostAndAPersonNamesTheSurvivor() throws IOException {
        Map<String, Long> before = Group.incarnations(view());
        assertThatThrownBy(() -> workstation.gm(RECOVER)).hasMessageContaining("there is nothing to recover from");
        namespace.kubectl("delete", "--wait=false", "pvc/data-demo-1", "pvc/data-demo-2", "pod/demo-1", "pod/demo-2");

        namespace.await(
                "both nodes are back with empty volumes, and the operator refuses to go on by itself",
                () -> emptyNodes() == 2 && refusal().map(Condition::getReason).equals(Optional.of("MajorityLost")));
        assertThat(refusal().orElseThrow().getMessage()).contains("demo-1, demo-2", "Forced recovery");
        assertThat(epoch()).isZero();

        namespace.containers("demo-0", "node").mayExit(5, "the survivor of a forced recovery exits once");
        assertThat(workstation.gm(RECOVER)).contains("recovery/demo was recovered from demo-0: 3 of 3 nodes are ready");

        assertThat(epoch()).isEqualTo(1);
        assertThat(refusal()).isEmpty();
        namespace.await(
                "the agents have joined again",
                () -> Group.incarnations(view()).keySet().equals(before.keySet()));
        JsonNode view = view();
        Map<String, Long> rejoined = Group.incarnations(view);
        assertThat(rejoined.values()).allMatch(incarnation -> incarnation > EPOCH_1);
        assertThat(view.get("view").asLong()).isGreaterThan(EPOCH_1);
        namespace.kubectl("scale", "deployment/shop", "--replicas=4");
        namespace.awaitMembers("payments", 4);
        Map<String, Long> after = Group.incarnations(view());
        assertThat(after).containsAllEntriesOf(rejoined);
        assertThat(after.values()).allMatch(incarnation -> incarnation > EPOCH_1);
    }

    private Optional<Condition> refusal() {
        return namespace.cluster("demo").getStatus().conditions().stream()
                .filter(condition -> condition.getType().equals("Refused")
                        && condition.getStatus().equals("True"))
                .findFirst();
    }

    private long emptyNodes() {
        return namespace.cluster("demo").getStatus().nodes().stream()
                .filter(node -> "unformed".equals(node.role()))
                .count();
    }

    private int epoch() {
        return Optional.ofNullable(namespace.cluster("demo").getStatus().recoveryEpoch())
                .orElse(0);
    }

    /** The group as the nodes have it. */
    private JsonNode view() throws IOException {
        return JSON.readTree(workstation.gm(
                "members",
                "payments",
                "-n",
                "recovery",
                "-o",
                "json",
                "--kubernetes",
                "recovery/demo",
                "--service-account",
                "reader"));
    }
}
