package io.groupmembership.sidecar.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.groupmembership.protocol.api.JoinRequest;
import io.groupmembership.protocol.api.JoinResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterJsonTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"incarnation\":true",
                "\"monitor\":7",
                "\"monitor\":{}",
                "\"lease\":{\"misses\":\"3\"}",
                "\"lease\":{\"intervalMillis\":0.5}",
                "\"heartbeat\":{\"key\":[]}"
            })
    void anAnswerWithAFieldOfTheWrongTypeIsRefused(String field) throws IOException {
        assertThat(answerWith("\"later\":[0.5],\"heartbeat\":{\"key\":null}").incarnation())
                .isEqualTo(5);
        assertThatIOException().isThrownBy(() -> answerWith(field));
    }

    private static JoinResponse answerWith(String fields) throws IOException {
        String json = "{\"incarnation\":5,\"view\":2," + fields + "}";
        return ClusterJson.joinResponse(new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void aJoinHasEveryFieldThatIsSet() {
        assertThat(ClusterJson.joinRequest(new JoinRequest(
                        "a", "h:1", "http", "h:2/up", "u-u", 17L, Map.of("zone", "eu-1"), true, null, null, null)))
                .isEqualTo(
                        "{\"memberId\":\"a\",\"address\":\"h:1\",\"heartbeat\":\"http\",\"heartbeatAddress\":\"h:2/up\","
                                + "\"instance\":\"u-u\",\"replaces\":17,\"metadata\":{\"zone\":\"eu-1\"},\"keep\":true}");
        assertThat(ClusterJson.joinRequest(
                        new JoinRequest("a", "h:1", null, null, null, null, null, null, null, null, null)))
                .isEqualTo("{\"memberId\":\"a\",\"address\":\"h:1\"}");
    }
}
