package io.groupmembership.sidecar.rules;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides when to check the application, and what follows from its {@link Health}. An application that runs only on the
 * leader is checked only then, and its failure ends the member's lead.
 */
public final class Check {
    private final AgentState agent;
    private final Optional<Health> health;
    private final Lane lane;

    /** The run of the application that is being checked; 0 if it does not run. */
    private long run;

    private Health.State before = Health.State.STARTING;
    private long begunNanos;

    Check(AgentState agent) {
        this.agent = agent;
        health = agent.settings.check().map(Health::new);
        lane = new Lane(agent.agenda);
    }

    /** Whether to check now. Report the result to {@link #checked}. */
    public boolean isDue() {
        if (health.isEmpty() || lane.isBusy()) {
            return false;
        }
        if (presentRun() != run) {
            run = presentRun();
            agent.application().fails("it does not lead");
            before = Health.State.STARTING;
            health.get().starts(agent.agenda.now());
            lane.cancel();
        }
        begunNanos = agent.agenda.now();
        return run != 0 && lane.isFree() && lane.begin(health).isPresent();
    }

    private long presentRun() {
        return agent.settings.whileLeader().isPresent() ? agent.application().servingTerm() : 1;
    }

    public void checked(Optional<String> failure) {
        boolean _ = lane.finish();
        if (presentRun() != run) {
            return;
        }
        Health own = health.orElseThrow();
        long nowNanos = agent.agenda.now();
        Health.State state = failure.isEmpty() ? own.passed(nowNanos) : own.failed(nowNanos);
        if (state == Health.State.WORKING) {
            agent.application().passes();
        } else if (state == Health.State.FAILED && before != state) {
            fail(failure.orElseThrow(), own.pause());
        }
        before = state;
        lane.pause(own.interval(nowNanos).minus(agent.agenda.since(begunNanos)));
    }

    private void fail(String why, Duration pause) {
        agent.application().fails(why);
        if (agent.settings.whileLeader().isPresent()) {
            agent.remarks.say(
                    "giving up the lead for at least " + pause.toSeconds() + " s, because the check fails: " + why);
            agent.application().giveUp(run, pause);
        } else if (before == Health.State.STARTING) {
            agent.remarks.say("the member is not ready, because the check fails: " + why);
        }
    }
}
