package io.groupmembership.sidecar.rules.reader;

import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Lending;
import io.groupmembership.sidecar.rules.promise.Promises;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Answers the readers of the local API, and keeps track of what they were promised. A reader is a process of the
 * application that asks the agent whether its member leads.
 */
public final class ReaderRegistry extends AgentContextSupport {
    /** How often a reader whose answer is withheld must ask again. Its requests make the nodes check its pod. */
    public static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final Duration NEW_LAUNCHER_AGE = Duration.ofSeconds(3);

    /**
     * What a reader is told.
     *
     * @param receipt what a named reader should send once it has stopped leading
     * @param graceEndsNanos for the launcher in a pod: when a command that has lost the lead gets SIGKILL. Empty if it
     *     gets no grace time, or no more
     */
    public record Answer(MemberSnapshot self, OptionalLong receipt, StopTime stopTime, OptionalLong graceEndsNanos) {
        /**
         * The fields whose change causes an event. A change of any other, such as the view, waits for the next event.
         */
        private List<?> eventFields() {
            return List.of(
                    self.state(),
                    self.token(),
                    self.leads(),
                    Optional.ofNullable(self.leaseEndsNanos()),
                    receipt,
                    stopTime);
        }
    }

    /**
     * What a named reader does with the lead.
     *
     * @param job present if only one reader with this job may lead at a time
     * @param wantsGrace whether a handover waits for its acknowledgement for the grace time
     */
    public record Work(Optional<String> job, boolean wantsGrace) {
        public static final Work UNKNOWN = new Work(Optional.empty(), false);
    }

    private final Lending lending;

    private final ApplicationState application;
    private final LeaseRelease leaseRelease;
    private final ApplicationPresence presence;
    private final JobLocks jobs;
    private final PodStopCommand stopCommand;

    /** The last token whose readers have got a grace time. A reader that reconnects does not get another one. */
    private long graceToken;

    private long workStopsByNanos;

    /** The name of the launcher that has connected last. A pod with a stop command has only one at a time. */
    private Optional<String> lastLauncher = Optional.empty();

    /** The latest stream of each named reader, while it is open. */
    private final Map<String, Reader> connected = new HashMap<>();

    /** The streams and the waiting requests that are open, with or without a name. */
    private final Set<Reader> waiting = new HashSet<>();

    public ReaderRegistry(
            AgentContext context,
            ApplicationState application,
            LeaseRelease leaseRelease,
            ApplicationPresence presence,
            JobLocks jobs,
            PodStopCommand stopCommand) {
        super(context);
        this.application = application;
        this.leaseRelease = leaseRelease;
        this.presence = presence;
        this.jobs = jobs;
        this.stopCommand = stopCommand;
        this.lending = factory.lending();
    }

    /**
     * Begins a request or a stream. It ends an earlier stream with the same name.
     *
     * @param name {@link Promises#UNNAMED} if it has none
     * @param startedNanos when the reader's run of the application started, by the boot clock
     */
    public Reader open(String name, OptionalLong startedNanos) {
        return open(name, startedNanos, Work.UNKNOWN);
    }

    public Reader open(String name, OptionalLong startedNanos, Work work) {
        application.onLeadPolled();
        Reader reader = new Reader(name, startedNanos, work);
        if (!name.equals(Promises.UNNAMED)) {
            end(connected.put(name, reader));
            if (settings.launchers() > 0) {
                timer.signalChange();
            }
        }
        return reader;
    }

    /** Records that the reader has stopped leading. Returns false if it still has a promise. */
    public boolean acknowledge(String name, long receipt) {
        timer.signalChange();
        return member.candidacy().acknowledged(name, receipt, timer.now());
    }

    /** Ends the stream and the promise of a reader that has stopped for good. */
    public void close(String name) {
        end(connected.remove(name));
        member.candidacy().closed(name);
        timer.signalChange();
    }

    /** Called when no process of the command is left. That ends the promises to those processes too. */
    public void onApplicationEnded() {
        member.candidacy().applicationEnded(connected.keySet());
    }

    /** Called when the nodes have accepted the join that was requested at this time. */
    public void onAdmitted(long requestedNanos) {
        lending.accepted(requestedNanos);
        presence.onAdmitted();
    }

    /** Called when the nodes have bound the incarnation to one run of the pod's application. */
    public void onBoundToRun() {
        lending.bound(timer.now());
    }

    /** Whether the application waits for the lead: it is connected, it polls, or it has ended and may come back. */
    public boolean wantLead() {
        return !connected.isEmpty() || !waiting.isEmpty() || presence.isMissing() || application.pollsForLead();
    }

    /** Whether a launcher has not yet confirmed the end of a run that has lost the lead. */
    public boolean isLauncherStopping() {
        return connected.values().stream()
                .anyMatch(reader -> reader.belongsToLauncher
                        && member.candidacy()
                                .toAcknowledge(reader.name, timer.now())
                                .isPresent());
    }

    /** Whether the pod's launcher has a promise, so that its stop command may not have succeeded yet. */
    public boolean isStopCommandDue() {
        return lastLauncher.filter(stopCommand::isDue).isPresent();
    }

    /**
     * Whether a join must wait, as {@link PodStopCommand} explains.
     *
     * @param isMember whether the join repeats that of the current membership
     */
    public boolean mustDelayJoin(boolean isMember) {
        return lastLauncher.filter(connected::containsKey).isEmpty()
                && (isMember ? isStopCommandDue() : stopCommand.mayBeDueFromEarlier());
    }

    public boolean hasAllLaunchers() {
        return connected.size() >= settings.launchers();
    }

    /** Whether the container of a command that runs only on the leader has just started. */
    public boolean hasNewLauncher() {
        return settings.launchers() > 0
                && connected.values().stream()
                        .flatMapToLong(reader -> reader.startedNanos.stream())
                        .anyMatch(started -> timer.since(started).compareTo(NEW_LAUNCHER_AGE) < 0);
    }

    public Candidacy.Goodbye leaveMode(boolean applicationEnded) {
        return member.candidacy().goodbye(applicationEnded, connected.keySet(), timer.now());
    }

    /** Counts the named readers that are connected, and may use this incarnation. */
    long countCurrent(boolean onlyLaunchers) {
        return connected.values().stream()
                .filter(reader -> (reader.belongsToLauncher || !onlyLaunchers) && isCurrent(reader.startedNanos))
                .count();
    }

    private boolean isCurrent(OptionalLong startedNanos) {
        return !settings.isSidecar() || startedNanos.isEmpty() || lending.mayHave(startedNanos.getAsLong());
    }

    /**
     * Returns whether a process must not learn the current incarnation, as {@link Lending} defines it. Also reports the
     * request to the {@link ApplicationPresence}, which may make the member join again.
     */
    public boolean checkWithheld(OptionalLong startedNanos) {
        if (isCurrent(startedNanos)) {
            presence.onRequest();
            return false;
        }
        presence.onRequestOfLaterProcess(startedNanos.getAsLong(), lending.isLeftToNodes(startedNanos.getAsLong()));
        timer.wakeIn(POLL_INTERVAL.toNanos());
        return true;
    }

    private Optional<String> connectedJob(String name) {
        return Optional.ofNullable(connected.get(name)).flatMap(reader -> reader.work.job);
    }

    private void end(@Nullable Reader reader) {
        if (reader != null) {
            reader.ended = true;
            timer.signalChange();
        }
    }

    /** One request or stream of a reader. */
    public final class Reader {
        private final String name;
        private final OptionalLong startedNanos;
        private final Work work;
        private boolean ended;
        private boolean belongsToLauncher;
        private List<?> lastSent = List.of();
        private OptionalLong graceEndsNanos = OptionalLong.empty();

        private Reader(String name, OptionalLong startedNanos, Work work) {
            this.work = work;
            this.name = name;
            this.startedNanos = startedNanos;
        }

        /** Records that the request stays open until {@link #onDisconnected} is called. */
        public void onWaiting() {
            waiting.add(this);
        }

        public boolean hasEnded() {
            return ended;
        }

        /**
         * Returns the reader's current answer, which is a promise if the member leads; empty once the reader has ended.
         */
        public Optional<Answer> answer() {
            return answer(false);
        }

        /**
         * Returns the next event of a stream: the current answer, if it differs from the last one.
         *
         * @param isLauncher whether to hold the lead while the reader's command uses its grace time
         */
        public Optional<Answer> nextEvent(boolean isLauncher) {
            if (isLauncher && !belongsToLauncher && !ended) {
                lastLauncher = Optional.of(name);
if (stopCommand.mayBeDueFromEarlier()) {
timer.signalChange();
}
            }
            belongsToLauncher = isLauncher;
            Optional<Answer> event =
                    answer(isLauncher).filter(answer -> !answer.eventFields().equals(lastSent));
            event.ifPresent(answer -> lastSent = answer.eventFields());
            return event;
        }

        private Optional<Answer> answer(boolean isLauncher) {
            if (ended) {
                return Optional.empty();
            }
            StopTime time = stopCommand.reserveIn(application.stopTime());
            if (checkWithheld(startedNanos)) {
                return Optional.of(
                        new Answer(member.snapshot().withheld(), OptionalLong.empty(), time, OptionalLong.empty()));
            }
            MemberSnapshot self = member.snapshot();
            leaseRelease.recordPromise();
            if (self.leads() && !promiseLead()) {
                self = self.withoutLead();
            }
            if (work.wantsGrace) {
                holdForWork(self);
            }
            // before the receipt, because a longer promise has another one
            OptionalLong killAtNanos = isLauncher ? holdForGrace(self, time) : OptionalLong.empty();
            OptionalLong receipt = name.equals(Promises.UNNAMED)
                    ? OptionalLong.empty()
                    : member.candidacy().toAcknowledge(name, self.atNanos());
            return Optional.of(new Answer(self, receipt, time, killAtNanos));
        }

        /** Promises the lead until the lease ends. Returns false if another reader has the job. */
        private boolean promiseLead() {
            long untilNanos = member.leaseEnd().orElseThrow();
            if (work.job.isPresent()) {
                return jobs.grant(work.job.get(), name, untilNanos, ReaderRegistry.this::connectedJob);
            }
            member.candidacy().promise(name, untilNanos, timer.now());
            return true;
        }

        /** Holds a retired token for the grace time, as far as the lease reaches. */
        private void holdForWork(MemberSnapshot self) {
            if (member.candidacy().toAcknowledge(name, self.atNanos()).isEmpty()) {
                return;
            }
            if (graceToken != self.token()) {
                graceToken = self.token();
                workStopsByNanos = timer.after(application.grace());
            }
            member.leaseEnd()
                    .ifPresent(endNanos ->
                            member.candidacy().prolong(name, Math.min(endNanos, workStopsByNanos), self.atNanos()));
        }

        private OptionalLong holdForGrace(MemberSnapshot self, StopTime time) {
            if (self.leads()) {
                graceEndsNanos = OptionalLong.empty();
                return graceEndsNanos;
            }
            long graceNanos = application.grace().toNanos();
            long lastNanos = graceEndsNanos.orElse(self.atNanos() + (graceNanos > time.nanos() ? graceNanos : 0));
            graceEndsNanos = OptionalLong.of(lastNanos);
            if (stopCommand.mayRun(lastNanos + time.nanos())) {
                Optional<Long> _ = prolong();
            }
            return lastNanos - self.atNanos() <= 0
                    ? OptionalLong.empty()
                    : prolong().stream()
                            .mapToLong(promised -> Math.min(lastNanos, time.killAt(promised)))
                            .findFirst();
        }

        /** Holds the lead for a reader that is still stopping. Returns until when; empty if that is too late. */
        private Optional<Long> prolong() {
            return member.leaseEnd()
                    .filter(endNanos -> !ended && member.candidacy().prolong(name, endNanos, timer.now()));
        }

        /** Called when the connection is over. The reader keeps its promise, because it may still be running. */
        public void onDisconnected() {
            waiting.remove(this);
            if (connected.remove(name, this)) {
                presence.onStreamEnded();
            }
            end(this);
        }
    }
}
