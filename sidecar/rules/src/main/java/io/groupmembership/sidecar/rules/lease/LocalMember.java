package io.groupmembership.sidecar.rules.lease;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Promises;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import io.groupmembership.sidecar.rules.timing.WakeupTimer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The agent's own member: its state, its incarnation, its lease, and its candidacy for the lead. Each change of the
 * state or of the lead is printed as one line.
 */
public final class LocalMember {

    /** A change of the state. The number increases by one each time. */
    public record Change(long number, MemberState state, long incarnation) {}

    private static final int MAX_RECENT = 16;

    private final AgentSettings settings;
    private final WakeupTimer timer;
    private final Consumer<String> lines;
    private final Supplier<ApplicationLease> newLease;

    private MemberState state = MemberState.JOINING;
    private final Deque<Change> recent = new ArrayDeque<>(List.of(new Change(0, state, 0)));
    private UUID instance;
    private long incarnation;

    /** True from the admission to the end of this incarnation, with or without a valid lease. */
    private boolean isAdmitted;

    /** The last incarnation that has left the view. */
    private long lostIncarnation;

    private long view;
    private String monitor = "";
    private ApplicationLease lease = new ApplicationLease();

    /** Whether the nodes last listed the member as drained. That carries over to the next membership. */
    private boolean drained;

    private boolean hasBeenMember;
    private boolean lacksApplication;
    private boolean isUnfit;

    /** With a standby check, the only token with which the member may lead. */
    private long approvedToken;

    private @Nullable DatagramPath heartbeatPath;
    private Candidacy candidacy = new Candidacy(0, new Promises());

    /** The token in the last line about the lead, if that said "leading"; otherwise 0. */
    private long printedToken;

    public LocalMember(
            AgentSettings settings,
            WakeupTimer timer,
            Consumer<String> lines,
            Supplier<ApplicationLease> newLease,
            UUID instance) {
        this.settings = settings;
        this.timer = timer;
        this.lines = lines;
        this.newLease = newLease;
        this.instance = instance;
        isUnfit = settings.standbyCheck().isPresent();
    }

    /** Returns the state machine that decides whether the current incarnation leads. */
    public Candidacy candidacy() {
        return candidacy;
    }

    /**
     * Returns the current state for the agent's own use. The application gets it from the {@code ReaderRegistry}, which
     * records each promise.
     */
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
        return isChosen() && (settings.standbyCheck().isEmpty() || approvedToken == candidacy.token());
    }

    /** Whether the member leads, or would if its standby check had approved its token. */
    public boolean isChosen() {
        return leaseEnd().isPresent() && candidacy.leads();
    }

    /** Returns when the lease ends; empty if the member has no valid lease. */
    public Optional<Long> leaseEnd() {
        return Optional.ofNullable(state == MemberState.MEMBER ? lease.endsNanos() : null);
    }

    public ApplicationLease lease() {
        return lease;
    }

    public boolean hasBeenMember() {
        return hasBeenMember;
    }

    public boolean isDrained() {
        return drained;
    }

    /** Whether this incarnation has left the view, so that other members may have taken over its work. */
    public boolean hasLost(long oneIncarnation) {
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

    /** Ends the lead for the current token, without waiting for a view. */
    public void stepDown() {
        candidacy.stepDown();
        publish();
    }

    /** Keeps the member out of the line for the lead while no process could use it. */
    public void setLacksApplication(boolean lacks) {
        lacksApplication = lacks;
        updateCandidacy();
    }

    /** Keeps the member out of the line for the lead while it is unfit. */
    public void setUnfit(boolean unfit) {
        isUnfit = unfit;
        updateCandidacy();
    }

    /** Lets a member with a standby check lead with this token. */
    public void approve(long token) {
        approvedToken = token;
        publish();
    }

    private void updateCandidacy() {
        candidacy.lacksApplication(lacksApplication || isUnfit);
        publish();
    }

    // ---- the lease

    /** Fences the member if its lease has ended. */
    public void onTick() {
        if (leaseEnd().filter(timer::isDueElseWake).isPresent()) {
            changeState(MemberState.FENCED, "");
        }
    }

    /** Records a lease that the nodes have granted. Returns false if it has ended, or is for another incarnation. */
    public boolean onConfirmation(long ofIncarnation, long endsNanos, DatagramPath path) {
        if (!isAdmitted || incarnation != ofIncarnation || endsNanos - timer.now() <= 0) {
            return false;
        }
        lease.onGranted(endsNanos);
        heartbeatPath = path;
        return true;
    }

    public void onLeaseRenewed() {
        if (state != MemberState.MEMBER) {
            changeState(MemberState.MEMBER, admission());
        }
        publish();
    }

    // ---- the membership

    public void onViewNumber(long number) {
        view = Math.max(view, number);
    }

    public void onListed(boolean isDrained) {
        drained = isDrained;
    }

    public void onJoining(UUID newInstance) {
        endLease();
        instance = newInstance;
        changeState(MemberState.JOINING, "");
    }

    public void onAdmitted(long newIncarnation, long firstView, String newMonitor, Candidacy newCandidacy) {
        endLease();
        isAdmitted = true;
        state = MemberState.JOINING;
        incarnation = newIncarnation;
        view = firstView;
        monitor = newMonitor;
        candidacy = newCandidacy;
        lacksApplication = false;
        if (settings.standbyCheck().isPresent()) {
            // such a member joins without a token
            candidacy.listed(false, 0);
            candidacy.lacksApplication(isUnfit);
        }
    }

    /** Prints the admission once all parts know of it. A member that needs no lease is a member from now on. */
    public void onAdmissionComplete() {
        if (settings.isLeased()) {
            print("admitted", " incarnation " + incarnation + admission());
        } else {
            changeState(MemberState.MEMBER, admission());
        }
    }

    public void onRemoved(long number, String reason) {
        endLease();
        lostIncarnation = incarnation;
        view = number;
        changeState(MemberState.REMOVED, " view " + number + " reason " + reason);
    }

    public void onLeft() {
        endLease();
        lostIncarnation = incarnation;
        changeState(MemberState.LEFT, "");
    }

    private void endLease() {
        stepDown();
        isAdmitted = false;
        lease = newLease.get();
        heartbeatPath = null;
    }

    // ---- output

    /** Prints a change of the lead, if there is one, and wakes everybody who waits for a change. */
    public void publish() {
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
        hasBeenMember |= next == MemberState.MEMBER;
        recent.add(new Change(recent.getLast().number + 1, next, incarnation));
        if (recent.size() > MAX_RECENT) {
            recent.remove();
        }
        print(
                next.word(),
                (incarnation == 0 || next == MemberState.JOINING ? "" : " incarnation " + incarnation) + more);
        publish();
    }

    public void print(String word, String more) {
        lines.accept(word + " " + settings.memberName() + more);
    }
}
