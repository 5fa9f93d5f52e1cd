package io.groupmembership.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OpenFileLimitTest {
    @Test
    void aNodeWithFewFilesKeepsSomeForItself() {
        OpenFileLimit few = new OpenFileLimit(512);

        assertThat(few.maxStreams()).isBetween(150, few.maxClientConnections() - 30);
        assertThat(few.maxClientConnections()).isLessThan(512 - 250);
    }

    @Test
    void aNodeWithManyServesAllThatItsSettingsAllow() {
        assertThat(new OpenFileLimit(65_536).maxStreams()).isGreaterThan(20_000);
        assertThat(new OpenFileLimit(Long.MAX_VALUE).maxClientConnections()).isEqualTo(Integer.MAX_VALUE);
    }
}
