package io.groupmembership.sidecar.rules.pod;

import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import io.groupmembership.sidecar.rules.timing.WakeupTimer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Answers the kubelet's probes of containers that run only while the pod leads.
 *
 * <ol>
 *   <li>A standby passes. A leader gets its application's result.
 *   <li>Delays and the startup probe count from the start of each run. The kubelet would use them up while the pod
 *       stands by, so the startup probe takes the place of the liveness probe until it passes. It may fail for as long
 *       as its failures would take.
 *   <li>The member is ready once all containers have started, and while their readiness probes pass by their
 *       thresholds. The first success is awaited eagerly, because nobody serves until then.
 * </ol>
 */
public final class PodProbes {
    private static final Duration MIN_DELAY = Duration.ofMillis(250);

    /** What to do about a request for a probe or a hook. */
    public sealed interface Step {}

    /**
     * Answer with this result.
     *
     * @param failure empty for a pass
     */
    public record Verdict(Optional<String> failure) implements Step {
        static final Verdict PASS = new Verdict(Optional.empty());
    }

    /** Run this probe, and report the result to {@link #onResult}. */
    public record Attempt(DeclaredProbe probe, long token) implements Step {}

    /** Tell the caller to ask again later. */
    public record Pending() implements Step {}

    private static final class Tally {
        boolean passes;
        boolean hasSucceeded;

        /** The number of consecutive results that contradict {@link #passes}. */
        int against;
    }

    private final List<DeclaredProbe> probes;
    private final WakeupTimer timer;
    private final ApplicationState application;
    private final PreStopHooks hooks;
    private final Map<DeclaredProbe, Tally> tallies = new HashMap<>();

    /** The fencing token of the current run; 0 in a standby. */
    private long token;

    private long startedNanos;
    private long delayEndsNanos;
    private int turn;

    public PodProbes(List<DeclaredProbe> probes, WakeupTimer timer, ApplicationState application, PreStopHooks hooks) {
        this.probes = probes;
        this.timer = timer;
        this.application = application;
        this.hooks = hooks;
    }

    /** Decides how to answer a probe of the kubelet. Returns empty if the pod has no such probe. */
    public Optional<Step> onRequest(String container, DeclaredProbe.Kind kind) {
        trackCurrentRun();
        boolean isReadiness = kind == DeclaredProbe.Kind.READINESS;
        Optional<DeclaredProbe> own = find(container, kind);
        if (kind == DeclaredProbe.Kind.STARTUP
                || (own.isEmpty()
                        && (isReadiness
                                || find(container, DeclaredProbe.Kind.STARTUP).isEmpty()))) {
            return Optional.empty();
        }
        Optional<DeclaredProbe> due = pendingStartup(container).or(() -> own).filter(this::isPastDelay);
        if (application.leaderToken() == 0) {
            return Optional.of(Verdict.PASS);
        }
        if (isReadiness && !due.equals(own)) {
            return Optional.of(new Verdict(Optional.of("the command is still starting")));
        }
        return Optional.of(due.<Step>map(probe -> new Attempt(probe, token)).orElse(Verdict.PASS));
    }

    public Optional<DeclaredProbe> find(String container, DeclaredProbe.Kind kind) {
        return probes.stream()
                .filter(probe -> probe.kind() == kind && probe.container().equals(container))
                .findFirst();
    }

    /** A probe that the sidecar should try by itself now. Report the result to {@link #onResult}. */
    public Optional<Attempt> nextAttempt() {
        trackCurrentRun();
        List<DeclaredProbe> awaited = unproven()
                .filter(probe -> probe.target().isPresent() && mayBegin(probe))
                .filter(probe -> probe.isAwaited() || probe.kind() == DeclaredProbe.Kind.STARTUP)
                .toList();
        if (awaited.isEmpty() || !timer.isDueElseWake(delayEndsNanos)) {
            return Optional.empty();
        }
        DeclaredProbe probe = awaited.get(Math.floorMod(turn++, awaited.size()));
        long delayNanos = Math.min(
                timer.since(startedNanos).toNanos() / 10, probe.period().toNanos());
        delayEndsNanos = timer.now() + Math.max(delayNanos, MIN_DELAY.toNanos());
        return Optional.of(new Attempt(probe, token));
    }

    /** Returns the next exec probe that this container's launcher should run, or a verdict once none is left. */
    public Step nextCommand(String container) {
        trackCurrentRun();
        List<DeclaredProbe> awaited = unproven()
                .filter(probe -> probe.container().equals(container)
                        && probe.target().isEmpty()
                        && probe.kind() != DeclaredProbe.Kind.LIVENESS)
                .toList();
        return awaited.stream()
                .filter(this::mayBegin)
                .findFirst()
                .<Step>map(probe -> new Attempt(probe, token))
                .orElse(awaited.isEmpty() ? Verdict.PASS : new Pending());
    }

    private Stream<DeclaredProbe> unproven() {
        return probes.stream().filter(probe -> token != 0 && !tally(probe).hasSucceeded);
    }

    private boolean mayBegin(DeclaredProbe probe) {
        return (probe.kind() == DeclaredProbe.Kind.STARTUP
                        || pendingStartup(probe.container()).isEmpty())
                && isPastDelay(probe);
    }

    public Verdict onResult(Attempt attempt, Optional<String> failure) {
        trackCurrentRun();
        if (token == 0 || attempt.token() != application.leaderToken()) {
            // a command that is being stopped may fail
            return Verdict.PASS;
        }
        DeclaredProbe probe = attempt.probe();
        boolean isStartup = probe.kind() == DeclaredProbe.Kind.STARTUP;
        Tally tally = tally(probe);
        if (failure.isEmpty() && !tally.hasSucceeded) {
            tally.hasSucceeded = true;
            delayEndsNanos = timer.now();
            timer.signalChange();
        }
        tally.against = tally.passes == failure.isEmpty() ? 0 : tally.against + 1;
        if (tally.against >= (tally.passes ? probe.failures() : probe.successes())) {
            tally.passes = !tally.passes;
            tally.against = 0;
        }
        updateReadiness(failure.orElse(""));
        // the kubelet makes one attempt after the other
        long attemptSeconds =
                Math.max(probe.period().toSeconds(), probe.timeout().toSeconds());
        long allowedSeconds = probe.initialDelay().toSeconds() + attemptSeconds * probe.failures();
        return isStartup && timer.since(startedNanos).toSeconds() < allowedSeconds
                ? Verdict.PASS
                : new Verdict(failure);
    }

    /** Whether the last result of each liveness probe in this run was a pass. */
    boolean areLive() {
        return probes.stream()
                .filter(probe -> probe.kind() == DeclaredProbe.Kind.LIVENESS && probe.isAwaited())
                .map(this::tally)
                .allMatch(tally -> tally.passes && tally.against == 0);
    }

    private void trackCurrentRun() {
        long current = hooks.servingToken();
        if (current != token) {
            token = current;
            startedNanos = timer.now();
            delayEndsNanos = startedNanos;
            tallies.clear();
            updateReadiness("it does not lead");
        }
    }

    private void updateReadiness(String reason) {
        boolean isReady = token != 0
                && probes.stream().filter(DeclaredProbe::isAwaited).allMatch(probe -> switch (probe.kind()) {
                    case STARTUP -> tally(probe).hasSucceeded;
                    case READINESS -> tally(probe).passes;
                    case LIVENESS, PRESTOP -> true;
                });
        application.onProbeResult(isReady, reason);
    }

    private Optional<DeclaredProbe> pendingStartup(String container) {
        return find(container, DeclaredProbe.Kind.STARTUP).filter(probe -> !tally(probe).hasSucceeded);
    }

    private boolean isPastDelay(DeclaredProbe probe) {
        return timer.isDueElseWake(startedNanos + probe.initialDelay().toNanos());
    }

    private Tally tally(DeclaredProbe probe) {
        return tallies.computeIfAbsent(probe, _ -> new Tally());
    }
}
