package io.groupmembership.sidecar.rules.pod;

import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Lets each container's preStop hook run once for each run of the command, whether the launcher or the kubelet asks
 * first. The other one waits for its end. A standby runs no hook.
 */
public final class PreStopHooks extends AgentContextSupport {
    private record Progress(long token, long beganNanos, boolean isDone) {}

    private final ApplicationState application;
    private final ReaderRegistry readers;
    private final Map<DeclaredProbe, Progress> progress = new HashMap<>();

    public PreStopHooks(AgentContext context, ApplicationState application, ReaderRegistry readers) {
        super(context);
        this.application = application;
        this.readers = readers;
    }

    public Optional<DeclaredProbe> find(String container) {
        return settings.hooks().stream()
                .filter(hook -> hook.container().equals(container))
                .findFirst();
    }

    public PodProbes.Step onRequest(DeclaredProbe hook) {
        if (isDone(hook) || (application.leaderToken() == 0 && !readers.isLauncherStopping())) {
            return PodProbes.Verdict.PASS;
        }
        PodProbes.Attempt attempt =
                new PodProbes.Attempt(hook, member.candidacy().token());
        Optional<Progress> begun = progressOf(hook);
        boolean sleeps = hook.initialDelay().isPositive();
        if (begun.isEmpty()) {
            progress.put(hook, new Progress(attempt.token(), timer.now(), false));
            return sleeps ? new PodProbes.Pending() : attempt;
        }
        return sleeps && timer.since(begun.get().beganNanos).compareTo(hook.initialDelay()) >= 0
                ? onResult(attempt, Optional.empty())
                : new PodProbes.Pending();
    }

    public PodProbes.Verdict onResult(PodProbes.Attempt attempt, Optional<String> failure) {
        progress.computeIfPresent(
                attempt.probe(),
                (_, one) -> one.token == attempt.token() ? new Progress(one.token, one.beganNanos, true) : one);
        timer.signalChange();
        return new PodProbes.Verdict(failure);
    }

    /**
     * The token with which the application serves; 0 if it does not. A command that has lost the lead keeps its token
     * here until its hooks have ended, so that it keeps its traffic until then.
     */
    public long servingToken() {
        boolean delayStop = !settings.hooks().stream().allMatch(this::isDone) && readers.isLauncherStopping();
        return delayStop ? member.candidacy().token() : application.leaderToken();
    }

    private boolean isDone(DeclaredProbe hook) {
        return progressOf(hook).filter(Progress::isDone).isPresent();
    }

    private Optional<Progress> progressOf(DeclaredProbe hook) {
        return Optional.ofNullable(progress.get(hook))
                .filter(one -> one.token == member.candidacy().token());
    }
}
