package io.groupmembership.protocol.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class RequestProofTest {
    /** Computed with Python's hmac. Other releases read this form. */
    private static final String TEXT = "a 17 3 44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a"
            + " e30e2d5e70fe7eb180b424cc7b9908aefa58c24431bd4ce1a75c9a3bde158bb2";

    @Test
    void theHeaderKeepsItsForm() {
        HeartbeatKey key = new HeartbeatKey(3, new byte[HeartbeatKey.BYTES]);

        RequestProof proof = RequestProof.of(key, "a", 17, "POST", "/v1/x?y=1", "{}".getBytes(StandardCharsets.UTF_8));

        assertThat(proof.text()).isEqualTo(TEXT);
        assertThat(RequestProof.parse(TEXT)).contains(proof);
        assertThat(proof.toString()).doesNotContain(proof.seal());
    }

    @Test
    void aNumberThatIsTooLargeIsMalformed() {
        assertThat(RequestProof.parse(TEXT.replace(" 17 ", " " + "9".repeat(19) + " ")))
                .isEmpty();
        assertThat(RequestProof.parse(TEXT.replace(" 3 ", " " + "9".repeat(10) + " ")))
                .isEmpty();
    }
}
