package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.Promises;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One agent: its lease and its lead, and the parts that decide everything else. Each change of state is one line of
 * output.
 *
 * <p>Call {@link #advanceTo} before anything else, each time. So nobody is told that the member holds a lease that has ended,
 * and after a pause {@code fenced} is the first line. Then give it an input, or ask one of its parts what to do next. If
 * there is nothing to do, ask again after a change of the {@link #version}, or after {@link #waitNanos}.
 *
 * <p>Not thread-safe. Whatever it calls must return at once.
 */
public class AgentState {
    /** A change of the state. The number increases by one each time. */
    public record Change(long number, MemberState state, long incarnation) {}

    private static final int MAX_RECENT = 16;

    final AgentSettings settings;
    final RuleFactory factory;
    final AgentLog log;
    final WakeupTimer timer = new WakeupTimer();

    private final Consumer<String> lines;
    private final ApplicationState application;
    private final ReaderRegistry readers;
    private final ApplicationPresence presence;
    private final MemberShards shards;
    private final MemberLifecycle lifecycle;
    private final CommandController commands;
    private final HealthCheckScheduler healthCheck;
    private final PodProbes probes;
    private final PreStopHooks hooks;
    private final RolloutTrial trial;
    private final LeaseRelease leaseRelease;
    private final AvailabilityReporter availability;
    private final GracefulShutdown shutdown;

    private MemberState state = MemberState.JOINING;
    private final Deque<Change> recent = new ArrayDeque<>(List.of(new Change(0, state, 0)));
    private UUID instance;
    private long incarnation;

    /** From the admission to the end of this incarnation, whatever the lease says. */
    private boolean isAdmitted;

    /** The last incarnation that has left the view. */
    private long lostIncarnation;

    private long view;
    private String monitor = "";
    private ApplicationLease lease = new ApplicationLease();

    /** As last heard. It holds for the next membership too. */
    private boolean drained;

    private @Nullable DatagramPath heartbeatPath;
    private Candidacy candidacy = new Candidacy(0, new Promises());

    /** The token in the last line about the lead, if that said "leading"; otherwise 0. */
    private long printedToken;

    @SuppressWarnings("NullAway") // the parts only store this object
    public AgentState(
            AgentSettings settings, RuleFactory factory, Consumer<String> lines, AgentLog log, long nowNanos) {
        this.settings = settings;
        this.factory = factory;
        this.lines = lines;
        this.log = log;
        timer.advanceTo(nowNanos);
        instance = factory.newInstance();
        application = new ApplicationState(this);
        readers = new ReaderRegistry(this);
        presence = new ApplicationPresence(this);
        shards = new MemberShards(this);
        lifecycle = new MemberLifecycle(this);
        commands = CommandController.of(this);
        healthCheck = new HealthCheckScheduler(this);
        probes = new PodProbes(this);
        hooks = new PreStopHooks(this);
        trial = new RolloutTrial(this);
        leaseRelease = factory.leaseRelease(this);
        availability = new AvailabilityReporter(this);
        shutdown = factory.shutdown(this);
    }

    // ---- time

    /** Carries out what the passing of time calls for. */
    public final void advanceTo(long nowNanos) {
        timer.advanceTo(nowNanos);
        onTick();
    }

    protected void onTick() {
        if (leaseEnd().filter(timer::isDueElseWake).isPresent()) {
            changeState(MemberState.FENCED, "");
        }
        renewLease();
        lifecycle.onTick();
        presence.onTick();
        shutdown.onTick();
    }

    private void renewLease() {
        if (lease.renew(timer, application.stopAheadNanos())) {
            if (state == MemberState.FENCED) {
                lifecycle.onLeaseRegained();
            }
            if (state != MemberState.MEMBER) {
                changeState(MemberState.MEMBER, admission());
            }
            publish();
        }
    }

    /** Changes if anybody may have something new to do. */
    public long version() {
        return timer.version();
    }

    /** How long the answers given since {@link #advanceTo} hold, if there is no input. */
    public long waitNanos() {
        return timer.waitNanos();
    }

    // ---- the parts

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

    public GracefulShutdown shutdown() {
        return shutdown;
    }

    /** The lead of the present incarnation. */
    public Candidacy candidacy() {
        return candidacy;
    }

    // ---- the state

    /** For the agent's own use. What the application is told comes from the {@link #readers}. */
    public MemberSnapshot snapshot() {
        return new MemberSnapshot(
                state,
                instance,
                incarnation,
                candidacy.token(),
                leads(),
                view,
                lease.endsNanos(),
                heartbeatPath,
                timer.now());
    }

    private boolean leads() {
        return leaseEnd().isPresent() && candidacy.leads();
    }

    /** Empty unless a lease is running. */
    public Optional<Long> leaseEnd() {
        return Optional.ofNullable(state == MemberState.MEMBER ? lease.endsNanos() : null);
    }

    ApplicationLease lease() {
        return lease;
    }

    /** The goodbye that can follow if the lease is not renewed; empty unless that is soon, in a group that outlasts. */
    Optional<LeaseRelease.PromiseRecord> earlyRelease() {
        return lease.isShort(timer.now(), application.stopAheadNanos())
                ? Optional.of(leaseRelease.afterLease())
                : Optional.empty();
    }

    boolean isDrained() {
        return drained;
    }

    /** Whether the successors of this incarnation may have begun. */
    boolean hasLost(long oneIncarnation) {
        return oneIncarnation == lostIncarnation;
    }

    /**
     * @param number negative to get the last change, whatever it is
     * @return the following changes in order, or only the newest if there are many
     */
    public List<Change> changesAfter(long number) {
        return number < 0
                ? List.of(recent.getLast())
                : recent.stream().filter(change -> change.number > number).toList();
    }

    /** Ends the lead for the present token, without waiting for a view. */
    public void stepDown() {
        candidacy.stepDown();
        publish();
    }

    // ---- heartbeats

    /**
     * Notes the view number in a heartbeat. Call this before {@link #onConfirmation}, because the number may show that the
     * agent's beliefs are void.
     *
     * @param position of the last change of the member's own state; 0 if this heartbeat does not say
     * @param intervalNanos between heartbeats; 0 if this one does not say
     */
    public void onHeartbeat(long ofIncarnation, long number, long position, long intervalNanos) {
        if (ofIncarnation == incarnation) {
            view = Math.max(view, number);
            candidacy.heardOf(number);
            application.onPing(intervalNanos);
            lifecycle.watch().ifPresent(watch -> watch.onHeartbeat(number, position, intervalNanos));
            publish();
        }
    }

    /** Notes the fingerprint in a ping. */
    public void onPing(long ofIncarnation, long fingerprint, long intervalNanos, DatagramPath path) {
        lifecycle
                .watch()
                .filter(_ -> ofIncarnation == incarnation)
                .ifPresent(watch -> watch.onPing(fingerprint, intervalNanos, path));
    }

    /** Extends the lease of this incarnation after a confirmation that arrived by this path. */
    public void onConfirmation(long ofIncarnation, long endsNanos, DatagramPath path) {
        if (!isAdmitted || incarnation != ofIncarnation || endsNanos - timer.now() <= 0) {
            return;
        }
        lease.onGranted(endsNanos);
        leaseRelease.onLeaseGranted(endsNanos);
        heartbeatPath = path;
        lifecycle.watch().ifPresent(watch -> watch.lag.leaseEndsAt(endsNanos, timer.now()));
        renewLease();
        publish();
    }

    // ---- the membership

    void onJoining(UUID newInstance) {
        endLease();
        instance = newInstance;
        changeState(MemberState.JOINING, "");
    }

    void onAdmitted(long newIncarnation, long firstView, String newMonitor, boolean outlasts) {
        endLease();
        isAdmitted = true;
        state = MemberState.JOINING;
        incarnation = newIncarnation;
        view = firstView;
        monitor = newMonitor;
        candidacy = factory.candidacy(newIncarnation, settings.role());
        candidacy.checked(application.isPassing());
        shards.onAdmitted();
        leaseRelease.onAdmitted();
        presence.onAdmitted();
        onListed(outlasts, false);
        if (settings.isLeased()) {
            print("admitted", " incarnation " + incarnation + admission());
        } else {
            changeState(MemberState.MEMBER, admission());
        }
    }

    /**
     * @param leads whether the view names this member as its leader
     * @param own the member's entry; null if it has not changed
     */
    void onView(long number, boolean leads, GroupEvent.@Nullable MemberEntry own) {
        view = Math.max(view, number);
        if (own != null) {
            drained = own.drained();
            onListed(own.outlasts(), own.revoked());
            candidacy.listed(drained || lease.isRevoked(), own.ready(), own.order());
            if (own.terminating()) {
                shutdown.onPodTerminating();
            }
            if (own.yields()) {
                candidacy.resign(own.order(), timer.now());
            }
        }
        candidacy.saw(number, leads);
        application.onView(leads);
        publish();
    }

    private void onListed(boolean outlasts, boolean revoked) {
        boolean wasRevoked = lease.isRevoked();
        lease.onListed(outlasts && settings.isLeased(), revoked);
        if (lease.outlasts()) {
            leaseRelease.onGroupOutlasts();
        }
        if (lease.isRevoked() && !wasRevoked) {
            log.warn("the nodes have revoked the membership, so its lease is no longer renewed");
            leaseRelease.schedule(leaseRelease.afterLease());
        }
    }

    /** The member's entry when it left, of which the agent may not have heard. */
    void onLastEntry(GroupEvent.MemberEntry last) {
        drained = last.drained();
    }

    void onRemoved(long number, String reason) {
        endLease();
        lostIncarnation = incarnation;
        view = number;
        changeState(MemberState.REMOVED, " view " + number + " reason " + reason);
    }

    void onLeft() {
        endLease();
        lostIncarnation = incarnation;
        changeState(MemberState.LEFT, "");
    }

    private void endLease() {
        shards.onMembershipEnded();
        stepDown();
        isAdmitted = false;
        lease = factory.lease();
        heartbeatPath = null;
    }

    // ---- output

    /** Reports a change of the lead, if there is one. */
    void publish() {
        long token = leads() ? candidacy.token() : 0;
        if (token != printedToken && printedToken != 0) {
            print("not-leading", " token " + printedToken);
        }
        if (token != printedToken && token != 0) {
            print("leading", " token " + token);
        }
        printedToken = token;
        timer.signalChange();
    }

    private String admission() {
        return " view " + view + " monitor " + monitor;
    }

    private void changeState(MemberState next, String more) {
        state = next;
        recent.add(new Change(recent.getLast().number + 1, next, incarnation));
        if (recent.size() > MAX_RECENT) {
            recent.remove();
        }
        print(
                next.word(),
                (incarnation == 0 || next == MemberState.JOINING ? "" : " incarnation " + incarnation) + more);
        publish();
    }

    void print(String word, String more) {
        lines.accept(word + " " + settings.memberName() + more);
    }
}
