package io.groupmembership.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.node.api.groups.GroupScope;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FrameBatchTest {
    private static final WatchTarget GROUP = new WatchTarget.Group(new GroupKey("default", "g"));

    private static FrameBatch frames(WatchTarget watched, int bytes, long... numbers) {
        return new FrameBatch(
                watched,
                LongStream.of(numbers)
                        .mapToObj(number -> new EventFrame(
                                number,
                                number,
                                Buffer.buffer(Long.toString(number).repeat(bytes)),
                                1))
                        .toList());
    }

    @Test
    void aWatcherGetsWhatItLacksInOneWriteUpToAGap() {
        FrameBatch frames = frames(GROUP, 1, 3, 4, 5, 7);

        assertThat(frames.after(2)).contains(new EventFrame(3, 5, Buffer.buffer("345"), 3));
        assertThat(frames.after(3)).contains(new EventFrame(4, 5, Buffer.buffer("45"), 2));
        assertThat(LongStream.of(1, 5, 7).mapToObj(frames::after)).containsOnly(Optional.empty());
    }

    @Test
    void positionsInTheLogMayHaveGaps() {
        assertThat(frames(new WatchTarget.Everything(GroupScope.CLUSTER), 1, 3, 5, 9)
                        .after(4))
                .contains(new EventFrame(5, 9, Buffer.buffer("59"), 2));
    }

    @Test
    void aWriteIsLimitedUnlessOneFrameIsLarger() {
        assertThat(frames(GROUP, 30_000, 1, 2, 3).after(0).map(EventFrame::number))
                .contains(2L);
        assertThat(frames(GROUP, 100_000, 1, 2).after(0).map(EventFrame::number))
                .contains(1L);
    }
}
