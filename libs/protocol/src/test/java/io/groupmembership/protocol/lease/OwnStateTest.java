package io.groupmembership.protocol.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnStateTest {
    /** Nodes and agents of different releases must agree on these numbers. */
    @ParameterizedTest
    @CsvSource({
        "idle, 769",
        "idle drained, 897",
        "idle ready, 833",
        "idle yields, 801",
        "idle boundToRun, 785",
        "idle outlasts, 777",
        "idle revoked, 773",
        "idle terminating, 771",
        "ready, 0"
    })
    void theFingerprintIsAsTheManualSays(String flags, long fingerprint) {
        OwnState state = new OwnState(
                12,
                2,
                null,
                false,
                flags.contains("drained"),
                flags.contains("ready"),
                3,
                flags.contains("yields"),
                flags.contains("boundToRun"),
                flags.contains("outlasts"),
                flags.contains("revoked"),
                null,
                ShardList.NONE,
                flags.contains("idle"),
                flags.contains("terminating"));

        assertThat(state.fingerprint()).isEqualTo(fingerprint);
    }
}
