package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.application.GracefulShutdown;
import io.groupmembership.sidecar.rules.command.CommandController;
import io.groupmembership.sidecar.rules.command.PerShardController;
import io.groupmembership.sidecar.rules.command.WhileLeaderController;
import io.groupmembership.sidecar.rules.command.WhileMemberController;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.health.HealthCheckScheduler;
import io.groupmembership.sidecar.rules.health.StandbyCheck;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.lease.LocalMember;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.membership.ApiCheck;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.membership.UnseenChanges;
import io.groupmembership.sidecar.rules.output.AgentLog;
import io.groupmembership.sidecar.rules.pod.PodProbes;
import io.groupmembership.sidecar.rules.pod.PreStopHooks;
import io.groupmembership.sidecar.rules.pod.RolloutTrial;
import io.groupmembership.sidecar.rules.reader.ApplicationPresence;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import io.groupmembership.sidecar.rules.shard.MemberShards;
import io.groupmembership.sidecar.rules.timing.WakeupTimer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The root of one agent's rules. It creates and connects the parts, and passes the time and the heartbeats to them.
 *
 * <p>Call {@link #advanceTo} before each use. That way, nobody is told that the member holds a lease that has ended,
 * and after a pause {@code fenced} is the first line of output. Then give it an input, or ask one of its parts what to
 * do next. If there is nothing to do, ask again when the {@link #version} has changed, or after {@link #waitNanos}.
 *
 * <p>Not thread-safe. Whatever it calls must return at once.
 */
public class AgentState {

    private final WakeupTimer timer = new WakeupTimer();
    private final LocalMember member;
    private final ApplicationState application;
    private final ReaderRegistry readers;
    private final ApplicationPresence presence;
    private final MemberShards shards;
    private final MemberLifecycle lifecycle;
    private final CommandController commands;
    private final HealthCheckScheduler healthCheck;
    private final StandbyCheck standbyCheck;
    private final PodProbes probes;
    private final PreStopHooks hooks;
    private final RolloutTrial trial;
    private final LeaseRelease leaseRelease;
    private final AvailabilityReporter availability;
    private final ApiCheck apiCheck = new ApiCheck(timer);
    private final GracefulShutdown shutdown;

    @SuppressWarnings("NullAway") // the parts only store the callbacks
    public AgentState(
            AgentSettings settings, RuleFactory factory, Consumer<String> lines, AgentLog log, long nowNanos) {
        timer.advanceTo(nowNanos);
        member = new LocalMember(settings, timer, lines, factory::lease, factory.newInstance());
        AgentContext context = new AgentContext(settings, timer, log, factory, member);

        // these callbacks, and the status of the commands, are the only ways from a lower package to a higher one
        Supplier<Optional<Long>> watched = () -> lifecycle().watchedIncarnation();
        Runnable joinAsNewInstance = () -> lifecycle().joinAsNewInstance();
        Runnable repeatJoin = () -> lifecycle().repeatJoin();
        Runnable expectWork = () -> lifecycle().expectWork();

        leaseRelease = factory.leaseRelease(context);
        shutdown = factory.shutdown(context);
        application = new ApplicationState(context, shutdown);
        presence = new ApplicationPresence(context, watched, joinAsNewInstance, repeatJoin);
        readers = new ReaderRegistry(
                context, application, leaseRelease, presence, factory.jobs(context), factory.podStopCommand(context));
        shards = new MemberShards(context, application, leaseRelease, readers, watched, expectWork);
        lifecycle = new MemberLifecycle(
                context,
                application,
                shutdown,
                leaseRelease,
                readers,
                shards,
                this::commands,
                factory::streamSuspension);
        commands = newCommandController(context);
        hooks = new PreStopHooks(context, application, readers);
        healthCheck = new HealthCheckScheduler(context, application, hooks);
        standbyCheck = factory.standbyCheck(context, commands::hasRuns);
        probes = new PodProbes(settings.probes(), timer, application, hooks);
        trial = new RolloutTrial(context, application, probes);
        availability = new AvailabilityReporter(context, readers, shards, lifecycle, commands, apiCheck);
    }

    private CommandController newCommandController(AgentContext context) {
        if (!context.settings().hasCommand()) {
            return new CommandController(context, application, shutdown, lifecycle);
        }
        if (context.settings().perShard().isPresent()) {
            return new PerShardController(context, application, shutdown, lifecycle, shards);
        }
        return context.settings().whileLeader().isPresent()
                ? new WhileLeaderController(context, application, shutdown, lifecycle, readers)
                : new WhileMemberController(context, application, shutdown, lifecycle);
    }

    // ---- time

    /** Sets the current time, and does whatever has become due. */
    public final void advanceTo(long nowNanos) {
        timer.advanceTo(nowNanos);
        onTick();
    }

    protected void onTick() {
        member.onTick();
        renewLease();
        lifecycle.onTick();
        presence.onTick(readers);
        standbyCheck.onTick();
        application.applyDeferredCheck();
        shutdown.onTick(commands.hasRuns());
    }

    private void renewLease() {
        if (member.lease().renew(timer, application.stopAheadNanos())) {
            if (snapshot().state() == MemberState.FENCED) {
                lifecycle.onLeaseRegained();
            }
            member.onLeaseRenewed();
        }
    }

    /** A counter that changes whenever a part may have something new to do. */
    public long version() {
        return timer.version();
    }

    /** How long the answers given since {@link #advanceTo} hold, if there is no input. */
    public long waitNanos() {
        return timer.waitNanos();
    }

    // ---- the parts

    public LocalMember member() {
        return member;
    }

    public ApplicationState application() {
        return application;
    }

    public ReaderRegistry readers() {
        return readers;
    }

    public ApplicationPresence presence() {
        return presence;
    }

    public MemberShards shards() {
        return shards;
    }

    public MemberLifecycle lifecycle() {
        return lifecycle;
    }

    public CommandController commands() {
        return commands;
    }

    public HealthCheckScheduler healthCheck() {
        return healthCheck;
    }

    public StandbyCheck standbyCheck() {
        return standbyCheck;
    }

    public PodProbes probes() {
        return probes;
    }

    public PreStopHooks hooks() {
        return hooks;
    }

    public RolloutTrial trial() {
        return trial;
    }

    public LeaseRelease leaseRelease() {
        return leaseRelease;
    }

    public AvailabilityReporter availability() {
        return availability;
    }

    public ApiCheck apiCheck() {
        return apiCheck;
    }

    public GracefulShutdown shutdown() {
        return shutdown;
    }

    public MemberSnapshot snapshot() {
        return member.snapshot();
    }

    // ---- heartbeats

    /**
     * Records the view number in a heartbeat. Call this before {@link #onConfirmation}, because the number may show
     * that the cluster was recovered, which voids the membership.
     *
     * @param position the position of the last change of the member's own state
     * @param intervalNanos the time between heartbeats; 0 if this heartbeat does not say
     */
    public void onHeartbeat(long ofIncarnation, long number, long position, long intervalNanos) {
        if (ofIncarnation == snapshot().incarnation()) {
            member.onViewNumber(number);
            member.candidacy().heardOf(number);
            application.onPing(intervalNanos);
            lifecycle.watch().ifPresent(watch -> watch.onHeartbeat(position, intervalNanos));
            member.publish();
        }
    }

    /** Passes on the fingerprint in a ping, which suspends or resumes the event stream. */
    public void onPing(long ofIncarnation, long fingerprint, long intervalNanos, DatagramPath path) {
        if (ofIncarnation == snapshot().incarnation()) {
            lifecycle.watch().ifPresent(watch -> watch.onPing(fingerprint, intervalNanos, path));
        }
    }

    /** Lets an idle member fetch a change that the fingerprint does not show. Call this after {@link #onHeartbeat}. */
    public void checkForChange(long ofIncarnation, UnseenChanges.Ping ping) {
        if (ofIncarnation == snapshot().incarnation()) {
            lifecycle.watch().ifPresent(watch -> watch.checkForChange(ping));
        }
    }

    /** Extends the lease of this incarnation after a confirmation that arrived by this path. */
    public void onConfirmation(long ofIncarnation, long endsNanos, DatagramPath path) {
        if (member.onConfirmation(ofIncarnation, endsNanos, path)) {
            leaseRelease.onLeaseGranted(endsNanos);
            lifecycle.watch().ifPresent(watch -> watch.onLeaseGranted(endsNanos));
            renewLease();
            member.publish();
        }
    }
}
