package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.JoinRetry;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.Machine;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.heartbeat.RunningWork;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.SeatHeartbeats;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.RuleFactory;
import io.groupmembership.sidecar.rules.application.GracefulShutdown;
import io.groupmembership.sidecar.rules.command.CommandController;
import io.groupmembership.sidecar.rules.command.PerShardController;
import io.groupmembership.sidecar.rules.command.Signal;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.health.StandbyCheck;
import io.groupmembership.sidecar.rules.lease.ApplicationLease;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.membership.JoinStage;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.membership.StreamSuspension;
import io.groupmembership.sidecar.rules.output.AgentLog;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.CommandDeadline;
import io.groupmembership.sidecar.rules.promise.Lending;
import io.groupmembership.sidecar.rules.promise.Ownership;
import io.groupmembership.sidecar.rules.reader.JobLocks;
import io.groupmembership.sidecar.rules.reader.PodStopCommand;
import io.groupmembership.sidecar.rules.timing.StreamLag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The shipped agent. Its {@link AgentState} decides everything; this class stands for its threads, its local API and its
 * processes, and {@link AgentCalls} for its connections. Like those threads, it asks the state again only if the version
 * has changed or the time has come.
 */
class Agent extends Client implements MemberLifecycle.Network, AgentLog {
    private static final int MAX_ROUNDS = 200;
    private static final Pattern BACKOFF = Pattern.compile("Joining again in (\\d+) s");

    final SimulatedAgentOptions options;
    final AgentState state;
    final AgentCalls calls;
    final SupervisorModel supervisor;

    /** Whether it knows outages, late goodbyes and lasting drains. Only plans with those have such agents. */
    final boolean isCurrent;

    /** Whether it behaves like an agent of 0.3.0 in a plan for liveness. */
    final boolean isReleased;

    final Parts rules;

    /** Whether nobody can vouch that its work has ended: its machine is lost, or a stop command has failed. */
    boolean needsItsLease;

    /** As in the last event that said so. */
    boolean wasToldDrained;

    /** When the agent has said that it joins again, after the nodes could not reach it. */
    long backoffEndsNanos;

    final List<Application> applications = new ArrayList<>();
    final List<ShardWorker> workers = new ArrayList<>();

    private final Simulation simulation;
    private final World world;

    /** Those whose processes may live. */
    final List<LauncherModel> launchers = new ArrayList<>();

    /** The open requests of the local API. Each answers if it can, and returns whether it is over. */
    private final List<BooleanSupplier> requests = new ArrayList<>();

    /** Whether the work of its shards fails at once, for good. */
    boolean isBroken;

    /** Whether its command has got SIGTERM, and goes on running. */
    boolean shutsDown;

    /** Whether it has ever passed its standby check. */
    boolean hasBeenFit;

    private long unhealthySinceNanos;
    private long dueNanos = Long.MAX_VALUE;
    private boolean healthy = true;
    private long fencedNanos;
    private boolean applicationRuns;

    Agent(Simulation simulation, int place, long number, GroupKey group, String memberId, Clock clock) {
        this(simulation, place, number, group, memberId, clock, Optional.empty());
    }

    /** @param ofPod present in a pod */
    Agent(
            Simulation simulation,
            int place,
            long number,
            GroupKey group,
            String memberId,
            Clock clock,
            Optional<Lending> ofPod) {
        super(simulation, place, number, group, memberId, clock);
        this.simulation = simulation;
        this.world = simulation.world;
        options = simulation.agentOptions.apply(SimulatedAgentOptions.draw(simulation, this, ofPod.isPresent()));
        isReleased = simulation.plan.checksLiveness()
                && new SplittableRandom(simulation.plan.seed() + memberId.hashCode()).nextInt(6) == 0;
        rules = isReleased ? ReleasedRules.ALL : simulation.parts;
        isCurrent = simulation.plan.checksLiveness()
                || (simulation.plan.outlasts()
                        && (simulation.isCalm() || new SplittableRandom(number + 5).nextInt(6) > 0));
        supervisor = new SupervisorModel(simulation, this);
        state = simulation.parts.agentState(options, parts(ofPod.orElseGet(Lending::new)), this, clockNow());
        calls = new AgentCalls(simulation, this);
        if (simulation.hasApplications) {
            addApplications(new SplittableRandom(~number));
        }
    }

    private RuleFactory parts(Lending lending) {
        return new RuleFactory(Machine.UNKNOWN, new SplittableRandom(number + 4)) {
            @Override
            public UUID newInstance() {
                return Agent.this.newInstance();
            }

            @Override
            public Candidacy candidacy(long incarnation, Candidacy.Role role) {
                return isReleased
                        ? rules.checkedCandidacy(incarnation, role)
                        : simulation.newCandidacy(incarnation, role, Agent.this::clockNow);
            }

            @Override
            public Ownership ownership(long nowNanos) {
                return rules.ownership(nowNanos);
            }

            @Override
            public Duration idleStreamTimeout() {
                return simulation.parts.idleTimeout(super.idleStreamTimeout());
            }

            @Override
            protected StreamSuspension streamSuspension() {
                return simulation.parts.streamSuspension(new SplittableRandom(number + 6));
            }

            @Override
            public StreamLag streamLag(long nowNanos) {
                return simulation.parts.streamLag(nowNanos);
            }

            @Override
            public CommandDeadline deadline(long promiseEndsNanos, StopTime time) {
                return simulation.parts.deadline(promiseEndsNanos, time);
            }

            @Override
            protected ApplicationLease lease() {
                return isCurrent
                        ? rules.ownLease()
                        : new ApplicationLease() {
                            @Override
                            protected void onListed(boolean groupOutlasts, boolean isRevoked) {}
                        };
            }

            @Override
            protected LeaseRelease leaseRelease(AgentContext context) {
                return rules.leaseRelease(context);
            }

            @Override
            protected StandbyCheck standbyCheck(AgentContext context, BooleanSupplier hasRuns) {
                return rules.standbyCheck(context, hasRuns);
            }

            @Override
            protected PodStopCommand podStopCommand(AgentContext context) {
                return rules.podStopCommand(context);
            }

            @Override
            protected JobLocks jobs(AgentContext context) {
                return rules.jobs(Agent.this, context);
            }

            @Override
            protected GracefulShutdown shutdown(AgentContext context) {
                return new GracefulShutdown(context) {
                    @Override
                    public boolean begin() {
                        return (simulation.hasJobs || (isCurrent && !isReleased)) && super.begin();
                    }
                };
            }

            @Override
            public Lending lending() {
                return lending;
            }
        };
    }

    /** Beside a command, only a reader with a name is protected. */
    private void addApplications(SplittableRandom random) {
        List<Application.Kind> kinds = List.of(Application.Kind.values());
        if (options.isPod() && options.whileLeader().isPresent()) {
            applications.add(new PodLauncher(simulation, this));
        } else if (simulation.hasJobs && !options.hasDeadlines()) {
            for (int i = 0; i < 3; i++) {
                applications.add(new JobWorker(simulation, this));
            }
        } else if (!options.hasDeadlines()) {
            applications.add(new Application(simulation, this, kinds.get(random.nextInt(3)), true));
        }
        // a supervisor waits for such a reader, which would hide what else it must wait for
        boolean hasReader = options.hasDeadlines() && !simulation.plan.hasAllFeatures();
        // in a plan for liveness, a second reader would hide that the program does not run
        if (hasReader || (random.nextInt(3) == 0 && !simulation.plan.checksLiveness())) {
            Application.Kind kind = kinds.get(random.nextInt(options.hasCommand() ? 1 : 0, 3));
            applications.add(new Application(simulation, this, kind, options.isPod()));
        }
        if (options.perShard().isPresent()) {
            workers.add(new ShardWorker(simulation, this, PerShardController.MAX_SHARDS));
        } else if (simulation.hasShards && hasLease() && options.whileLeader().isEmpty()) {
            int capacity = random.nextInt(5) == 0 ? 2 : Limits.SHARDS;
            for (int left = random.nextInt(4) == 0 ? 2 : 1; left > 0; left--) {
                workers.add(new ShardReader(simulation, this, capacity, random.nextInt(5) > 0));
            }
        }
    }

    @Override
    void start() {
        applications.forEach(Application::die);
        workers.forEach(ShardWorker::die);
        applications.stream().filter(one -> !one.isMain).forEach(Application::start);
        if (!options.isPod() && (!options.hasCommand() || options.hasDeadlines())) {
            startApplication();
        }
        if (isCurrent) {
            state.leaseRelease().begin(ofPredecessor(), supervisor::record);
        }
        if (options.standbyCheck().isPresent() && world.chance(0.5) && !simulation.isCalm()) {
            setHealthy(false);
            world.after(world.between(World.MILLI, 8 * World.SECOND), () -> setHealthy(true));
        }
        update(agent -> agent.lifecycle().begin(this));
        if (options.isLeased() && !hasLease()) {
            pretendToHaveALease();
        }
    }

    Optional<LeaseRelease.PromiseRecord> ofPredecessor() {
        return Optional.empty();
    }

    private void pretendToHaveALease() {
        world.timer(this, world.now() + World.SECOND / 2, this::pretendToHaveALease);
        update(agent ->
                agent.onConfirmation(agent.snapshot().incarnation(), clockNow() + World.SECOND, DatagramPath.UDP));
    }

    // ---- the threads

    /** Call this on one of the agent's threads. */
    void update(Consumer<AgentState> input) {
        if (!alive) {
            return;
        }
        long version = state.version();
        state.advanceTo(clockNow());
        input.accept(state);
        if (state.version() != version) {
            settle();
        }
    }

    /** An input from another process of its machine. */
    void deliverLocalInput(long nanos, Consumer<AgentState> input) {
        world.timer(this, world.now() + nanos, () -> update(input));
    }

    private void settle() {
        long version = -1;
        for (int round = 0; alive && version != state.version(); round++) {
            if (round == MAX_ROUNDS) {
                throw new Violation("busy: the threads of " + name() + " keep waking each other");
            }
            version = state.version();
            state.advanceTo(clockNow());
            calls.sendWhatIsDue();
            requests.removeIf(BooleanSupplier::getAsBoolean);
            if (state.healthCheck().startIfDue()) {
                deliverLocalInput(
                        world.between(World.MILLI, 50 * World.MILLI),
                        agent -> agent.healthCheck().onResult(failure()));
            }
            if (state.standbyCheck().startIfDue()) {
                runStandbyCheck();
            }
            while (alive && state.commands().next().map(this::execute).isPresent()) {
                state.advanceTo(clockNow());
                version = -1;
            }
        }
        MemberSnapshot self = state.snapshot();
        instance = self.instance();
        left = self.state() == MemberState.LEFT;
        wakeAt(Math.max(world.now() + 1, clock.trueTimeOf(clockNow() + state.waitNanos())));
    }

    private void runStandbyCheck() {
        simulation.leadChecks.onStandbyCheck(this);
        Optional<String> failure = healthy ? Optional.empty() : Optional.of("it lags");
        hasBeenFit |= healthy;
        deliverLocalInput(
                world.between(World.MILLI, 300 * World.MILLI),
                agent -> agent.standbyCheck().onResult(failure));
    }

    private void wakeAt(long trueNanos) {
        if (trueNanos < dueNanos) {
            dueNanos = trueNanos;
            world.timer(this, trueNanos, () -> {
                if (dueNanos == trueNanos) {
                    dueNanos = Long.MAX_VALUE;
                    settle();
                }
            });
        }
    }

    // ---- the output

    @Override
    public void warn(String text) {
        BACKOFF.matcher(text)
                .results()
                .forEach(match -> backoffEndsNanos = world.now() + Long.parseLong(match.group(1)) * World.SECOND);
        world.trace(() -> name() + ": " + text);
        fencedNanos = text.startsWith("fenced ") ? clockNow() : fencedNanos;
        if (text.startsWith("fenced ") || text.startsWith("stopping the command, because")) {
            simulation.liveness.ifPresent(liveness -> liveness.harm.onLeaseExpired(this));
        }
        if (state.member()
                .leaseEnd()
                .filter(endNanos -> endNanos - clockNow() <= 0)
                .isPresent()) {
            throw new Violation("output: " + name() + " says '" + text + "' before it says that it is fenced");
        }
    }

    @Override
    public void warnThrottled(String text) {
        warn(text);
    }

    // ---- the membership

    @Override
    public void adopt(long incarnation, Optional<HeartbeatKey> key) {
        if (heartbeat.adopt(incarnation)) {
            simulation.checks.onAdopted(this);
        }
    }

    @Override
    public void stopAnswering() {
        heartbeat.end();
    }

    @Override
    public void repeatJoin(JoinStage.Request join) {
        calls.repeat(join);
    }

    @Override
    MemberSpec withReadiness(MemberSpec plain) {
        MemberSpec spec = options.standbyCheck().isPresent() && simulation.parts.joinsAsUnfit()
                ? plain.withStandbyCheck()
                : plain;
        return switch (options.role()) {
            case UNCHECKED -> spec;
            case LEADS_WHEN_READY -> spec.leadingWhenReady();
            case STANDS_BY -> simulation.parts.nodesKnowStandbys() ? spec.standingBy() : spec.leadingWhenReady();
        };
    }

    /** Whether a node can check its right to this request. */
    boolean isAuthorized(Node node, Command command) {
        return true;
    }

    /** What a node makes of a request to revoke the member that does not say that its work goes on. */
    Command revocationOf(OptionalLong incarnation) {
        return new Command.Revoke(group, memberId, incarnation);
    }

    /** What a node does with a request of this agent. */
    void serve(Node node, Command command, Consumer<Optional<Result>> answer) {
        simulation.raft.propose(node, command, result -> {
            // current agents must do without this
            if (isReleased
                    && simulation.parts.nodesRetryJoins()
                    && command instanceof Command.Join join
                    && JoinRetry.isNeeded(join, result)) {
                simulation.raft.propose(
                        node, new Command.Join(group, join.joiners()), again -> answer.accept(Optional.of(again)));
            } else {
                answer.accept(Optional.of(result));
            }
        });
    }

    @Override
    void onPingAnswered(long incarnation, StateHint news, long intervalNanos) {
        update(agent -> {
            agent.onPing(
                    incarnation, isReleased ? OwnState.NEEDS_STREAM : news.fingerprint(), intervalNanos, host.pingPath);
            agent.onHeartbeat(incarnation, news.view(), news.ownPosition(), intervalNanos);
        });
    }

    @Override
    void expectWork() {
        update(agent -> agent.lifecycle().expectWork());
    }

    @Override
    void onLeaseGranted(Address from, StateHint news, long leaseNanos) {
        if (!hasLease()) {
            return;
        }
        update(agent -> {
            agent.onHeartbeat(from.incarnation(), news.view(), news.ownPosition(), 0);
            agent.application().onLeaseGranted(leaseNanos, from.seat() != SeatHeartbeats.ONLY_SEAT);
            agent.onConfirmation(from.incarnation(), clockNow() + heartbeat.leftNanos(clockNow()), DatagramPath.UDP);
        });
    }

    @Override
    Availability availability() {
        if (!isCurrent || isReleased) {
            return Availability.AVAILABLE;
        }
        update(_ -> {});
        return simulation.parts.availability(state.availability().current());
    }

    @Override
    RunningWork runningWork(Availability availability) {
        return isCurrent && !isReleased
                ? simulation.parts.runningWork(state.availability().runningWork(availability))
                : RunningWork.UNKNOWN;
    }

    @Override
    void checkApi() {
        if (isCurrent && !isReleased) {
            update(agent -> agent.apiCheck().request());
        }
    }

    @Override
    boolean believesItIsMember() {
        return super.believesItIsMember() || hasValidLease();
    }

    @Override
    boolean isStayingOut() {
        return state.snapshot().leaseEndsNanos() == null;
    }

    final boolean hasValidLease() {
        return alive
                && hasLease()
                && state.member()
                        .leaseEnd()
                        .filter(endNanos -> endNanos - clockNow() > 0)
                        .isPresent();
    }

    boolean wasFencedSince(MemberSnapshot then) {
        return fencedNanos - then.atNanos() > 0;
    }

    boolean knowsThatItLeads() {
        return hasValidLease() && state.snapshot().leads();
    }

    void repeatJoin() {
        calls.forgetIdleMoves();
        update(agent -> agent.lifecycle().requestKey());
    }

    void silenceStream() {
        calls.silenceStream();
    }

    // ---- the local API

    /** When the application's present run began, if others start it. */
    OptionalLong startedNanos() {
        return OptionalLong.empty();
    }

    /** Call this within {@link #update}. */
    void hold(BooleanSupplier request) {
        requests.add(request);
        world.timer(this, world.now(), this::settle);
    }

    /** An application asks for no more work. */
    void drainItself() {
        long incarnation = heartbeat.incarnation();
        request(calls.amend(incarnation, new Amendment.Drained(true)), result -> {
            if (result instanceof Result.Amended && incarnation == heartbeat.incarnation()) {
                update(rules -> rules.member().stepDown());
            }
        });
    }

    // ---- the application

    boolean applicationRuns() {
        return applicationRuns;
    }

    void startApplication() {
        applicationRuns = true;
        applications.stream().filter(one -> one.isMain).forEach(Application::start);
        workers.forEach(ShardWorker::start);
    }

    void endApplication() {
        applicationRuns = false;
        applications.stream().filter(one -> one.isMain).forEach(Application::die);
        workers.forEach(ShardWorker::die);
    }

    boolean takesTheLead() {
        return options.whileLeader().isPresent() || !applications.isEmpty();
    }

    boolean isHealthy() {
        return healthy;
    }

    void setHealthy(boolean isHealthy) {
        unhealthySinceNanos = healthy ? world.now() : unhealthySinceNanos;
        healthy = isHealthy;
    }

    boolean wasHealthyAfter(long nanos) {
        return healthy || unhealthySinceNanos >= nanos;
    }

    private Optional<String> failure() {
        return healthy && applicationRuns ? Optional.empty() : Optional.of("it hangs");
    }

    List<LeaderProcess> leaders() {
        List<LeaderProcess> all = new ArrayList<>(applications);
        all.addAll(launchers);
        return all;
    }

    private CommandController.Instruction execute(CommandController.Instruction order) {
        switch (order) {
            case CommandController.Instruction.Start start -> launch(start);
            case CommandController.Instruction.Exit exit -> {
                world.trace(() -> name() + " exits with " + exit.code());
                if (!state.leaseRelease().isLeftToSupervisor()) {
                    supervisor.die();
                }
                die();
            }
        }
        return order;
    }

    private void launch(CommandController.Instruction.Start start) {
        long token = Long.parseLong(start.variables().getOrDefault("GM_FENCING_TOKEN", "0"));
        LauncherModel launcher = new LauncherModel(
                simulation,
                this,
                options.whileLeader().isPresent() ? token : 0,
                start.deadlines(),
                status -> deliverLocalInput(world.delay(), _ -> start.run().onStatus(status)));
        launchers.add(launcher);
        supervisor.runStarts();
        launcher.whenOver(supervisor::runEnded);
        launcher.whenEnded(() -> launchers.remove(launcher));
        start.run().onStarted(launcher);
        if (options.whileLeader().isPresent()) {
            simulation.leadChecks.onToldToLead(launcher);
        } else if (options.perShard().isPresent()) {
            Grant grant = new Grant(
                    Integer.parseInt(Objects.requireNonNull(start.variables().get("GM_SHARD"))), token);
            int count =
                    Integer.parseInt(Objects.requireNonNull(start.variables().get("GM_SHARD_COUNT")));
            launcher.job = grant.shard();
            workers.getFirst().begin(grant, count, Long.MAX_VALUE);
            launcher.whenEnded(() -> workers.getFirst().work.remove(grant));
            if (isBroken) {
                world.after(world.delay(), launcher::crash);
            }
        } else {
            startApplication();
            launcher.whenEnded(this::endApplication);
        }
    }

    /** The first process of one of its commands exits. */
    void crashCommand() {
        launchers.stream().findFirst().ifPresent(LauncherModel::exit);
    }

    void breakShards() {
        isBroken = !workers.isEmpty();
        launchers.stream().filter(_ -> options.perShard().isPresent()).toList().forEach(LauncherModel::crash);
    }

    // ---- the end

    @Override
    void die() {
        boolean wasAlive = alive;
        super.die();
        if (wasAlive && simulation.plan.hasAllFeatures()) {
            List.copyOf(launchers).forEach(LauncherModel::agentIsGone);
            supervisor.poll();
        }
    }

    /** Whether a process relies on this instance's lease, apart from a command that runs on every member. */
    boolean isReliedOn(UUID one) {
        return applications.stream().anyMatch(application -> application.reliesOn(one))
                || (options.hasDeadlines() && one.equals(instance) && !launchers.isEmpty());
    }

    @Override
    void dieWithApplication() {
        supervisor.die();
        List.copyOf(launchers).forEach(LauncherModel::kill);
        applications.forEach(Application::die);
        endApplication();
        die();
    }

    @Override
    void leave() {
        wantsMembership = false;
        deliverLocalInput(0, agent -> agent.commands().onSignal(Signal.TERM));
    }
}
