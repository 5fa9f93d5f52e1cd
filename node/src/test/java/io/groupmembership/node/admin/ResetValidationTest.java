package io.groupmembership.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.api.ResetRequest;
import io.groupmembership.protocol.cluster.NodePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResetValidationTest {
    private static final String CLUSTER = "c0ffee00-0000-4000-8000-000000000000";
    private static final String SELF = "demo-1.11111111-0000-4000-8000-000000000000";
    private static final RaftState.Peer OTHER = NodePorts.ofBase(7700).peer("demo-0." + CLUSTER, "127.0.0.1");

    private final ObjectMapper json = new ObjectMapper();
    private final ObjectNode request =
            json.valueToTree(new ResetRequest(SELF, CLUSTER, 2L, new ArrayList<>(List.of(OTHER)), 5L));

    @TempDir
    Path directory;

    @Test
    void aRequestThatNamesThisPeerIsAccepted() throws IOException {
        assertThat(validate()).isEqualTo(new ResetValidation.Reset(List.of(OTHER), 5));
    }

    @ParameterizedTest
    @CsvSource({
        "peerId, null, 400, peerId",
        "clusterId, null, 400, clusterId",
        "recoveryEpoch, null, 400, recoveryEpoch",
        "peers, [], 400, peers",
        "stateBytes, null, 400, stateBytes",
        "stateBytes, -1, 400, stateBytes",
        "stateBytes, 9223372036854775807, 400, stateBytes",
        "peerId, \"demo-1." + CLUSTER + "\", 409, this node is " + SELF,
        "clusterId, \"other\", 409, belongs to cluster " + CLUSTER,
        "recoveryEpoch, 3, 409, recovery epoch 2"
    })
    void anyOtherIsRefused(String field, String value, int status, String detail) throws IOException {
        request.set(field, json.readTree(value));

        assertThatThrownBy(this::validate).isInstanceOfSatisfying(ProblemException.class, refusal -> {
            assertThat(refusal.problem().status()).isEqualTo(status);
            assertThat(refusal.problem().detail()).contains(detail);
        });
    }

    private ResetValidation.Reset validate() throws IOException {
        VolumeMetadata volume =
                new VolumeMetadata(1, "demo-1", SELF, new ClusterFormation(CLUSTER, "demo", 2, false, 1), null);
        return ResetValidation.validate(
                json.treeToValue(request, ResetRequest.class),
                NodeIdentity.ofVolume(directory, volume, "127.0.0.1", "127.0.0.1", 7700));
    }
}
