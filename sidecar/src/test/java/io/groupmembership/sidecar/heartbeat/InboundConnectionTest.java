package io.groupmembership.sidecar.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.sidecar.heartbeat.InboundConnection.Kind;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InboundConnectionTest {
    private static final long SECOND = 1_000_000_000;

    private static InboundConnection caller(Kind kind, long nowNanos) throws IOException {
        InboundConnection connection = new InboundConnection(SocketChannel.open(), nowNanos);
        if (kind != Kind.UNKNOWN) {
            connection.become(kind, nowNanos);
        }
        return connection;
    }

    private static List<InboundConnection> callers(Kind kind, int count) throws IOException {
        List<InboundConnection> callers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            callers.add(caller(kind, i * SECOND));
        }
        return callers;
    }

    @ParameterizedTest
    @CsvSource({"'',UNKNOWN", "G,UNKNOWN", "GM,HEARTBEATS", "GMX,HEARTBEATS", "GE,REQUEST", "POST /,REQUEST"})
    void theFirstTwoBytesTellWhatAConnectionIsFor(String sent, Kind expected) throws IOException {
        InboundConnection connection = caller(Kind.UNKNOWN, 0);
        connection.in().put(sent.getBytes(StandardCharsets.US_ASCII));
        assertThat(connection.detectKind()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"UNKNOWN,64", "REQUEST,16", "ANSWERED,16", "HEARTBEATS,16"})
    void atTheLimitTheLongestSilentConnectionOfTheSameKindMakesRoom(Kind kind, int max) throws IOException {
        for (Kind other : Kind.values()) {
            assertThat(InboundConnection.evictionCandidate(kind, callers(other, max - 1)))
                    .isEmpty();
            assertThat(InboundConnection.evictionCandidate(kind, callers(other, other == kind ? 0 : 100)))
                    .isEmpty();
        }
        List<InboundConnection> full = callers(kind, max);
        assertThat(InboundConnection.evictionCandidate(kind, full)).contains(full.getFirst());
    }

    @Test
    void unprovenConnectionsAreEvictedBeforeThoseThatBroughtAHeartbeat() throws IOException {
        // Given
        List<InboundConnection> full = callers(Kind.HEARTBEATS, 16);
        full.subList(0, 15).forEach(connection -> connection.markAuthenticated(0));
        // Then
        assertThat(InboundConnection.evictionCandidate(Kind.HEARTBEATS, full)).contains(full.get(15));
        // When
        full.get(15).markAuthenticated(SECOND);
        full.get(0).markAuthenticated(2 * SECOND);
        // Then
        assertThat(InboundConnection.evictionCandidate(Kind.HEARTBEATS, full)).contains(full.get(1));
    }

    @ParameterizedTest
    @CsvSource({"UNKNOWN,5", "REQUEST,5", "ANSWERED,1", "HEARTBEATS,10"})
    void aConnectionThatProvesNothingIsOverAfterItsTime(Kind kind, long seconds) throws IOException {
        InboundConnection connection = caller(kind, 0);
        assertThat(connection.hasTimedOut(seconds * SECOND)).isFalse();
        assertThat(connection.hasTimedOut(seconds * SECOND + 1)).isTrue();
    }

    @Test
    void aRequestThatComesByteByByteHasTheTimeOfItsFirst() throws IOException {
        InboundConnection connection = caller(Kind.UNKNOWN, 0);
        connection.become(Kind.REQUEST, 4 * SECOND);
        assertThat(connection.hasTimedOut(5 * SECOND + 1)).isTrue();
    }

    @Test
    void aConnectionWithHeartbeatsIsOverTwoMinutesAfterTheLast() throws IOException {
        InboundConnection connection = caller(Kind.HEARTBEATS, 0);
        connection.markAuthenticated(5 * SECOND);
        assertThat(connection.hasTimedOut(125 * SECOND)).isFalse();
        assertThat(connection.hasTimedOut(125 * SECOND + 1)).isTrue();
    }
}
