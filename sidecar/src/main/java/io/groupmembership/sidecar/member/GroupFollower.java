package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.events.EventStream;
import io.groupmembership.protocol.lease.StreamLag;
import io.groupmembership.sidecar.cluster.GroupEvent;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Follows one incarnation of the member through the views of its group, with one event stream at a time, until the
 * incarnation has left.
 *
 * <p>The stream starts with the change that added the member, so that a join into a large group does not require the
 * whole view. If it breaks, it is resumed at another node after a random wait. If a stream lacks a change that it
 * should have, a full view is requested. If it lags behind the heartbeats, it is moved at once, as {@link StreamLag}
 * decides.
 *
 * <p>It keeps its position while the agent repeats its join, so that no view is skipped.
 */
final class GroupFollower {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration HEAD_LIMIT = Duration.ofSeconds(10);
    /** Nodes send something at least every 15 seconds. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(45);

    private static final Duration BACKOFF_BASE = Duration.ofMillis(250);
    private static final Duration BACKOFF_MOST = Duration.ofSeconds(5);
    private static final Duration LASTING = Duration.ofSeconds(10);
    private static final int MAX_DOUBTS = 3;

    /** Why following ended. */
    sealed interface Outcome {
        /** A view shows that the incarnation has left. */
        record Gone(long view, String reason) implements Outcome {}

        /**
         * Only another join can show whether the incarnation is still a member: the nodes have no view that is new
         * enough, don't know the group, or refuse access to it.
         *
         * @param asked whether somebody requested an immediate check
         */
        record InDoubt(boolean asked) implements Outcome {}

        /** The incarnation is of no more use, and another instance must replace it. */
        record Overtaken() implements Outcome {}

        record Stopped() implements Outcome {}
    }

    private final NodeList nodes;
    private final GroupPath path;
    private final StatusBoard board;
    private final StopRequest stop;
    private final ErrorLines errors;
    private final Backoff backoff;
    private final long incarnation;
    private final Lead lead;
    private final ShardLink shards;
    private final StreamLag lag;
    private final Thread guard;
    private long knownView;
    private boolean fullViewNeeded;
    private int doubts;
    private @Nullable HttpCall reading;
    private boolean doubted;
    private volatile boolean overtaken;
    private volatile boolean moving;

    GroupFollower(
            NodeList nodes,
            GroupPath path,
            StatusBoard board,
            StopRequest stop,
            ErrorLines errors,
            RandomGenerator random,
            JoinLoop.Outcome.Joined joined) {
        this.nodes = nodes;
        this.path = path;
        this.board = board;
        this.stop = stop;
        this.errors = errors;
        this.backoff = new Backoff(BACKOFF_BASE, BACKOFF_MOST, random);
        this.incarnation = joined.membership().incarnation();
        this.lead = new Lead(nodes, path.membership(incarnation), board, errors, random);
        this.shards = new ShardLink(nodes, path.shards(incarnation), board, errors, random);
        this.knownView = Math.max(0, joined.membership().view() - 1);
        // otherwise the stream could begin after a change of this member
        this.fullViewNeeded = !joined.isFirstView();
        synchronized (board) {
            this.lag = board.lag();
        }
        this.guard = Thread.ofPlatform()
                .name("stream")
                .daemon()
                .stackSize(256 * 1024)
                .unstarted(this::guard);
        if (board.isLeased()) {
            guard.start();
        }
    }

    /** Can be called again after the outcome InDoubt. */
    Outcome follow() {
        doubts = 0;
        synchronized (this) {
            doubted = overtaken;
        }
        while (!stop.isRequested()) {
            ServerUrl node = nodes.current();
            long begunNanos = System.nanoTime();
            moving = false;
            progressed();
            try (HttpCall call = nodes.call(node)) {
                stop.closes(call);
                closedByDoubt(call);
                Optional<Outcome> end = readStream(call);
                if (end.isPresent()) {
                    return end.get();
                }
            } catch (IOException e) {
                if (!stop.isRequested() && !isDoubted() && !moving) {
                    errors.sayAtTimes("the event stream broke, resuming it: " + node + ": " + ErrorLines.describe(e));
                }
            }
            if (overtaken) {
                return new Outcome.Overtaken();
            }
            if (doubts >= MAX_DOUBTS || isDoubted()) {
                return new Outcome.InDoubt(isDoubted());
            }
            if (System.nanoTime() - begunNanos > LASTING.toNanos()) {
                backoff.reset();
            }
            nodes.failed(node);
            if (!moving && stop.pause(backoff.next())) {
                break;
            }
        }
        return new Outcome.Stopped();
    }

    /** Ends the threads of this incarnation. */
    void close() {
        lead.close();
        shards.close();
        guard.interrupt();
    }

    /** Closes a stream that lags, and ends following if the incarnation is void. */
    private void guard() {
        try {
            while (!Thread.interrupted()) {
                long version;
                long leftNanos;
                boolean behind;
                boolean isVoid;
                synchronized (board) {
                    // after a pause, the end of the lease comes before any other output
                    board.fenceIfOver();
                    version = board.version();
                    leftNanos = lag.leftNanos(board.nanos());
                    behind = lag.isBehind();
                    isVoid = board.now().incarnation() == incarnation
                            && board.candidacy().isVoid();
                    if (leftNanos <= 0) {
                        lag.moved(board.nanos());
                    }
                }
                if (isVoid) {
                    errors.say("the cluster was recovered or restored: joining again");
                    overtake();
                    return;
                }
                if (leftNanos <= 0) {
                    move(behind);
                }
                board.awaitNews(version, leftNanos);
            }
        } catch (InterruptedException e) {
            // this incarnation has ended
        }
    }

    private void move(boolean behind) {
        if (behind) {
            errors.sayAtTimes("the event stream is behind the heartbeats, trying another node");
        }
        HttpCall closing;
        synchronized (this) {
            moving = true;
            closing = reading;
        }
        HttpCall.abort(closing);
    }

    private void progressed() {
        synchronized (board) {
            lag.progressed(board.nanos());
        }
    }

    /** Ends following with the outcome Overtaken. Can be called from any thread. */
    void overtake() {
        overtaken = true;
        doubt();
    }

    /** Ends following with the outcome InDoubt. Can be called from any thread. */
    void doubt() {
        HttpCall closing;
        synchronized (this) {
            doubted = true;
            closing = reading;
        }
        HttpCall.abort(closing);
    }

    private void closedByDoubt(HttpCall call) {
        boolean late;
        synchronized (this) {
            reading = call;
            late = doubted;
        }
        if (late) {
            HttpCall.abort(call);
        }
    }

    private synchronized boolean isDoubted() {
        return doubted;
    }

    /** Returns an outcome, or empty if the stream must be reopened. */
    private Optional<Outcome> readStream(HttpCall call) throws IOException {
        @Nullable String lastEventId = fullViewNeeded ? null : Long.toString(knownView);
        call.send(NodeRequest.watch(path.watch(), lastEventId), CONNECT_LIMIT, HEAD_LIMIT);
        if (call.status() != 200) {
            // a group that does not exist has no members, and a pod may read its group only while it is a member; but
            // this node may lag behind
            doubts += call.status() == 404 || call.status() == 403 ? 1 : 0;
            throw new IOException(call.problem().detail());
        }
        call.limitEachRead(SILENCE_LIMIT);
        EventStream events = new EventStream(call.body(), this::progressed);
        while (true) {
            Optional<EventStream.Event<GroupEvent>> event =
                    events.next((_, data) -> GroupEvent.read(data, path.memberId(), incarnation));
            if (event.isEmpty()) {
                return Optional.empty();
            }
            GroupEvent news = event.get().data();
            if (news == null) {
                continue;
            }
            switch (PresenceDecision.of(news, incarnation, knownView)) {
                case PresenceDecision.Present present -> {
                    knownView = present.view();
                    fullViewNeeded = false;
                    doubts = 0;
                    if (news.ofRun()) {
                        board.readers().lending().bound(board.nanos());
                    }
                    board.view(present.view(), path.memberId().equals(present.leader()), news.lead());
                }
                case PresenceDecision.Known _ -> doubts = 0;
                case PresenceDecision.Gone gone -> {
                    return Optional.of(new Outcome.Gone(gone.view(), gone.reason()));
                }
                case PresenceDecision.Gap _ -> {
                    fullViewNeeded = true;
                    return Optional.empty();
                }
                case PresenceDecision.Outdated _ -> {
                    doubts++;
                    return Optional.empty();
                }
            }
        }
    }
}
