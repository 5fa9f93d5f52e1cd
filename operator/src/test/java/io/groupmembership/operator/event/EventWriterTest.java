package io.groupmembership.operator.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EventWriterTest {
    @Test
    void theEventOfAPodWithTheLongestNameHasAValidName() {
        assertThat(EventWriter.name("a".repeat(229) + "-" + "b".repeat(23), Instant.EPOCH))
                .hasSizeLessThanOrEqualTo(253)
                .matches("a+\\.[0-9a-f][-0-9a-f]+[0-9a-f]");
    }

    @Test
    void eventsOfTheSameInstantSortByNameInTheirOrder() {
        assertThat(Stream.generate(() -> EventWriter.name("demo", Instant.EPOCH))
                        .limit(20))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void onlyALongWaitIsAWarning() {
        Instant since = Instant.EPOCH;

        assertThat(EventWriter.Type.ofWait(since, since.plusSeconds(119))).isEqualTo(EventWriter.Type.NORMAL);
        assertThat(EventWriter.Type.ofWait(since, since.plusSeconds(120))).isEqualTo(EventWriter.Type.WARNING);
    }
}
