package io.groupmembership.node.raft;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.StateSize;
import io.groupmembership.membership.format.EntryCodec;
import io.groupmembership.membership.format.ResultCodec;
import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.dns.RememberingResolver;
import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.RecoveryRecord;
import io.groupmembership.node.identity.RetainedData;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.output.QueuedOutput;
import io.groupmembership.node.raft.budget.NodeCapacity;
import io.groupmembership.node.raft.budget.StateBudget;
import io.groupmembership.node.raft.commit.BatchSender;
import io.groupmembership.node.raft.commit.CommitQueues;
import io.groupmembership.node.raft.commit.GroupCommit;
import io.groupmembership.node.raft.commit.GroupCommit.CommitStats;
import io.groupmembership.node.raft.commit.ReadIndexRounds;
import io.groupmembership.node.raft.progress.PeerConditions;
import io.groupmembership.node.raft.progress.ProgressWatchdog;
import io.groupmembership.node.raft.progress.Subsystem;
import io.groupmembership.node.raft.ratis.ClientReconnector;
import io.groupmembership.node.raft.ratis.InboundReachability;
import io.groupmembership.node.raft.ratis.PatchedServerRpc;
import io.groupmembership.node.raft.ratis.ThreadSupervisor;
import io.groupmembership.node.raft.replica.ClusterFullException;
import io.groupmembership.node.raft.replica.FormatGate;
import io.groupmembership.node.raft.replica.RaftStatus;
import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateHolder;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.node.raft.replica.UnavailableException;
import io.groupmembership.node.raft.storage.RaftVolume;
import io.groupmembership.node.schedule.PeriodicJobs;
import io.groupmembership.node.tls.NodeCertificates;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.files.PrivateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's Raft server, and offers it to the rest of the node as a {@link Replica}. It is started once, and
 * stopped once.
 *
 * <p>Start, stop, reset and forced recovery are together in this class because they exclude each other.
 *
 * <p>The group has the cluster's id. Until the log has a configuration, its peers are those in the cluster file.
 */
public final class RaftNode implements Replica {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
    private static final int CLOSE_TIMEOUT_SECONDS = 5;
    private static final long RETRY_MILLIS = 100;

    /**
     * How many times a forced recovery polls for a leader, every {@link #RETRY_MILLIS} ms. This takes several election
     * timeouts, so that an election is not mistaken for a lost majority.
     */
    private static final int LEADER_POLLS = 30;

    /** How long the process lives on after a forced recovery or a reset, so that the response reaches the caller. */
    private static final Duration EXIT_DELAY = Duration.ofMillis(300);

    /** How long a forced recovery or a reset may take. Even a full node on a slow disk must finish its snapshot. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(5);

    private final NodeIdentity identity;
    private final NodeSettings settings;
    private final Optional<NodeCertificates> tls;
    private final ProcessExit processExit;
    private final Function<MembershipState, Long> longestLease;
    private final FormatSupport formats;
    private final StateHolder holder;
    private final StateBudget budget;
    private final RaftGroupId groupId;
    private final RaftPeerId peerId;
    private final DivisionStatus divisionStatus;
    private final FormationGate formation;
    private final PeerAdmission admission;
    private final CommittedIncarnationFile committedIncarnation;
    private final RaftVolume volume;
    private final VolumeSupervisor volumeSupervisor;
    private final FormatLevelCap formatHold;
    private final PeerMailbox mailbox = new PeerMailbox();
    private final InboundReachability reachability;
    private final List<String> warnings;
    private volatile Supplier<List<String>> otherWarnings = List::of;
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("raft-retries").daemon().factory());

    /** Runs the jobs that use the volume, so that a slow disk delays no retry. */
    private final ScheduledExecutorService checks = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("raft-checks").daemon().factory());

    private final FormatFloor floor = new FormatFloor(
            this,
            request -> requireStarted().commit.submit(request),
            oldNodes ->
                    LeadershipTransfer.transferToOneOf(oldNodes, requireStarted().server, requireStarted().division),
            scheduler);
    private final ProgressWatchdog watchdog = new ProgressWatchdog();
    private final long leaderOrigin = new SecureRandom().nextLong();
    private final AtomicLong leaderBatches = new AtomicLong();
    private final AtomicBoolean warnedOfRemoval = new AtomicBoolean();
    private volatile @Nullable ServerParts running;
    private volatile boolean stopping;
    private volatile boolean caughtUp;
    private volatile boolean obeysShutdownOrder;
    private volatile long startedNanos;
    private volatile List<String> settlingNodes = List.of();

    /**
     * Whether the state has reached this node's recovery epoch. Before that, it would assign incarnations of the
     * previous epoch.
     */
    private volatile boolean epochReached;

    /** The parts that exist while the server runs. */
    private record ServerParts(
            RaftServer server,
            RaftServer.Division division,
            BatchSender sender,
            CommitQueues commit,
            LogPositionClient positions,
            ReadIndexRounds reads,
            PeerConditions conditions,
            CapacityPoller capacities) {}

    /** @param tls TLS for the connections to other nodes; plain text if empty */
    public RaftNode(
            NodeIdentity identity, NodeSettings settings, Optional<NodeCertificates> tls, ProcessExit processExit) {
        this(identity, settings, tls, processExit, MembershipState::longestHeldLeaseMillis);
    }

    /** @param longestLease returns how many milliseconds the survivor of a forced recovery waits for old leases */
    RaftNode(
            NodeIdentity identity,
            NodeSettings settings,
            Optional<NodeCertificates> tls,
            ProcessExit processExit,
            Function<MembershipState, Long> longestLease) {
        this.longestLease = longestLease;
        this.tls = tls;
        this.processExit = processExit;
        this.identity = identity;
        this.settings = settings;
        this.formats = FormatSupport.ofThisRelease(settings.maxFormatLevel());
        this.formatHold = new FormatLevelCap(
                formats,
                settings.requestTimeout(),
                this,
                () -> requireStarted().commit.barrier());
        this.holder = new StateHolder(new MembershipState(identity.clusterId()));
        this.budget = new StateBudget(
                identity.nodeId(), NodeCapacity.ofThisNode(identity.dataDirectory()), holder, System::nanoTime);
        this.groupId = RaftGroupId.valueOf(identity.groupId());
        this.peerId = RaftPeerId.valueOf(identity.self().peerId());
        this.admission = new PeerAdmission(identity);
        this.divisionStatus = new DivisionStatus(identity, admission);
        this.formation = new FormationGate(identity.dataDirectory(), identity.minimumPeers());
        this.committedIncarnation = new CommittedIncarnationFile(identity.dataDirectory());
        this.volume = new RaftVolume(identity, RaftSettings.storageDirectory(identity));
        this.volumeSupervisor = new VolumeSupervisor(identity.self(), volume);
        this.reachability =
                new InboundReachability(HostPort.isAddress(identity.self().host()), System::nanoTime);
        this.warnings = SecurityWarnings.ofThisProcess(settings, identity);
        this.epochReached = identity.recoveryEpoch() == 0;
    }

    /** Starts the server. Ends the process if the volume is damaged, or belongs to another peer. */
    public void start() {
        disableRatisExit();
        warnings.forEach(LOG::warn);
        try {
            volume.beforeStart();
            admission.beforeStart();
            closeToOthers();
            startServer();
            volume.afterStart();
        } catch (InvalidSetupException e) {
            processExit.exit(ProcessExit.EXIT_CONFIGURATION, String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            Optional<String> takenPort = RaftStartFailure.portInUse(e, identity.self());
            processExit.exit(
                    takenPort.isPresent() ? ProcessExit.EXIT_CONFIGURATION : ProcessExit.EXIT_STORAGE,
                    takenPort.orElseGet(() ->
                            RaftStartFailure.explain(e, RaftSettings.storageDirectory(identity), identity.nodeId())));
        }
    }

    /** A file system that refuses the change does not keep the node from starting. */
    private void closeToOthers() throws IOException {
        Path storage = Files.createDirectories(RaftSettings.storageDirectory(identity));
        for (Path directory : List.of(storage, identity.dataDirectory().resolve(RetainedData.DIRECTORY))) {
            try {
                PrivateDirectory.closeToOthers(directory);
            } catch (IOException e) {
                LOG.warn(
                        "other users may be able to read {}, because its mode can't be changed: {}",
                        directory,
                        e.toString());
            }
        }
    }

    /**
     * Keeps Ratis from ending the process, which could deadlock. If a port is taken, Ratis calls System.exit, which
     * waits for Quarkus to stop, while Quarkus waits for Ratis to start. Ratis also calls it for every uncaught
     * exception; those still end the process.
     */
    private void disableRatisExit() {
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            LOG.error("{} failed; this node is stopping and must be restarted", thread, failure);
            processExit.exit(ProcessExit.EXIT_BROKEN, thread.getName() + " failed: " + failure);
        });
    }

    private void startServer() throws IOException {
        RaftGroup group = RaftGroup.valueOf(
                groupId,
                identity.cluster().nodes().stream().map(RaftPeers::peer).toList());
        RaftServer unpatched = RaftServer.newBuilder()
                .setServerId(peerId)
                .setGroup(group)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(RaftSettings.server(identity, settings))
                .setParameters(RaftTls.parameters(tls))
                .setStateMachineRegistry(id -> new MembershipStateMachine(
                        identity,
                        settings.snapshotEntries(),
                        holder,
                        formatHold::reported,
                        new StateMachineCallbacks()))
                .build();
        RaftServer server = ((PatchedServerRpc) unpatched.getServerRpc()).server();
        startedNanos = System.nanoTime();
        server.start();
        // a loaded snapshot may already be in this epoch
        epochReached = holder.read(MembershipState::recoveryEpoch) >= identity.recoveryEpoch();
        RaftServer.Division division = server.getDivision(groupId);
        RaftClient client = RaftClient.newBuilder()
                .setProperties(RaftSettings.client(settings.requestTimeout()))
                .setParameters(RaftTls.parameters(tls))
                .setRaftGroup(RaftGroup.valueOf(groupId, RaftPeers.peer(identity.self())))
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
        ClientReconnector reconnector = new ClientReconnector(client, this::startingNanos);
        BatchSender sender = new BatchSender(division, client, reconnector, scheduler);
        CommitQueues commit = new CommitQueues(
                new GroupCommit.Limits(
                        settings.queueCapacity(),
                        NodeCapacity.queueBytes(),
                        settings.requestTimeout().toNanos()),
                budget,
                sender::send,
                holder::whenApplied,
                System::nanoTime);
        commit.start();
        LogPositionClient positions = new LogPositionClient(groupId, tls, this::startingNanos);
        ReadIndexRounds reads = new ReadIndexRounds(
                new DivisionReadPeers(division, positions),
                holder::whenApplied,
                commit::barrier,
                settings.queueCapacity(),
                System::nanoTime);
        mailbox.connect(new PeerMessageSender(division, client, reconnector, mailbox::deliver));
        PeerConditions conditions =
                new PeerConditions(division, positions::request, positions::sendPadding, reconnector);
        CapacityPoller capacities =
                new CapacityPoller(division, positions, identity.dataDirectory(), budget, reachability);
        running = new ServerParts(server, division, sender, commit, positions, reads, conditions, capacities);
        watchdog.start(division, conditions, this::startingNanos, () -> LeadershipTransfer.stepDown(server, division));
        PeriodicJobs.schedule(checks, Duration.ZERO, CapacityPoller.PERIOD, capacities);
        PeriodicJobs.schedule(
                checks,
                ThreadSupervisor.PERIOD,
                new ThreadSupervisor(division, what -> new StateMachineCallbacks().onFatalError(what, null)));
        catchUp(commit);
        PeriodicJobs.schedule(checks, Duration.ofMillis(VolumeSupervisor.PERIOD_MILLIS), this::checkVolumeOrStop);
    }

    /** Stops the node if its files are gone. Otherwise saves its progress. */
    private void checkVolumeOrStop() {
        boolean complete = !stopping && volumeSupervisor.checkFiles(this::stopWithoutFiles);
        // a stop may have begun while the check waited for the disk
        if (!complete || stopping) {
            return;
        }
        division().ifPresent(volumeSupervisor::saveWatermark);
        committedIncarnation.saveIfHigher(holder.read(MembershipState::lastIncarnation));
        division().filter(_ -> caughtUp).ifPresent(admission::completeIfAdmitted);
    }

    /**
     * Ends the process because files of the volume are gone. The only node of a cluster just stops its Raft server, so
     * that its state can still be backed up.
     */
    private void stopWithoutFiles(String missing) {
        ServerParts parts = running;
        if (parts == null || parts.division.getRaftConf().getAllPeers().size() > 1) {
            processExit.exit(
                    ProcessExit.EXIT_STORAGE,
                    missing + ", so this node can't keep what it acknowledges. "
                            + RaftVolume.advice(identity.nodeId()));
            return;
        }
        stopping = true;
        volumeSupervisor.recordLoss(missing);
        watchdog.close();
        parts.commit.close();
        // not on this thread, which may be one that the server waits for
        Thread.ofPlatform().name("raft-close").daemon().start(() -> close(parts));
    }

    /** Returns for how long this node has been catching up since its server started; 0 once it has. */
    private long startingNanos() {
        return caughtUp ? 0 : System.nanoTime() - startedNanos;
    }

    /** Makes this node ready once it has applied what the others know, because its saved state may be old. */
    private void catchUp(CommitQueues commit) {
        CompletableFuture<Void> reached = commit.barrier()
                .thenComposeAsync(_ -> floor.decide(), scheduler)
                .thenCompose(_ -> enterRecoveryEpoch(commit))
                .thenComposeAsync(
                        _ -> new InitialFormatLevel(identity, this, scheduler).raiseIfNew(formats), scheduler);
        var _ = reached.whenComplete((_, failure) -> {
            if (failure == null && epochReached) {
                budget.recordBaseline();
                caughtUp = true;
            } else if (!stopping) {
                try {
                    var _ = scheduler.schedule(() -> catchUp(commit), RETRY_MILLIS, TimeUnit.MILLISECONDS);
                } catch (RejectedExecutionException e) {
                    LOG.debug("this node is stopping before it has caught up", e);
                }
            }
        });
    }

    /**
     * Records the recovery in the log, if this node is the survivor. Members that only the lost nodes knew may still
     * believe that they are members until their leases expire. Until then nobody may join, because a joiner could
     * replace such a member.
     */
    private CompletableFuture<?> enterRecoveryEpoch(CommitQueues commit) {
        epochReached = holder.read(MembershipState::recoveryEpoch) >= identity.recoveryEpoch();
        if (epochReached || identity.ownRecovery().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        RecoveryRecord own = identity.ownRecovery().get();
        Command recover = new Command.Recover(own.recoveryEpoch(), own.provenIncarnation(), true);
        long leaseMillis = holder.read(longestLease);
        LOG.info("waiting {} ms for the longest lease to expire before this cluster continues", leaseMillis);
        return CompletableFuture.runAsync(
                        () -> {}, CompletableFuture.delayedExecutor(leaseMillis, TimeUnit.MILLISECONDS))
                .thenCompose(_ -> commit.submit(new CommandRequest(Optional.empty(), recover)))
                .thenCompose(_ -> commit.barrier())
                .thenAccept(_ -> epochReached = true);
    }

    private final class StateMachineCallbacks implements MembershipStateMachine.Callbacks {
        @Override
        public void onFatalError(String what, @Nullable Throwable cause) {
            if (!stopping && running != null) {
                volume.findMissingFile().ifPresent(RaftNode.this::stopWithoutFiles);
            }
            if (!stopping && cause == null && isRemoved()) {
                // This is how an ordinary scale-down ends, so it is no error.
                processExit.exit(
                        ProcessExit.EXIT_BROKEN,
                        peerId + " was removed from its cluster, and stops: it can only return as a new peer");
            } else if (!stopping) {
                LOG.error("{}; this node is stopping and must be restarted", what, cause);
                processExit.exit(ProcessExit.EXIT_BROKEN, what + (cause == null ? "" : ": " + rootCause(cause)));
            }
        }

        /** A peer learns of its removal from its own log, or from the leader's order to shut down. */
        private boolean isRemoved() {
            return obeysShutdownOrder || division().filter(admission::isLeftOut).isPresent();
        }

        @Override
        public void onClosed() {
            // a failed start reports its own reason
            if (running != null) {
                onFatalError("the Raft division closed", null);
            }
        }

        @Override
        public long startingNanos() {
            return RaftNode.this.startingNanos();
        }

        @Override
        public boolean isFitToLead() {
            return watchdog.isFitToLead();
        }

        @Override
        public LogPosition.Condition condition() {
            ServerParts parts = running;
            return parts == null ? LogPosition.Condition.BUSY : parts.conditions.own(isFitToLead());
        }

        @Override
        public boolean isJoining() {
            return admission.isJoining();
        }

        /** A node that starts as a removed peer would exit at every start, before anybody could reset it. */
        @Override
        public boolean shouldExitIfRemoved() {
            if (isJoining()) {
                // a new leader has replaced its admission, which will be repeated
                return false;
            }
            if (warnedOfRemoval.compareAndSet(false, true)) {
                LOG.warn("{} was removed from its cluster, and no longer takes part in it", peerId);
            }
            obeysShutdownOrder = caughtUp || identity.volume().isEmpty();
            return obeysShutdownOrder;
        }

        @Override
        public long savedCommitIndex() {
            return volume.savedCommitIndex();
        }

        @Override
        public void onDivergence(RaftPeerId leader, String difference) {
            // so that the next start finds the difference too, instead of replacing the entries
            division().ifPresent(volumeSupervisor::saveWatermark);
            processExit.exit(
                    ProcessExit.EXIT_STORAGE,
                    "the log of this node differs from its leader's: " + difference + ". Copy "
                            + identity.dataDirectory() + " first, because it may hold writes that the others lack. If a"
                            + " majority exits like this, stop their leader " + RaftPeers.nodeId(leader)
                            + ", and start them again. Otherwise run gm nodes replace " + identity.nodeId()
                            + " (on Kubernetes: delete its PVC and its pod)");
        }

        @Override
        public InboundReachability reachability() {
            return reachability;
        }

        @Override
        public StateSize capacity() {
            return budget.ownCapacity();
        }

        @Override
        public void onPeerMessage(PeerMessage message) {
            mailbox.deliver(message);
        }

        @Override
        public void onConfiguration(List<RaftPeerId> peers, boolean isCommitted) {
            formation.openIfReached(peers.size());
            if (isCommitted && peers.contains(peerId)) {
                admission.onAdmitted();
            }
        }

        @Override
        public void onLeaderChanged(RaftPeerId leader) {
            ServerParts parts = running;
            if (parts != null) {
                parts.sender.onLeaderChanged(leader);
            }
        }
    }

    /** Returns the root cause, which says what an operator has to fix, for example a full disk. */
    private static Throwable rootCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure : rootCause(cause);
    }

    /** Transfers leadership to another node if this one leads, and stops. Waiting requests are refused. */
    public void stop(Duration timeout) {
        stopping = true;
        watchdog.close();
        ServerParts parts = running;
        if (parts == null || lostVolume().isPresent()) {
            return;
        }
        parts.commit.close();
        if (parts.division.getInfo().isLeader()) {
            LeadershipTransfer.transferToAnyFollower(parts.server, parts.division, timeout);
        }
        volumeSupervisor.saveWatermark(parts.division);
        close(parts);
        scheduler.shutdownNow();
        checks.shutdownNow();
        try {
            if (!scheduler.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    || !checks.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("a retry or a check is still running");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void close(ServerParts parts) {
        // Ratis logs an error for each message that is sent through a closed client.
        mailbox.disconnect();
        try {
            parts.positions.close();
            parts.sender.close();
            parts.server.close();
        } catch (IOException e) {
            LOG.warn("the Raft server did not close cleanly: {}", e.toString());
        }
    }

    // ---- Replica

    @Override
    public CompletableFuture<Result> submit(CommandRequest request) {
        ServerParts parts = running;
        if (parts == null) {
            return notStarted();
        }
        return new FormatGate(this, checked -> submit(checked, parts)).submit(request);
    }

    /**
     * Submits a request. If the cluster seems full, retries once after a barrier, because this node may not have
     * applied a deletion yet.
     */
    private static CompletableFuture<Result> submit(CommandRequest request, ServerParts parts) {
        return parts.commit
                .submit(request)
                .exceptionallyCompose(failure -> failure instanceof ClusterFullException
                        ? parts.reads.barrier().thenCompose(_ -> parts.commit.submit(request))
                        : CompletableFuture.failedFuture(failure));
    }

    @Override
    public Map<String, CompletableFuture<Optional<FormatSupport>>> queryFormatSupport(Duration timeout) {
        ServerParts parts = running;
        return parts == null ? Map.of() : new PeerFormatQuery(parts.division, parts.positions).queryAll(timeout);
    }

    /** @throws UnavailableException if the server has not started yet */
    public NewPeerQuery newPeerQuery() {
        ServerParts parts = requireStarted();
        return new NewPeerQuery(parts.division, parts.positions, budget, scheduler);
    }

    private ServerParts requireStarted() {
        return Optional.ofNullable(running).orElseThrow(() -> new UnavailableException("this node is starting", false));
    }

    public FormatLevelCap formatHold() {
        return formatHold;
    }

    /**
     * Commits a command that this node proposes as the leader of a term. If the node no longer leads in that term, this
     * fails and changes nothing: the next leader decides for itself.
     */
    public CompletableFuture<Result> submitInTerm(long term, Command command) {
        ServerParts parts = running;
        if (parts == null) {
            return notStarted();
        }
        long sequence = leaderBatches.incrementAndGet();
        Batch batch =
                new Batch(leaderOrigin, sequence, sequence, List.of(new CommandRequest(Optional.empty(), command)));
        return parts.sender
                .appendInTerm(term, UnsafeByteOperations.unsafeWrap(EntryCodec.encode(batch)))
                .thenApply(reply ->
                        ResultCodec.decode(reply.results().toByteArray()).getFirst());
    }

    @Override
    public CompletableFuture<Void> barrier() {
        ServerParts parts = running;
        return parts == null ? notStarted() : parts.reads.barrier();
    }

    @Override
    public CompletableFuture<Void> ownWritesApplied() {
        ServerParts parts = running;
        return parts == null ? notStarted() : holder.whenApplied(parts.commit.answeredIndex());
    }

    private static <T> CompletableFuture<T> notStarted() {
        return CompletableFuture.failedFuture(new UnavailableException("this node is starting", false));
    }

    @Override
    public <T> T read(Function<MembershipState, T> reader) {
        return holder.read(reader);
    }

    @Override
    public <T> Optional<T> tryRead(Function<MembershipState, T> reader) {
        return holder.tryRead(reader);
    }

    @Override
    public void addListener(StateListener listener) {
        holder.addListener(listener);
    }

    /** Makes the status include the warnings of the other parts of the node. The supplier must not block. */
    public void setOtherWarnings(Supplier<List<String>> supplier) {
        otherWarnings = supplier;
    }

    @Override
    public RaftStatus status() {
        ServerParts parts = running;
        if (parts == null) {
            return divisionStatus.starting();
        }
        // health checks and event loops call this too, and must not wait for the state
        Optional<RaftState.Contents> contents = holder.tryRead(
                state -> new RaftState.Contents(state.groupCount(), state.memberCount(), state.keyCount()));
        return divisionStatus.of(
                parts.division,
                caughtUp,
                contents.orElse(null),
                volumeSupervisor.loss().or(watchdog::stall).or(floor::stall).orElse(null),
                settlingNodes,
                budget.limits(),
                formation.awaitedPeers(),
                Stream.of(
                                parts.capacities.warning().stream(),
                                RememberingResolver.warning().stream(),
                                QueuedOutput.STANDARD.warning().stream(),
                                otherWarnings.get().stream(),
                                warnings.stream())
                        .flatMap(Function.identity())
                        .toList());
    }

    @Override
    public boolean isReachable() {
        // a leader always counts as reachable: otherwise nodes that start together could all wait for each other
        return reachability.isReachable() || role().isLeader();
    }

    @Override
    public CompletableFuture<Boolean> isElecting() {
        ServerParts parts = running;
        return parts == null ? notStarted() : new DivisionReadPeers(parts.division, parts.positions).areElecting();
    }

    @Override
    public Optional<String> lostVolume() {
        return volumeSupervisor.loss().map(RaftState.Stall::reason);
    }

    /** Starts serving clients if the configuration has this many peers, even if the node was formed for more. */
    public void acceptClusterSize(int peers) {
        division()
                .ifPresent(division -> formation.openIfReached(
                        division.getRaftConf().getCurrentPeers().size(), peers));
    }

    /** Sets the nodes that {@link #status} reports as settling. */
    public void setSettlingNodes(List<String> nodeIds) {
        settlingNodes = nodeIds;
    }

    /** Returns the part of {@link #status} that is needed many times a second. */
    public RaftRole role() {
        ServerParts parts = running;
        return parts == null ? RaftRole.NONE : DivisionStatus.roleOf(parts.division, caughtUp);
    }

    @Override
    public boolean isReady() {
        return role().ready();
    }

    @Override
    public boolean servesClients() {
        return formation.isOpen() && epochReached && floor.isOpen();
    }

    /** Records that one of the node's loops has run, and how soon it should run again. */
    public void recordLoopIteration(Subsystem loop, Duration period) {
        watchdog.recordLoopIteration(loop, period);
    }

    /** Returns this node as a peer, whether or not it is in the configuration. */
    public RaftState.Peer self() {
        return RaftPeers.peer(RaftPeers.peer(identity.self()));
    }

    /** Returns what this node, as the leader, knows about each follower, by nodeId; empty if it does not lead. */
    public Map<String, DivisionStatus.Follower> knownFollowers() {
        return division().map(DivisionStatus::knownFollowers).orElse(Map.of());
    }

    /** Returns the commit index as far as this node knows; -1 before the server has started. */
    public long commitIndex() {
        return division()
                .map(division -> division.getRaftLog().getLastCommittedIndex())
                .orElse(-1L);
    }

    /** Returns the nodeIds of the configuration. */
    public Set<String> configuredNodes() {
        return division()
                .map(division -> division.getRaftConf().getAllPeers().stream()
                        .map(peer -> RaftPeers.nodeId(peer.getId()))
                        .collect(Collectors.toSet()))
                .orElse(Set.of());
    }

    public PeerMailbox mailbox() {
        return mailbox;
    }

    /**
     * Stops this node. After a restart, it continues as the only peer of its cluster. The caller must make sure that
     * the other nodes are gone for good.
     *
     * @throws RefusedException if a node leads, or becomes the leader in the next three seconds
     * @throws IOException if that can't be written to the volume; the node stops in this case too
     */
    public synchronized RaftState recover(long recoveryEpoch) throws IOException, InterruptedException {
        ServerParts parts = running;
        VolumeMetadata own = identity.volume().orElseThrow();
        if (parts == null || stopping) {
            throw new UnavailableException("this node is starting or stopping", false);
        }
        for (int polls = 0; polls < LEADER_POLLS; polls++) {
            Optional<String> leader = status().leaderNodeId();
            if (leader.isPresent()) {
                throw new RefusedException(leader.get() + " leads, so the cluster has a majority");
            }
            Thread.sleep(RETRY_MILLIS);
        }
        stopping = true;
        processExit.exitAfter(
                RECOVERY_TIMEOUT,
                "the recovery did not finish within " + RECOVERY_TIMEOUT.toMinutes()
                        + " minutes: check the disk, restart this node, and run gm recover again");
        RaftState state = status().state();
        try {
            parts.commit.close();
            // without a leader nothing is appended
            long lastIndex = parts.division.getRaftLog().getNextIndex() - 1;
            parts.server.close();
            long provenIncarnation =
                    Math.max(committedIncarnation.highest(), holder.read(MembershipState::lastIncarnation));
            own.saveRecovery(new RecoveryRecord(recoveryEpoch, lastIndex, provenIncarnation), identity.dataDirectory());
            return state;
        } finally {
            processExit.exitAfter(
                    EXIT_DELAY,
                    "this node stops, to continue alone in recovery epoch " + recoveryEpoch + ": restart it");
        }
    }

    /**
     * Stops this node, if its cluster confirms that it was removed. After a restart, it is a new peer that waits to be
     * formed.
     *
     * @throws IOException if that can't be written to the volume; the node stops in this case too
     * @see ResetCheck#run
     */
    public synchronized void reset(List<RaftState.Peer> configuration, long stateBytes) throws IOException {
        ServerParts parts = running;
        if (parts == null || stopping) {
            throw new UnavailableException("this node is starting or stopping", false);
        }
        ResetCheck check = new ResetCheck(identity, tls);
        check.run(configuration, stateBytes);
        stopping = true;
        String outcome = "the reset of " + peerId + " did not finish: restart this node";
        processExit.exitAfter(RECOVERY_TIMEOUT, outcome);
        try {
            watchdog.close();
            parts.commit.close();
            parts.server.close();
            // Somebody may have added this peer since the first check. Now that its server is closed, nobody can.
            check.run(configuration, stateBytes);
            RetainedData.beginReset(identity.dataDirectory());
            outcome = peerId + " was reset, and this node stops to continue as a new peer: restart it";
        } finally {
            processExit.exitAfter(EXIT_DELAY, outcome);
        }
    }

    // ---- for administration and metrics

    public Optional<RaftServer> server() {
        return Optional.ofNullable(running).map(ServerParts::server);
    }

    public Optional<RaftServer.Division> division() {
        return Optional.ofNullable(running).map(ServerParts::division);
    }

    /** Returns the statistics of group commit; empty before the start. */
    public Optional<CommitStats> commitStats() {
        return Optional.ofNullable(running).map(parts -> parts.commit.stats());
    }
}
