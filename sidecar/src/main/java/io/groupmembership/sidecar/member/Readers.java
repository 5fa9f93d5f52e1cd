package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.Lending;
import io.groupmembership.protocol.lease.Promises;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells the readers of the local API about the member, and keeps track of what they were told. It uses the board's
 * lock, so that the lead can't be given up between an answer and its promise.
 */
public final class Readers {
    /**
     * What a reader is told.
     *
     * @param receipt what a named reader should send once it has stopped leading
     */
    public record Answer(Self self, OptionalLong receipt) {}

    /** What to do if a process asks that began after the join. Both must return at once. */
    public record LaterProcess(Runnable joinAnew, LongConsumer askNodes) {}

    private final StatusBoard board;
    private final Lending lending = new Lending();
    /** The latest stream of each named reader, while it is open. */
    private final Map<String, Reader> connected = new HashMap<>();

    private volatile @Nullable LaterProcess laterProcess;

    Readers(StatusBoard board) {
        this.board = board;
    }

    /** For an agent whose application is started by others, as defined in {@link Lending}. */
    public void whenLaterProcessAsks(LaterProcess reaction) {
        laterProcess = reaction;
    }

    Lending lending() {
        return lending;
    }

    /**
     * Begins a request or a stream. It ends an earlier stream with the same name.
     *
     * @param name {@link Promises#UNNAMED} if it has none
     * @param startedNanos when the reader's run of the application started, by the boot clock
     */
    public Reader open(String name, OptionalLong startedNanos) {
        Reader reader = new Reader(name, startedNanos);
        if (!name.equals(Promises.UNNAMED)) {
            synchronized (board) {
                end(connected.put(name, reader));
            }
        }
        return reader;
    }

    /** Returns false if the reader still has a promise. */
    public boolean acknowledge(String name, long receipt) {
        synchronized (board) {
            boolean accepted = board.candidacy().acknowledged(name, receipt, board.nanos());
            board.publish();
            return accepted;
        }
    }

    /** The reader has stopped for good: ends its stream and its promise. */
    public void close(String name) {
        synchronized (board) {
            end(connected.remove(name));
            board.candidacy().closed(name);
            board.publish();
        }
    }

    /** No process is left of the command for which this reader stood. That ends their own promises too. */
    public void applicationEnded(String name) {
        synchronized (board) {
            close(name);
            board.candidacy().applicationEnded(connected.keySet());
        }
    }

    Candidacy.Goodbye goodbye(boolean applicationEnded) {
        synchronized (board) {
            return board.candidacy()
                    .goodbye(applicationEnded, connected.keySet(), board.nanos())
                    .orLater(board.shards().goodbye(applicationEnded));
        }
    }

    /** Whether a process may learn the present incarnation. Use it only with the board's lock. */
    boolean mayHave(OptionalLong startedNanos) {
        return laterProcess == null || startedNanos.isEmpty() || lending.mayHave(startedNanos.getAsLong());
    }

    /** The opposite of {@link #mayHave}, which also reacts to such a process. Call it without the lock. */
    boolean withholds(OptionalLong startedNanos) {
        boolean isMember;
        synchronized (board) {
            if (mayHave(startedNanos)) {
                return false;
            }
            isMember = board.now().state() == MemberState.MEMBER;
        }
        if (isMember) {
            react(startedNanos.getAsLong());
        }
        return true;
    }

    private void react(long started) {
        LaterProcess reaction = laterProcess;
        if (reaction != null && lending.isLeftToNodes(started)) {
            reaction.askNodes.accept(started);
        } else if (reaction != null) {
            reaction.joinAnew.run();
        }
    }

    private void end(@Nullable Reader reader) {
        if (reader != null) {
            reader.ended = true;
            board.publish();
        }
    }

    /** One request or stream. */
    public final class Reader {
        private final String name;
        private final OptionalLong startedNanos;
        private boolean ended;

        private Reader(String name, OptionalLong startedNanos) {
            this.name = name;
            this.startedNanos = startedNanos;
        }

        /** The answer that the reader gets now, which is a promise if the member leads. Empty after its end. */
        public Optional<Answer> answer() {
            Self self;
            synchronized (board) {
                if (ended) {
                    return Optional.empty();
                }
                self = board.now();
                if (mayHave(startedNanos)) {
                    return Optional.of(promised(self));
                }
            }
            if (self.state() == MemberState.MEMBER) {
                react(startedNanos.getAsLong());
            }
            return Optional.of(new Answer(self.withheld(), OptionalLong.empty()));
        }

        private Answer promised(Self self) {
            Long endsNanos = self.leaseEndsNanos();
            if (self.leads() && endsNanos != null) {
                board.candidacy().promise(name, endsNanos, self.atNanos());
            }
            return new Answer(
                    self,
                    name.equals(Promises.UNNAMED)
                            ? OptionalLong.empty()
                            : board.candidacy().toAcknowledge(name, self.atNanos()));
        }

        /** Holds the lead for a reader that is still stopping. Returns until when; empty if that is too late. */
        public OptionalLong prolong() {
            synchronized (board) {
                Self self = board.now();
                Long endsNanos = self.leaseEndsNanos();
                boolean holds = !ended
                        && self.state() == MemberState.MEMBER
                        && endsNanos != null
                        && board.candidacy().prolong(name, endsNanos, self.atNanos());
                return holds && endsNanos != null ? OptionalLong.of(endsNanos) : OptionalLong.empty();
            }
        }

        /** The connection is over. The reader keeps its promise, because it may still be running. */
        public void disconnected() {
            synchronized (board) {
                connected.remove(name, this);
                end(this);
            }
        }
    }
}
