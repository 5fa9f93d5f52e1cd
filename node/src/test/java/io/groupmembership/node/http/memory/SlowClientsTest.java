package io.groupmembership.node.http.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowClientsTest {
    private final HttpMemory memory = HttpMemory.of(512 << 20, 192 << 20);
    private final SlowClients readers = new SlowClients(memory);
    private final long half = memory.unsent().limit() / 2;
    private final EmbeddedChannel first = new EmbeddedChannel();
    private final EmbeddedChannel second = new EmbeddedChannel();
    private final EmbeddedChannel third = new EmbeddedChannel();

    @Test
    void theConnectionThatHasTakenNothingForTheLongestTimeMakesRoom() {
        readers.recordBacklog(first, half, false, false);
        readers.recordBacklog(second, half, false, false);
        readers.recordBacklog(first, half, false, true);

        readers.recordBacklog(third, 1, false, false);

        assertThat(open()).containsExactly(first, third);
        assertThat(memory.unsent().used()).isEqualTo(half + 1);
    }

    @Test
    void aConnectionThatHoldsMoreAndMoreIsClosedItself() {
        readers.recordBacklog(first, half, false, false);
        readers.recordBacklog(second, half, false, false);

        readers.recordBacklog(first, half + 1, false, false);

        assertThat(open()).containsExactly(second, third);
        readers.forget(first);
        readers.forget(second);
        assertThat(memory.unsent().used()).isZero();
    }

    private List<EmbeddedChannel> open() {
        List<EmbeddedChannel> all = List.of(first, second, third);
        all.forEach(EmbeddedChannel::runPendingTasks);
        return all.stream().filter(EmbeddedChannel::isOpen).toList();
    }
}
