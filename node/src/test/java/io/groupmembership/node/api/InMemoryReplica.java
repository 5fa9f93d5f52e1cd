package io.groupmembership.node.api;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventBuffer;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.configuration.RaftAdministration;
import io.groupmembership.node.raft.replica.FormatGate;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.node.raft.replica.RaftStatus;
import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.node.raft.replica.UnavailableException;
import io.groupmembership.protocol.api.RaftState;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;

/**
 * A log of one node in memory: commands are applied to a real state, one after the other on one thread, and listeners
 * are called as a node calls them. It can be told to be without a majority, or overloaded.
 */
@Alternative
@ApplicationScoped
public class InMemoryReplica implements Replica, RaftAdministration {
    /** How the log answers. */
    public enum Mood {
        WORKING,
        NO_MAJORITY,
        OUTCOME_UNKNOWN,
        OVERLOADED,
        FAILING
    }

    private static final long ORIGIN = 7;

    private final ExecutorService log = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("test-log").factory());
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final List<StateListener> listeners = new CopyOnWriteArrayList<>();
    private final CopyOnWriteArrayList<List<RaftState.Peer>> configurations = new CopyOnWriteArrayList<>();
    private MembershipState state = new MembershipState(UUID.randomUUID());
    private long index;
    private volatile Mood mood = Mood.WORKING;
    private volatile Optional<FormatSupport> formats = Optional.of(FormatSupport.ofThisRelease(OptionalInt.empty()));

    private final Queue<Command> overtaking = new ConcurrentLinkedQueue<>();

    private final FormatLevel firstLevel;

    public InMemoryReplica() {
        this(FormatLevel.FLOOR);
    }

    public InMemoryReplica(FormatLevel firstLevel) {
        this.firstLevel = firstLevel;
        register();
    }

    /** Replaces the state with that of a new cluster, at the lowest format level at which nodes serve. */
    public void beginAnew() {
        CompletableFuture.runAsync(
                        () -> {
                            lock.writeLock().lock();
                            try {
                                state = new MembershipState(UUID.randomUUID());
                            } finally {
                                lock.writeLock().unlock();
                            }
                            register();
                            listeners.forEach(listener -> listener.onStateReplaced(state));
                        },
                        log)
                .join();
    }

    /** Lets a command overtake the next request, as one from another node can. */
    public void applyBeforeNextRequest(Command command) {
        overtaking.add(command);
    }

    private void register() {
        apply(List.of(
                new CommandRequest(
                        Optional.empty(),
                        new Command.NodeUp(
                                "node-1",
                                "http://127.0.0.1:7701",
                                "127.0.0.1:7731",
                                NodeRecord.hashKey("node-1", "http://127.0.0.1:7701", "test"))),
                new CommandRequest(Optional.empty(), firstLevel.raisingCommand())));
    }

    /** Also applies an entry: this log has no ticks, so short outages in a row would look like one long outage. */
    public void setMood(Mood mood) {
        submitTogether(List.of());
        this.mood = mood;
    }

    @Override
    public CompletableFuture<Result> submit(CommandRequest request) {
        return new FormatGate(this, this::append).submit(request);
    }

    @Override
    public Map<String, CompletableFuture<Optional<FormatSupport>>> queryFormatSupport(Duration timeout) {
        return Map.of("node-1", CompletableFuture.completedFuture(formats));
    }

    /** @param answer what the node says about format levels; empty if it is silent */
    public void setFormats(Optional<FormatSupport> answer) {
        formats = answer;
    }

    public CompletableFuture<Result> append(CommandRequest request) {
        Command first = overtaking.poll();
        if (first != null) {
            submitTogether(List.of(first));
        }
        return failure()
                .<CompletableFuture<Result>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.supplyAsync(
                        () -> apply(List.of(request)).getFirst(), log));
    }

    /** Applies commands as one entry, as group commit does. */
    public void submitTogether(List<Command> commands) {
        List<CommandRequest> requests = commands.stream()
                .map(command -> new CommandRequest(Optional.empty(), command))
                .toList();
        CompletableFuture.runAsync(() -> apply(requests), log).join();
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return failure()
                .<CompletableFuture<Void>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.runAsync(() -> {}, log));
    }

    @Override
    public CompletableFuture<Void> ownWritesApplied() {
        return CompletableFuture.completedFuture(null);
    }

    private Optional<RuntimeException> failure() {
        return switch (mood) {
            case WORKING -> Optional.empty();
            case NO_MAJORITY -> Optional.of(new UnavailableException("no majority of the nodes answered", false));
            case OUTCOME_UNKNOWN -> Optional.of(new UnavailableException("no majority of the nodes answered", true));
            case OVERLOADED -> Optional.of(new OverloadedException("too slow", Duration.ofMillis(2_500)));
            case FAILING -> Optional.of(new IllegalStateException("secret of the inside"));
        };
    }

    /** Applies requests as the next entry. */
    private List<Result> apply(List<CommandRequest> requests) {
        List<Result> results;
        EventBuffer events = new EventBuffer();
        long applied;
        lock.writeLock().lock();
        try {
            applied = index++;
            Batch batch = new Batch(ORIGIN, applied, applied, requests);
            results = state.apply(new LogEntry("node-1", System.currentTimeMillis(), batch), applied, events);
        } finally {
            lock.writeLock().unlock();
        }
        listeners.forEach(listener -> {
            events.replayTo(listener);
            listener.onApplied(applied);
        });
        return results;
    }

    /** Applies commands without telling the listeners, then says that the state was replaced: a snapshot came. */
    public void installSnapshotWith(List<Command> commands) {
        CompletableFuture.runAsync(
                        () -> {
                            lock.writeLock().lock();
                            try {
                                commands.forEach(command -> {
                                    CommandRequest request = new CommandRequest(Optional.empty(), command);
                                    state.apply(
                                            new LogEntry(
                                                    "node-1", 0, new Batch(ORIGIN, index, index, List.of(request))),
                                            index,
                                            EventSink.NONE);
                                    index++;
                                });
                            } finally {
                                lock.writeLock().unlock();
                            }
                            listeners.forEach(listener -> listener.onStateReplaced(state));
                        },
                        log)
                .join();
    }

    @Override
    public <T> T read(Function<MembershipState, T> reader) {
        lock.readLock().lock();
        try {
            return reader.apply(state);
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public <T> Optional<T> tryRead(Function<MembershipState, T> reader) {
        return lock.isWriteLocked() ? Optional.empty() : Optional.of(read(reader));
    }

    @Override
    public void addListener(StateListener listener) {
        listeners.add(listener);
    }

    @Override
    public boolean servesClients() {
        return true;
    }

    @Override
    public RaftStatus status() {
        long applied = read(MembershipState::appliedIndex);
        boolean majority = mood != Mood.NO_MAJORITY;
        return new RaftStatus(
                new RaftState(
                        "c0ffee00-0000-4000-8000-000000000000",
                        0,
                        "node-1",
                        "node-1.0",
                        majority ? "leader" : "candidate",
                        4,
                        majority ? "node-1" : null,
                        applied,
                        applied,
                        -1,
                        4,
                        applied,
                        List.of(new RaftState.Peer("node-1.0", "127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3")),
                        List.of(),
                        List.of(),
                        "made-up",
                        new RaftState.Peer("node-1.0", "127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null),
                majority ? Optional.of("node-1") : Optional.empty(),
                majority);
    }

    @Override
    public CompletableFuture<RaftState> changeConfiguration(
            Optional<List<String>> expectedPeerIds, List<RaftState.Peer> peers) {
        if (expectedPeerIds.isPresent() && !expectedPeerIds.get().equals(List.of("node-1.0"))) {
            return CompletableFuture.failedFuture(new RefusedException("the configuration is another one"));
        }
        configurations.add(peers);
        return CompletableFuture.completedFuture(status().state());
    }

    public List<List<RaftState.Peer>> configurations() {
        return configurations;
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String nodeId) {
        return nodeId.equals("node-1")
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new RefusedException(nodeId + " is not in the configuration"));
    }

    @Override
    public CompletableFuture<Void> reset(List<RaftState.Peer> configuration, long stateBytes) {
        throw new UnsupportedOperationException("a replica in memory has no volume");
    }

    @Override
    public void acceptClusterSize(int peers) {}

    @Override
    public CompletableFuture<RaftState> recover(long recoveryEpoch) {
        return CompletableFuture.failedFuture(new RefusedException("this node has no volume"));
    }

    @PreDestroy
    public void stop() {
        log.shutdownNow();
    }
}
