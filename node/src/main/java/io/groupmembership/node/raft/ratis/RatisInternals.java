package io.groupmembership.node.raft.ratis;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.thirdparty.io.grpc.stub.CallStreamObserver;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * Accesses by reflection all private parts of Ratis that the workarounds use. They are needed only in rare faults, so
 * they are resolved at the start: a node with another version of Ratis then fails at once.
 */
final class RatisInternals {
    private static final Method STATE = method("RaftServerImpl", "getState");
    private static final Method SET_CONFIGURATION = method("ServerState", "setRaftConf", RaftConfiguration.class);
    private static final Method LAST_ENTRY = method("ServerState", "getLastEntry");
    private static final Method VOTED_FOR = method("ServerState", "getVotedFor");
    private static final Method GRANT_VOTE = method("ServerState", "grantVote", RaftPeerId.class);
    private static final Method SAVE_VOTE = method("ServerState", "persistMetadata");
    private static final Method FOLLOW = method(
            "RaftServerImpl",
            "changeToFollower",
            long.class,
            boolean.class,
            boolean.class,
            Object.class,
            AtomicBoolean.class);
    private static final Method START_AS = method("RaftServerImpl", "startAsPeer", RaftPeerRole.class);
    private static final Method END_FIRST_ELECTION = method("RaftServerImpl", "setFirstElection", Object.class);
    private static final Method TRANSFER =
            method("RaftServerImpl", "transferLeadershipAsync", TransferLeadershipRequest.class);
    private static final Method RECONFIGURE =
            method("RaftServerImpl", "setConfigurationAsync", SetConfigurationRequest.class);
    private static final Method ROLE = method("RaftServerImpl", "getRole");
    private static final Method PAUSE_ELECTIONS = method("RoleInfo", "setLeaderElectionPause", boolean.class);
    private static final Field ELECTIONS_PAUSED = field(ROLE.getReturnType(), "pauseLeaderElection");
    private static final Field ELECTION_TIMER = field(ROLE.getReturnType(), "followerState");
    private static final Field ELECTION = field(ROLE.getReturnType(), "leaderElection");
    private static final Field ELECTION_THREAD =
            field(method("LeaderElection", "run").getDeclaringClass(), "daemon");
    private static final Field ELECTION_ADAPTER = field(ELECTION_THREAD.getDeclaringClass(), "server");
    private static final Field STARTED = field(STATE.getDeclaringClass(), "startComplete");
    private static final Field LOG_WRITER = field(SegmentedRaftLog.class, "fileLogWorker");
    private static final Field LOG_EXECUTOR = field(LOG_WRITER.getType(), "workerThreadExecutor");
    private static final Class<?> SEGMENTS = type("raftlog.segmented.SegmentedRaftLogCache$TruncationSegments");
    private static final Object NO_SEGMENTS = noSegments();
    private static final Method QUEUE_PURGE = method(LOG_WRITER.getType(), "purge", SEGMENTS);
    private static final Method TASK_FUTURE = method(QUEUE_PURGE.getReturnType(), "getFuture");
    private static final Method IS_RUNNING = method("LeaderStateImpl", "isRunning");
    private static final Method APPENDER = method("LeaderStateImpl", "getLogAppender", RaftPeerId.class);
    private static final Method REMOVE_APPENDERS = method("LeaderStateImpl", "stopAndRemoveSenders", Collection.class);
    private static final Method ADD_APPENDERS =
            method("LeaderStateImpl", "addSenders", Collection.class, long.class, boolean.class);

    private static final Field FOLLOWERS = field(IS_RUNNING.getDeclaringClass(), "followerInfoMap");
    private static final Field CACHED_FOLLOWERS = field(FOLLOWERS.getType(), "followerInfos");
    private static final Field TRANSFERS = field(STATE.getDeclaringClass(), "transferLeadership");
    private static final Field PENDING_TRANSFER = field(TRANSFERS.getType(), "pending");
    private static final Method TRANSFER_REPLY = method("TransferLeadership$PendingRequest", "getReplyFuture");
    private static final Method PURGE = method(SegmentedRaftLog.class, "purgeImpl", long.class);
    private static final Field STORAGE = field(SegmentedRaftLog.class, "storage");
    private static final Field WRITTEN_VOTE = field(type("storage.RaftStorageMetadataFileImpl"), "metadata");
    private static final Field EVICTION = field(SegmentedRaftLog.class, "cacheEviction");
    private static final Method CLIENT = method(GrpcLogAppender.class, "getClient");
    private static final Field STUB = field(CLIENT.getReturnType(), "asyncStub");
    private static final Field STREAMS = field(GrpcLogAppender.class, "appendLogRequestObserver");
    private static final Field ENTRY_STREAM = field(STREAMS.getType(), "appendLog");

    private static final Field MAX_TIMEOUT =
            field(method("DivisionPropertiesImpl", "maxRpcTimeout").getDeclaringClass(), "rpcTimeoutMax");

    private RatisInternals() {}

    /** Initializes this class, which fails if a method is missing. */
    static void resolve() {}

    static void setConfiguration(RaftServer.Division division, RaftConfiguration configuration) {
        call(SET_CONFIGURATION, call(STATE, division), configuration);
    }

    /** Returns the last entry of the log, or else of the snapshot; null if there is neither. */
    static @Nullable TermIndex lastEntry(RaftServer.Division division) {
        return (TermIndex) call(LAST_ENTRY, call(STATE, division));
    }

    static @Nullable RaftPeerId votedFor(RaftServer.Division division) {
        return (RaftPeerId) call(VOTED_FOR, call(STATE, division));
    }

    /**
     * Becomes a follower in the term with a new election timer, and writes the vote. The caller must hold the
     * division's lock.
     */
    static void vote(RaftServer.Division division, long term, RaftPeerId candidate) {
        call(FOLLOW, division, term, true, false, "candidate:" + candidate, new AtomicBoolean());
        call(GRANT_VOTE, call(STATE, division), candidate);
        call(SAVE_VOTE, call(STATE, division));
    }

    /**
     * Becomes a follower in the current term, without waiting for the threads of the previous role. The caller must hold
     * the division's lock.
     */
    static void stepDown(RaftServer.Division division) {
        long term = division.getInfo().getCurrentTerm();
        call(FOLLOW, division, term, false, false, "a leader's request", new AtomicBoolean());
    }

    /** Whether the division has loaded its term and its log. */
    static boolean hasStarted(RaftServer.Division division) {
        return ((AtomicBoolean) read(STARTED, division)).get();
    }

    /** Lets a node that is starting vote, and starts its election timer. */
    static void startAsFollower(RaftServer.Division division) {
        call(START_AS, division, RaftPeerRole.FOLLOWER);
    }

    /** Makes a server use the ordinary election timeout from now on, instead of the short one of its start. */
    static void endFirstElection(RaftServer.Division division) {
        call(END_FIRST_ELECTION, division, "a request for votes");
    }

    /** While elections are paused, a node whose timer expires becomes a candidate, but asks for no votes. */
    static void pauseElections(RaftServer.Division division, boolean paused) {
        call(PAUSE_ELECTIONS, call(ROLE, division), paused);
    }

    static boolean areElectionsPaused(RaftServer.Division division) {
        return ((AtomicBoolean) read(ELECTIONS_PAUSED, call(ROLE, division))).get();
    }

    /** Returns the thread that makes a follower a candidate. A joining node has none. */
    static Optional<Thread> electionTimer(RaftServer.Division division) {
        return ofRole(ELECTION_TIMER, division).map(Thread.class::cast);
    }

    /** Returns the thread with which a candidate asks for votes. */
    static Optional<Thread> electionThread(RaftServer.Division division) {
        return ofRole(ELECTION, division).map(election -> (Thread) read(ELECTION_THREAD, election));
    }

    /** Returns the object through which a candidate's election uses the division. */
    static Optional<Object> electionAdapter(RaftServer.Division division) {
        return ofRole(ELECTION, division).map(election -> read(ELECTION_ADAPTER, election));
    }

    static void setElectionAdapter(RaftServer.Division division, Object adapter) {
        ofRole(ELECTION, division).ifPresent(election -> write(ELECTION_ADAPTER, election, adapter));
    }

    private static Optional<Object> ofRole(Field reference, RaftServer.Division division) {
        return Optional.ofNullable(((AtomicReference<?>) read(reference, call(ROLE, division))).get());
    }

    /** Returns an executor with one thread. Its only task writes the log, until that is closed. */
    static Executor logExecutor(RaftLog log) {
        return (Executor) read(LOG_EXECUTOR, read(LOG_WRITER, log));
    }

    /**
     * Completes once all changes of the log so far are on the disk. It queues a purge of nothing, because the log's writer
     * flushes before each task that is not a write.
     */
    static CompletableFuture<?> whenFlushed(RaftLog log) {
        return (CompletableFuture<?>) call(TASK_FUTURE, call(QUEUE_PURGE, read(LOG_WRITER, log), NO_SEGMENTS));
    }

    private static Object noSegments() {
        try {
            Constructor<?> constructor = SEGMENTS.getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return constructor.newInstance("flush", null, List.of());
        } catch (ReflectiveOperationException e) {
            throw missing("constructor of " + SEGMENTS.getSimpleName(), e);
        }
    }

    /** Whether the appender's leader still leads, and still uses it. */
    static boolean isInUse(LogAppender appender) {
        LeaderState leader = appender.getLeaderState();
        return call(IS_RUNNING, leader).equals(true)
                && call(APPENDER, leader, appender.getFollowerId()).equals(Optional.of(appender));
    }

    static void remove(LogAppender appender) {
        call(REMOVE_APPENDERS, appender.getLeaderState(), List.of(appender));
    }

    static void startAppender(LeaderState leader, RaftPeer follower, long nextIndex, boolean admitted) {
        Collection<?> added = (Collection<?>) call(ADD_APPENDERS, leader, List.of(follower), nextIndex, admitted);
        clearCachedFollowers(leader);
        added.forEach(appender -> ((LogAppender) appender).start());
    }

    /** A leader that is removing itself would otherwise keep waiting for the progress of a replaced appender. */
    private static void clearCachedFollowers(LeaderState state) {
        Object followers = read(FOLLOWERS, state);
        synchronized (followers) {
            write(CACHED_FOLLOWERS, followers, null);
        }
    }

    /** Begins a leadership transfer or a change of the configuration, on this thread. */
    @SuppressWarnings("unchecked") // both methods return this type
    static CompletableFuture<RaftClientReply> administer(RaftServer.Division division, RaftClientRequest request) {
        Method method = request instanceof TransferLeadershipRequest ? TRANSFER : RECONFIGURE;
        try {
            return (CompletableFuture<RaftClientReply>) method.invoke(division, request);
        } catch (InvocationTargetException e) {
            return CompletableFuture.failedFuture(new CompletionException(e.getCause()));
        } catch (IllegalAccessException e) {
            throw new LinkageError(method + " can't be called", e);
        }
    }

    /** Forgets the pending leadership transfer if it has been answered. */
    static void clearAnsweredTransfer(RaftServer.Division division) {
        AtomicReference<?> pending = (AtomicReference<?>) read(PENDING_TRANSFER, read(TRANSFERS, division));
        pending.updateAndGet(transfer ->
                transfer != null && ((Future<?>) call(TRANSFER_REPLY, transfer)).isDone() ? null : transfer);
    }

    /** Deletes the closed segments up to an entry, however few entries remain. */
    static void purge(RaftLog log, long index) {
        call(PURGE, log, index);
    }

    static void setMaxTimeout(RaftServer.Division division, TimeDuration timeout) {
        write(MAX_TIMEOUT, division.properties(), timeout);
    }

    static AwaitToRun cacheEviction(RaftLog log) {
        return (AwaitToRun) read(EVICTION, log);
    }

    static void setStorage(SegmentedRaftLog log, RaftStorage storage) {
        write(STORAGE, log, storage);
    }

    /** Returns Ratis's copy of what the file has. */
    @SuppressWarnings("unchecked")
    static AtomicReference<RaftStorageMetadata> writtenVote(RaftStorageMetadataFile file) {
        return (AtomicReference<RaftStorageMetadata>) read(WRITTEN_VOTE, file);
    }

    /** Returns the connection over which the appender sends entries. */
    static RaftServerProtocolServiceStub connection(GrpcLogAppender appender) {
        return (RaftServerProtocolServiceStub) read(STUB, call(CLIENT, appender));
    }

    /** Whether the appender would block if it sent entries now. */
    static boolean isEntryStreamFull(GrpcLogAppender appender) {
        Object streams = read(STREAMS, appender);
        return streams != null && !((CallStreamObserver<?>) read(ENTRY_STREAM, streams)).isReady();
    }

    private static Class<?> type(String name) {
        try {
            return Class.forName("org.apache.ratis.server." + name, false, RaftServer.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw missing(name, e);
        }
    }

    private static Method method(String className, String name, Class<?>... parameters) {
        return method(type("impl." + className), name, parameters);
    }

    private static Method method(Class<?> type, String name, Class<?>... parameters) {
        try {
            Method method = type.getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException e) {
            throw missing(type.getSimpleName() + "." + name, e);
        }
    }

    private static Field field(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw missing(type.getSimpleName() + "." + name, e);
        }
    }

    private static LinkageError missing(String what, ReflectiveOperationException cause) {
        return new LinkageError("this version of Ratis has no " + what, cause);
    }

    private static Object read(Field field, Object target) {
        try {
            return field.get(target);
        } catch (IllegalAccessException e) {
            throw new LinkageError(field + " can't be read", e);
        }
    }

    private static void write(Field field, Object target, @Nullable Object value) {
        try {
            field.set(target, value);
        } catch (IllegalAccessException e) {
            throw new LinkageError(field + " can't be written", e);
        }
    }

    private static Object call(Method method, Object target, Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(method + " failed", e);
        }
    }
}
