package io.groupmembership.node.http.connection;

import io.groupmembership.node.http.request.Requester;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Stops reading large request bodies for a while. Decrypting them could otherwise take the CPU time that the log needs.
 * Used only on the connection's event loop.
 *
 * <ol>
 *   <li>A namespace's large bodies are read no faster than they are answered.
 *   <li>If they get 429, they are read only at a low rate, because a client may retry without a pause.
 * </ol>
 */
final class BodyPacer extends ChannelDuplexHandler {
    /** This much of each body is never counted. */
    private static final int FREE_BYTES = 64 * 1024;

    private static final Duration BACKLOG_POLL = Duration.ofMillis(20);

    private enum Stage {
        ARRIVING,
        ARRIVED,
        ANSWERED,
        REFUSED
    }

    private final BodyLoad load;
    private final Consumer<Boolean> setsPaused;
    private String namespace = Requester.CLUSTER;
    private Stage stage = Stage.ANSWERED;
    private long bytes;
    private int pauses;

    /** @param setsPaused pauses or resumes the connection through Vert.x, which would otherwise miss that it must pause again */
    BodyPacer(BodyLoad load, Consumer<Boolean> setsPaused) {
        this.setsPaused = setsPaused;
        this.load = load;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request) {
            enter(Stage.ARRIVING);
            namespace = Requester.namespaceIn(request.uri());
            bytes = -FREE_BYTES;
        }
        if (message instanceof HttpContent part) {
            bytes += part.content().readableBytes();
        }
        if (message instanceof LastHttpContent && stage == Stage.ARRIVING) {
            enter(Stage.ARRIVED);
        }
        context.fireChannelRead(message);
        pauseIfDue(context);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response && response.status().code() >= 200) {
            enter(response.status().equals(HttpResponseStatus.TOO_MANY_REQUESTS) ? Stage.REFUSED : Stage.ANSWERED);
        }
        var _ = context.write(message, promise);
        pauseIfDue(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        enter(Stage.ANSWERED);
        context.fireChannelInactive();
    }

    private void enter(Stage next) {
        if (bytes > 0 && (stage == Stage.ARRIVED || next == Stage.ARRIVED)) {
            load.addUnanswered(namespace, next == Stage.ARRIVED ? bytes : -bytes);
        }
        stage = next;
    }

    private void pauseIfDue(ChannelHandlerContext context) {
        if (bytes > 0 && stage == Stage.REFUSED) {
            pause(context, load.addRefused(namespace, bytes));
            bytes = 0;
        } else if (bytes > 0 && stage == Stage.ARRIVING && pauses == 0 && load.isBacklogged(namespace)) {
            pause(context, BACKLOG_POLL);
        }
    }

    private void pause(ChannelHandlerContext context, Duration time) {
        // a pause of Vert.x must not end with ours
        if (time.isPositive() && (pauses > 0 || context.channel().config().isAutoRead())) {
            pauses++;
            setsPaused.accept(true);
            var _ = context.executor().schedule(() -> resume(context), time.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void resume(ChannelHandlerContext context) {
        if (--pauses == 0) {
            setsPaused.accept(false);
            pauseIfDue(context);
        }
    }
}
