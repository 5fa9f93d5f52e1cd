package io.groupmembership.node.watch;

import io.groupmembership.node.http.memory.EncodedBody;
import io.groupmembership.node.http.memory.SharedBuffers;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.response.ProblemResponses;
import io.groupmembership.node.watch.CatchUpFetcher.CatchUpResult;
import io.groupmembership.protocol.IdleTimeoutHeader;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;

/**
 * One client's stream of view changes. It is used only on its event loop, and is in one of these states:
 *
 * <ul>
 *   <li><b>live</b>: it has everything up to its position, and new changes are written as they arrive.
 *   <li><b>behind</b>: missing changes are being fetched. Of the changes that arrive meanwhile, only the newest number
 *       is kept.
 *   <li><b>full</b>: its client is slow, and written data is waiting to be sent. Nothing more is written; when the
 *       client has caught up, the missed changes are fetched.
 * </ul>
 *
 * <p>Invariant: the client has every event up to the position, each once, in order. The number of a change that was
 * offered but not written is never forgotten ({@code newest}, {@code needsResync}), so the watcher catches up with it.
 */
final class ViewWatcher {
    private static final Buffer GREETING = Buffer.buffer("retry: 1000\n\n");
    private static final Buffer KEEPALIVE = EventEncoder.comment("keepalive");
    private static final long KEEP_ALIVE_MILLIS = 3_000;

    /** By default, a lost machine's members stay for at least 10 s, so a client has time to find another node. */
    private static final String IDLE_TIMEOUT_SECONDS = "8";

    /** A slow fetch must not make clients reconnect, which adds load. If it hangs, they leave after about 45 s. */
    private static final int MAX_KEEP_ALIVES_PER_FETCH = 12;

    private enum State {
        LIVE,
        BEHIND,
        FULL,
        CLOSED
    }

    private final RoutingContext http;
    private final WatchTarget target;
    private final boolean stale;
    private final EventLoopWatchers loop;

    private volatile State state = State.BEHIND;
    private long position;
    private long newest = ResumePositions.NONE;
    private boolean needsResync;
    private long keepAlivePeriod;
    private int keepAlivesDuringFetch;

    /**
     * @param stale whether the client asked for {@code consistency=stale}
     * @param position the last event that the client has, or {@link ResumePositions#NONE}
     */
    ViewWatcher(RoutingContext http, WatchTarget target, boolean stale, EventLoopWatchers loop, long position) {
        this.http = http;
        this.target = target;
        this.stale = stale;
        this.loop = loop;
        this.position = position;
    }

    /** Any thread may ask this. */
    boolean isOpen() {
        return state != State.CLOSED;
    }

    WatchTarget watched() {
        return target;
    }

    /** Fetches the first events. Call it only after changes are already being offered to the watcher. */
    void begin() {
        if (state == State.BEHIND) {
            fetch();
        }
    }

    /** Offers changes that were just applied. */
    void offer(FrameBatch frames) {
        newest = Math.max(newest, frames.newest());
        write(frames);
        fetchIfBehind();
    }

    /**
     * Fetches changes again, because some were lost on the way: the watcher may be missing some, whatever its position.
     */
    void resync() {
        switch (state) {
            case LIVE -> fetch();
            case BEHIND, FULL -> needsResync = true;
            case CLOSED -> {}
        }
    }

    private void fetch() {
        state = State.BEHIND;
        needsResync = false;
        keepAlivesDuringFetch = 0;
        loop.fetch(this, position);
    }

    /** Handles the fetched changes. */
    void onCatchUp(CatchUpResult answer) {
        if (state != State.BEHIND) {
            if (answer instanceof CatchUpResult.FullViews fullViews) {
                fullViews.body().release();
            }
            return;
        }
        state = State.LIVE;
        switch (answer) {
            case CatchUpResult.Frames(var frames, boolean complete, long head) -> {
                start();
                newest = Math.max(newest, head);
                write(new FrameBatch(target, frames));
                if (state == State.LIVE && complete) {
                    position = Math.max(position, head);
                }
            }
            case CatchUpResult.FullViews fullViews -> {
                start();
                writeFullViews(fullViews);
            }
            case CatchUpResult.Failed(Throwable reason) -> {
                fail(reason);
                return;
            }
        }
        fetchIfBehind();
    }

    private void fetchIfBehind() {
        if (state == State.LIVE && (needsResync || newest > position)) {
            fetch();
        }
    }

    private void start() {
        if (!http.response().headWritten()) {
            startEvents(http.response().putHeader(IdleTimeoutHeader.NAME, IDLE_TIMEOUT_SECONDS));
        }
    }

    /** Makes the response a stream of events, unless it is one already. */
    static void startEvents(HttpServerResponse response) {
        if (!response.headWritten()) {
            response.setChunked(true)
                    .putHeader("Content-Type", "text/event-stream")
                    .putHeader("Cache-Control", "no-store")
                    .putHeader("X-Accel-Buffering", "no");
            response.write(GREETING);
        }
    }

    private void write(FrameBatch frames) {
        while (state == State.LIVE && frames.after(position).isPresent()) {
            write(frames.after(position).orElseThrow());
        }
    }

    private void write(EventFrame frame) {
        Optional<EncodedBody> body = loop.share(target, frame);
        if (body.isEmpty()) {
            // the client resumes from its last event
            end();
            return;
        }
        position = frame.number();
        loop.stats().countEvents(frame.events());
        body.get().write(http.response()::write);
        checkFull();
    }

    private void writeFullViews(CatchUpResult.FullViews fullViews) {
        position = fullViews.head();
        loop.stats().countEvents(1);
        if (fullViews.reset()) {
            loop.stats().countReset();
        }
        fullViews.body().write(json -> {
            HttpServerResponse response = http.response();
            if (json.length() <= SharedBuffers.SMALL_BYTES) {
                return response.write(
                        Buffer.buffer(fullViews.before()).appendBuffer(json).appendString(fullViews.after()));
            }
            if (!fullViews.before().isEmpty()) {
                response.write(fullViews.before());
            }
            var written = response.write(json);
            if (!fullViews.after().isEmpty()) {
                response.write(fullViews.after());
            }
            return written;
        });
        checkFull();
    }

    private void checkFull() {
        if (state == State.LIVE && http.response().writeQueueFull()) {
            state = State.FULL;
            http.response().drainHandler(drained -> onDrained());
        }
    }

    private void onDrained() {
        if (state == State.FULL) {
            state = State.LIVE;
            fetchIfBehind();
        }
    }

    /** Writes one comment in each period. The periods of the watchers begin at different times, to spread the work. */
    void keepAlive(long nowMillis) {
        long period = Math.floorDiv(nowMillis + System.identityHashCode(this), KEEP_ALIVE_MILLIS);
        if (period == keepAlivePeriod || !http.response().headWritten()) {
            return;
        }
        keepAlivePeriod = period;
        if (state == State.LIVE || (state == State.BEHIND && keepAlivesDuringFetch++ < MAX_KEEP_ALIVES_PER_FETCH)) {
            http.response().write(KEEPALIVE);
            checkFull();
        }
    }

    /** Ends the stream: the client reconnects, to this node or another. */
    void end() {
        if (state != State.CLOSED) {
            close();
            if (http.response().headWritten()) {
                http.response().end();
            } else {
                ProblemResponses.send(http, Problems.shuttingDown());
            }
        }
    }

    /** Ends the stream because this node has lost its majority, unless the client accepts stale views. */
    void onMajorityLost() {
        if (!stale && state != State.CLOSED) {
            closeConnectionAfterResponse(http);
            fail(MajorityCheck.refusal());
        }
    }

    /**
     * Closes the connection of a client that should use another node. If it kept the connection, a load balancer could
     * not send it elsewhere, and the idle connection would take the place of another client.
     */
    static void closeConnectionAfterResponse(RoutingContext http) {
        if (!http.response().headWritten()) {
            http.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        // the header only asks the client to close it
        http.addEndHandler(_ -> http.request().connection().close());
    }

    private void fail(Throwable reason) {
        if (http.response().headWritten()) {
            end();
        } else {
            close();
            ProblemResponses.send(http, reason);
        }
    }

    /** Cleans up when the connection is closed or closing. */
    void close() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            loop.remove(this);
        }
    }
}
