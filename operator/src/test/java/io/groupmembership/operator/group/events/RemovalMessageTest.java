package io.groupmembership.operator.group.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.follow.Departure;
import io.groupmembership.protocol.api.Removal;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RemovalMessageTest {
    private static Departure departure(long incarnation, String reason) {
        return new Departure("shop-" + incarnation, incarnation, reason);
    }

    private static RemovalBatch news(long view, Departure... departures) {
        return RemovalBatch.of(view, List.of(departures)).orElseThrow();
    }

    private static Removal silent(long incarnation, long leaseOverMillis) {
        return new Removal(
                "shop-" + incarnation,
                incarnation,
                8,
                "crashed",
                "node-2",
                "node-1",
                "2026-01-01T00:00:00Z",
                15_010L,
                List.of(
                        new Removal.Probe("node-2", "udp", "no answer to 4 pings in each of 3 rounds"),
                        new Removal.Probe("node-3", "udp", "no answer to 3 pings, 9790 ms ago")),
                Map.of("leaseOverMillis", leaseOverMillis),
                null,
                null);
    }

    @Test
    void aCrashIsToldWithItsEvidence() {
        Departure gone = departure(17, "crashed");

        assertThat(RemovalMessage.of(news(8, gone), Map.of(gone, silent(17, 1_240))))
                .isEqualTo(new RemovalMessage(
                        EventWriter.Type.WARNING,
                        "Crashed",
                        "shop-17 (incarnation 17) was removed in view 8: no answer to node-2, node-3,"
                                + " lease expired 1.2 s before, committed by node-1"));
    }

    @Test
    void withoutEvidenceTheMessageGivesTheReason() {
        assertThat(RemovalMessage.of(news(8, departure(17, "replaced")), Map.of()))
                .isEqualTo(new RemovalMessage(
                        EventWriter.Type.NORMAL,
                        "Replaced",
                        "shop-17 (incarnation 17) was removed in view 8: replaced"));
    }

    @Test
    void aVoluntaryLeaveIsNotReported() {
        assertThat(RemovalBatch.of(8, List.of(departure(17, "left")))).isEmpty();
        assertThat(news(8, departure(17, "left"), departure(18, "evicted")))
                .isEqualTo(news(8, departure(18, "evicted")));
    }

    @Test
    void aThousandCrashesAreOneMessageThatNamesTheFirst() {
        RemovalBatch thousand = RemovalBatch.of(
                        8,
                        LongStream.rangeClosed(1, 1_000)
                                .mapToObj(incarnation -> departure(incarnation, "crashed"))
                                .toList())
                .orElseThrow();

        assertThat(thousand.first()).hasSize(RemovalBatch.MAX_NAMED);
        assertThat(RemovalMessage.of(thousand, Map.of()).text())
                .isEqualTo("1000 members were removed by view 8 (1000 crashed): shop-1 (incarnation 1): crashed;"
                        + " shop-2 (incarnation 2): crashed;"
                        + " shop-3 (incarnation 3): crashed; and 997 more");
    }

    @Test
    void removalsThatAccumulateBeforeAWriteAreOneMessage() {
        RemovalMessage message = RemovalMessage.of(
                news(8, departure(1, "crashed"), departure(2, "crashed"))
                        .merge(news(9, departure(3, "evicted"), departure(4, "crashed"))),
                Map.of());

        assertThat(message.reason()).isEqualTo("Removed");
        assertThat(message.type()).isEqualTo(EventWriter.Type.WARNING);
        assertThat(message.text())
                .startsWith("4 members were removed by view 9 (3 crashed, 1 evicted): shop-1 ")
                .endsWith("; and 1 more");
    }
}
