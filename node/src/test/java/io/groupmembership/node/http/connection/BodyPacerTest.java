package io.groupmembership.node.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BodyPacerTest {
    private static final int MIB = 1 << 20;

    private final BodyLoad load = new BodyLoad(() -> 0);

    private EmbeddedChannel begin(String namespace, int bytesBefore) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline()
                .addLast(new BodyPacer(load, isPaused -> channel.config().setAutoRead(!isPaused)));
        channel.freezeTime();
        channel.writeInbound(
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/v1/namespaces/" + namespace + "/kv/k"),
                new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[bytesBefore])));
        return channel;
    }

    private EmbeddedChannel exchange(String namespace, int bytesBefore, int status, int bytesAfter) {
        EmbeddedChannel channel = begin(namespace, bytesBefore);
        channel.writeOutbound(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status)));
        channel.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[bytesAfter])));
        return channel;
    }

    private static boolean readsAfter(EmbeddedChannel channel, long seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        return channel.config().isAutoRead();
    }

    @Test
    void refusedBytesPauseTheirConnectionWhetherTheyComeBeforeTheRefusalOrAfterIt() {
        EmbeddedChannel first = exchange("b", 4 * MIB, 429, 0);
        EmbeddedChannel second = exchange("b", 0, 429, 40 * MIB);

        assertThat(readsAfter(first, 1)).isFalse();
        assertThat(readsAfter(first, 1)).isTrue();
        assertThat(readsAfter(second, 4)).isFalse();
        assertThat(readsAfter(second, 1)).isTrue();
    }

    @Test
    void acceptedBodiesSmallOnesAndOtherNamespacesDoNotWait() {
        exchange("b", 40 * MIB, 429, 0);

        assertThat(readsAfter(exchange("b", 4 * MIB, 200, 0), 0)).isTrue();
        assertThat(readsAfter(exchange("b", 4 * MIB, 412, 0), 0)).isTrue();
        assertThat(readsAfter(exchange("b", 1_000, 429, 0), 0)).isTrue();
        assertThat(readsAfter(exchange("a", MIB, 429, 0), 0)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeBodyWaitsUntilTheEarlierOnesOfItsNamespaceAreOver(boolean hangsUp) {
        EmbeddedChannel earlier = begin("b", 3 * MIB);
        assertThat(readsAfter(begin("b", MIB), 0))
                .as("while the earlier one is still arriving")
                .isTrue();
        earlier.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);

        EmbeddedChannel later = begin("b", MIB);

        assertThat(readsAfter(later, 1)).isFalse();
        assertThat(readsAfter(begin("a", MIB), 0)).isTrue();
        assertThat(readsAfter(begin("b", 1_000), 0)).isTrue();
        if (hangsUp) {
            earlier.finishAndReleaseAll();
        } else {
            earlier.writeOutbound(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK));
        }
        assertThat(readsAfter(later, 1)).isTrue();
    }

    @Test
    void aPauseOfVertxOutlastsTheBacklog() {
        EmbeddedChannel earlier = begin("b", 3 * MIB);
        earlier.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
        EmbeddedChannel pipelined = begin("b", 0);
        pipelined.config().setAutoRead(false);

        pipelined.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[MIB])));
        earlier.finishAndReleaseAll();

        assertThat(readsAfter(pipelined, 1)).isFalse();
    }
}
