package io.groupmembership.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The vectors of the manual, computed with Python's hashlib. */
class ShardHashTest {
    @ParameterizedTest
    @CsvSource({
        "'user-1', 256, 228",
        "'user-2', 256, 207",
        "'user-1', 65536, 35300",
        "'user-1', 1000, 52",
        "'', 256, 66",
        "'Grüße', 256, 151"
    })
    void keysHaveTheShardsOfTheManual(String key, int count, int shard) {
        assertThat(ShardHash.shardOf(key, count)).isEqualTo(shard);
    }
}
