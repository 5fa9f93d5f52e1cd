package io.groupmembership.sidecar.rules;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Lets each container's preStop hook run once for each run of the command, whether the launcher or the kubelet asks
 * first. The other one waits for its end. A standby runs no hook.
 */
public final class PreStopHooks {
    private record Progress(long token, long beganNanos, boolean isDone) {}

    private final AgentState agent;
    private final Map<DeclaredProbe, Progress> progress = new HashMap<>();

    PreStopHooks(AgentState agent) {
        this.agent = agent;
    }

    public Optional<DeclaredProbe> find(String container) {
        return agent.settings.hooks().stream()
                .filter(hook -> hook.container().equals(container))
                .findFirst();
    }

    public PodProbes.Step onRequest(DeclaredProbe hook) {
        if (isDone(hook)
                || (agent.application().leaderToken() == 0 && !agent.readers().isLauncherStopping())) {
            return PodProbes.Verdict.PASS;
        }
        PodProbes.Attempt attempt =
                new PodProbes.Attempt(hook, agent.candidacy().token());
        Optional<Progress> begun = progressOf(hook);
        boolean sleeps = hook.initialDelay().isPositive();
        if (begun.isEmpty()) {
            progress.put(hook, new Progress(attempt.token(), agent.timer.now(), false));
            return sleeps ? new PodProbes.Pending() : attempt;
        }
        return sleeps && agent.timer.since(begun.get().beganNanos).compareTo(hook.initialDelay()) >= 0
                ? onResult(attempt, Optional.empty())
                : new PodProbes.Pending();
    }

    public PodProbes.Verdict onResult(PodProbes.Attempt attempt, Optional<String> failure) {
        progress.computeIfPresent(
                attempt.probe(),
                (_, one) -> one.token == attempt.token() ? new Progress(one.token, one.beganNanos, true) : one);
        agent.timer.signalChange();
        return new PodProbes.Verdict(failure);
    }

    /** Whether the command has lost the lead, but works on until its hooks have ended. */
    boolean areDelayingStop() {
        return !agent.settings.hooks().stream().allMatch(this::isDone)
                && agent.readers().isLauncherStopping();
    }

    private boolean isDone(DeclaredProbe hook) {
        return progressOf(hook).filter(Progress::isDone).isPresent();
    }

    private Optional<Progress> progressOf(DeclaredProbe hook) {
        return Optional.ofNullable(progress.get(hook))
                .filter(one -> one.token == agent.candidacy().token());
    }
}
