package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.lease.Candidacy.Goodbye;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.Ownership;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tells the application which shards it has, as the {@link Ownership} of the present incarnation decides. It uses the
 * board's lock, so that no shard can be released between an answer and its promise.
 */
public final class OwnShards {
    /** A reader whose answer is withheld must keep asking, because that makes the nodes check its pod. */
    private static final long ASK_AGAIN_NANOS = 1_000_000_000;

    private final StatusBoard board;
    private Ownership ownership = new Ownership(0);
    private boolean wasAsked;
    private Runnable whenAsked = () -> {};

    /** Requests whose client is still connected. */
    private final Set<Poll> open = new HashSet<>();

    /** Whether a reader has been connected since the membership began to end. */
    private boolean isListening;

    OwnShards(StatusBoard board) {
        this.board = board;
        ownership.end();
    }

    // ---- the membership, with the board's lock

    void admitted() {
        ownership = new Ownership(board.nanos());
        wasAsked = false;
        whenAsked = () -> {};
    }

    void end() {
        ownership.end();
        isListening = !open.isEmpty();
    }

    Ownership ownership() {
        return ownership;
    }

    /** Runs the action once the application has asked, so that other members need no thread and no stream. */
    void whenAsked(Runnable action) {
        whenAsked = action;
        if (wasAsked) {
            action.run();
        }
    }

    Goodbye goodbye(boolean applicationEnded) {
        if (!ownership.isHeld(board.nanos()) || (applicationEnded && !isListening)) {
            return Goodbye.LEAVE;
        }
        return isListening ? Goodbye.WAIT : Goodbye.REVOKE;
    }

    private void asked() {
        if (!wasAsked) {
            wasAsked = true;
            whenAsked.run();
        }
    }

    // ---- the application

    /** One request of the local API. */
    public final class Poll {
        private boolean disconnected;

        public void disconnected() {
            synchronized (board) {
                disconnected = true;
                if (open.remove(this) && open.isEmpty()) {
                    isListening = false;
                }
                board.wake();
            }
        }

        /**
         * Waits for news. The parameters are explained at {@link Ownership#asks} and {@link Readers#open}.
         *
         * @param after the version that the reader has; negative if it wants an answer at once
         */
        public Ownership.Answer await(String reader, int capacity, long after, long done, OptionalLong startedNanos)
                throws InterruptedException {
            if (board.readers().withholds(startedNanos)) {
                TimeUnit.NANOSECONDS.sleep(after == 0 ? ASK_AGAIN_NANOS : 0);
                return new Ownership.Answer(0, 0, List.of(), board.nanos());
            }
            synchronized (board) {
                Ownership asking = ownership;
                long endNanos = board.nanos() + Ownership.LONGEST_WAIT_NANOS;
                if (board.readers().mayHave(startedNanos)) {
                    asking.asks(reader, capacity, done, board.nanos());
                    asked();
                }
                isListening = true;
                open.add(this);
                board.wake();
                try {
                    while (!disconnected
                            && asking.equals(ownership)
                            && endNanos - board.nanos() > 0
                            && !asking.hasNews(reader, after, promiseEndsNanos(), board.nanos())) {
                        board.awaitNews(board.version(), endNanos - board.nanos());
                    }
                } finally {
                    open.remove(this);
                }
                boolean promises = asking.equals(ownership) && !disconnected;
                return asking.answer(reader, promises ? promiseEndsNanos() : board.nanos(), board.nanos());
            }
        }
    }

    private long promiseEndsNanos() {
        Self self = board.now();
        Long endsNanos = self.leaseEndsNanos();
        return endsNanos == null || board.candidacy().isVoid() ? self.atNanos() : endsNanos;
    }

    /** The reader has stopped all shards for good. */
    public void leave(String reader) {
        synchronized (board) {
            ownership.leaves(reader, board.nanos());
            board.wake();
        }
    }

    /** As {@link Ownership#supervise}. Empty if the member has another incarnation by now. */
    public Optional<Ownership.Answer> supervise(long incarnation, int capacity, Set<Grant> running) {
        synchronized (board) {
            if (board.now().incarnation() != incarnation || board.candidacy().isVoid()) {
                return Optional.empty();
            }
            Optional<Ownership.Report> before = ownership.report(board.nanos());
            // no request to the local API can name this reader
            Ownership.Answer answer = ownership.supervise("the command", capacity, running, board.nanos());
            asked();
            if (!ownership.report(board.nanos()).equals(before)) {
                board.wake();
            }
            return Optional.of(answer);
        }
    }
}
