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
 * <p>Call {@link #at} before anything else, each time. So nobody is told that the member holds a lease that has ended,
 * and after a pause {@code fenced} is the first line. Then give it an input, or ask one of its parts what to do next. If
 * there is nothing to do, ask again after a change of the {@link #version}, or after {@link #waitNanos}.
 *
 * <p>Not thread-safe. Whatever it calls must return at once.
 */
public class AgentState {
    /** A change of the state. The number increases by one each time. */
    public record Change(long number, MemberState state, long incarnation) {}

    private static final int MAX_RECENT = 16;

    final Settings settings;
    final AgentParts parts;
    final Remarks remarks;
    final Agenda agenda = new Agenda();

    private final Consumer<String> lines;
    private final ApplicationState application;
    private final Readers readers;
    private final PodApplication podApplication;
    private final OwnShards shards;
    private final Life life;
    private final Commands commands;
    private final Check check;
    private final PodProbes probes;
    private final PreStopHooks hooks;
    private final Trial trial;
    private final LateGoodbyes goodbyes;
    private final OwnAvailability availability;
    private final Shutdown shutdown;

    private MemberState state = MemberState.JOINING;
    private final Deque<Change> recent = new ArrayDeque<>(List.of(new Change(0, state, 0)));
    private UUID instance;
    private long incarnation;

    /** From the admission to the end of this incarnation, whatever the lease says. */
    private boolean holds;

    /** The last incarnation that has left the view. */
    private long lost;

    private long view;
    private String monitor = "";
    private OwnLease lease = new OwnLease();

    /** As last heard. It holds for the next membership too. */
    private boolean drained;

    private @Nullable DatagramPath heartbeatPath;
    private Candidacy candidacy = new Candidacy(0, new Promises());

    /** The token in the last line about the lead, if that said "leading"; otherwise 0. */
    private long toldToken;

    @SuppressWarnings("NullAway") // the parts only store this object
    public AgentState(Settings settings, AgentParts parts, Consumer<String> lines, Remarks remarks, long nowNanos) {
        this.settings = settings;
        this.parts = parts;
        this.lines = lines;
        this.remarks = remarks;
        agenda.begin(nowNanos);
        instance = parts.instance();
        application = new ApplicationState(this);
        readers = new Readers(this);
        podApplication = new PodApplication(this);
        shards = new OwnShards(this);
        life = new Life(this);
        commands = Commands.of(this);
        check = new Check(this);
        probes = new PodProbes(this);
        hooks = new PreStopHooks(this);
        trial = new Trial(this);
        goodbyes = parts.goodbyes(this);
        availability = new OwnAvailability(this);
        shutdown = parts.shutdown(this);
    }

    // ---- time

    /** Carries out what the passing of time calls for. */
    public final void at(long nowNanos) {
        agenda.begin(nowNanos);
        catchUp();
    }

    protected void catchUp() {
        if (leaseEnd().filter(agenda::hasReached).isPresent()) {
            change(MemberState.FENCED, "");
        }
        renewLease();
        life.guard();
        podApplication.guard();
        shutdown.guard();
    }

    private void renewLease() {
        if (lease.renew(agenda, application.leadTimeNanos())) {
            if (state == MemberState.FENCED) {
                life.leaseRegained();
            }
            if (state != MemberState.MEMBER) {
                change(MemberState.MEMBER, admission());
            }
            publish();
        }
    }

    /** Changes if anybody may have something new to do. */
    public long version() {
        return agenda.version();
    }

    /** How long the answers given since {@link #at} hold, if there is no input. */
    public long waitNanos() {
        return agenda.waitNanos();
    }

    // ---- the parts

    public ApplicationState application() {
        return application;
    }

    public Readers readers() {
        return readers;
    }

    public PodApplication podApplication() {
        return podApplication;
    }

    public OwnShards shards() {
        return shards;
    }

    public Life life() {
        return life;
    }

    public Commands commands() {
        return commands;
    }

    public Check check() {
        return check;
    }

    public PodProbes probes() {
        return probes;
    }

    public PreStopHooks hooks() {
        return hooks;
    }

    public Trial trial() {
        return trial;
    }

    public LateGoodbyes goodbyes() {
        return goodbyes;
    }

    public OwnAvailability availability() {
        return availability;
    }

    public Shutdown shutdown() {
        return shutdown;
    }

    /** The lead of the present incarnation. */
    public Candidacy candidacy() {
        return candidacy;
    }

    // ---- the state

    /** For the agent's own use. What the application is told comes from the {@link #readers}. */
    public Self now() {
        return new Self(
                state,
                instance,
                incarnation,
                candidacy.token(),
                leads(),
                view,
                lease.endsNanos(),
                heartbeatPath,
                agenda.now());
    }

    private boolean leads() {
        return leaseEnd().isPresent() && candidacy.leads();
    }

    /** Empty unless a lease is running. */
    public Optional<Long> leaseEnd() {
        return Optional.ofNullable(state == MemberState.MEMBER ? lease.endsNanos() : null);
    }

    OwnLease lease() {
        return lease;
    }

    /** The goodbye that can follow if the lease is not renewed; empty unless that is soon, in a group that outlasts. */
    Optional<LateGoodbyes.Promised> earlyEnd() {
        return lease.isShort(agenda.now(), application.leadTimeNanos())
                ? Optional.of(goodbyes.afterLease())
                : Optional.empty();
    }

    boolean isDrained() {
        return drained;
    }

    /** Whether the successors of this incarnation may have begun. */
    boolean hasLost(long oneIncarnation) {
        return oneIncarnation == lost;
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
     * Notes the view number in a heartbeat. Call this before {@link #confirmed}, because the number may show that the
     * agent's beliefs are void.
     *
     * @param position of the last change of the member's own state; 0 if this heartbeat does not say
     * @param intervalNanos between heartbeats; 0 if this one does not say
     */
    public void heardOf(long ofIncarnation, long number, long position, long intervalNanos) {
        if (ofIncarnation == incarnation) {
            view = Math.max(view, number);
            candidacy.heardOf(number);
            application.pinged(intervalNanos);
            life.following().ifPresent(following -> following.heardOf(number, position, intervalNanos));
            publish();
        }
    }

    /** Notes the fingerprint in a ping. */
    public void pinged(long ofIncarnation, long fingerprint, long intervalNanos, DatagramPath path) {
        life.following()
                .filter(_ -> ofIncarnation == incarnation)
                .ifPresent(following -> following.pinged(fingerprint, intervalNanos, path));
    }

    /** Extends the lease of this incarnation after a confirmation that arrived by this path. */
    public void confirmed(long ofIncarnation, long endsNanos, DatagramPath path) {
        if (!holds || incarnation != ofIncarnation || endsNanos - agenda.now() <= 0) {
            return;
        }
        lease.granted(endsNanos);
        goodbyes.granted(endsNanos);
        heartbeatPath = path;
        life.following().ifPresent(following -> following.lag.leaseEndsAt(endsNanos, agenda.now()));
        renewLease();
        publish();
    }

    // ---- the membership

    void joining(UUID newInstance) {
        endLease();
        instance = newInstance;
        change(MemberState.JOINING, "");
    }

    void admitted(long newIncarnation, long firstView, String newMonitor, boolean outlasts) {
        endLease();
        holds = true;
        state = MemberState.JOINING;
        incarnation = newIncarnation;
        view = firstView;
        monitor = newMonitor;
        candidacy = parts.candidacy(newIncarnation, settings.role());
        candidacy.checked(application.isPassing());
        shards.admitted();
        goodbyes.admitted();
        podApplication.admitted();
        listed(outlasts, false);
        if (settings.isLeased()) {
            line("admitted", " incarnation " + incarnation + admission());
        } else {
            change(MemberState.MEMBER, admission());
        }
    }

    /**
     * @param leads whether the view names this member as its leader
     * @param own the member's entry; null if it has not changed
     */
    void view(long number, boolean leads, GroupEvent.@Nullable Lead own) {
        view = Math.max(view, number);
        if (own != null) {
            drained = own.drained();
            listed(own.outlasts(), own.revoked());
            candidacy.listed(drained || lease.isRevoked(), own.ready(), own.order());
            if (own.terminating()) {
                shutdown.podIsTerminating();
            }
            if (own.yields()) {
                candidacy.resign(own.order(), agenda.now());
            }
        }
        candidacy.saw(number, leads);
        application.saw(leads);
        publish();
    }

    private void listed(boolean outlasts, boolean revoked) {
        boolean wasRevoked = lease.isRevoked();
        lease.listed(outlasts && settings.isLeased(), revoked);
        if (lease.outlasts()) {
            goodbyes.groupOutlasts();
        }
        if (lease.isRevoked() && !wasRevoked) {
            remarks.say("the nodes have revoked the membership, so its lease is no longer renewed");
            goodbyes.plan(goodbyes.afterLease());
        }
    }

    /** The member's entry when it left, of which the agent may not have heard. */
    void wasListed(GroupEvent.Lead last) {
        drained = last.drained();
    }

    void removed(long number, String reason) {
        endLease();
        lost = incarnation;
        view = number;
        change(MemberState.REMOVED, " view " + number + " reason " + reason);
    }

    void left() {
        endLease();
        lost = incarnation;
        change(MemberState.LEFT, "");
    }

    private void endLease() {
        shards.end();
        stepDown();
        holds = false;
        lease = parts.lease();
        heartbeatPath = null;
    }

    // ---- output

    /** Reports a change of the lead, if there is one. */
    void publish() {
        long token = leads() ? candidacy.token() : 0;
        if (token != toldToken && toldToken != 0) {
            line("not-leading", " token " + toldToken);
        }
        if (token != toldToken && token != 0) {
            line("leading", " token " + token);
        }
        toldToken = token;
        agenda.changed();
    }

    private String admission() {
        return " view " + view + " monitor " + monitor;
    }

    private void change(MemberState next, String more) {
        state = next;
        recent.add(new Change(recent.getLast().number + 1, next, incarnation));
        if (recent.size() > MAX_RECENT) {
            recent.remove();
        }
        line(
                next.word(),
                (incarnation == 0 || next == MemberState.JOINING ? "" : " incarnation " + incarnation) + more);
        publish();
    }

    void line(String word, String more) {
        lines.accept(word + " " + settings.memberName() + more);
    }
}
