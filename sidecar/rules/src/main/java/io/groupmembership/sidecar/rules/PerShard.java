package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.Ownership;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs the command once for each shard of the member. One that ends by itself starts again, as {@link FailingShards}
 * decides.
 *
 * <p>If the lease is not renewed in time, all commands are stopped, and start again once it is. A shard is released only
 * when none of its processes is left and its stop command has succeeded. SIGTERM and SIGINT stop the commands, release
 * each shard as its run ends, and end the agent; other signals go to the commands.
 */
public final class PerShard extends Commands {
    public static final int MAX_SHARDS = 256;

    /** The grants that may still have a process, or whose stop has failed. */
    private final Map<Run, Grant> grants = new HashMap<>();

    private final FailingShards failing;
    private Set<Grant> wanted = Set.of();

    PerShard(AgentState agent) {
        super(agent);
        failing = new FailingShards(agent, agent.settings::movesFailing);
    }

    @Override
    Optional<Order> step() {
        if (endRequest.isPresent() && runs.isEmpty()) {
            return super.step();
        }
        guardLease();
        Self self = agent.now();
        boolean isMember = self.leaseEndsNanos() != null && !agent.candidacy().isVoid();
        boolean takes = isMember && endRequest.isEmpty();
        Optional<Ownership.Answer> answer = isMember
                ? Optional.of(agent.shards().supervise(takes ? MAX_SHARDS : 0, Set.copyOf(grants.values())))
                : Optional.empty();
        wanted = Set.copyOf(answer.map(Ownership.Answer::shards).orElse(List.of()));
        boolean isPlanned = takes || endRequest.equals(OptionalInt.of(ExitCode.LEFT));
        for (Run run : runs) {
            Grant grant = Objects.requireNonNull(grants.get(run));
            failing.runs(grant.shard(), run.startedNanos);
            if (run.incarnation == self.incarnation()) {
                agent.leaseEnd().ifPresent(run::extend);
            }
            if (run.isOver() || !wanted.contains(grant)) {
                run.stop(isPlanned && !run.isOver() ? agent.settings.stop().grace() : Duration.ZERO);
            }
        }
        answer.filter(_ -> agent.shards().hasList())
                .ifPresent(told -> agent.shards()
                        .fail(failing.follow(
                                wanted.stream().map(Grant::shard).collect(Collectors.toSet()), told.count())));
        return answer.filter(_ -> hasTimeToRun()).flatMap(this::startOne);
    }

    private Optional<Order> startOne(Ownership.Answer answer) {
        Set<Integer> running = grants.values().stream().map(Grant::shard).collect(Collectors.toSet());
        for (Grant grant : answer.shards()) {
            if (!running.contains(grant.shard()) && failing.mayStart(grant.shard())) {
                Run run = new Run(
                        agent,
                        "shard " + grant.shard() + " token " + grant.token(),
                        agent.now().incarnation(),
                        agent.leaseEnd().orElseThrow());
                grants.put(run, grant);
                return start(
                        run,
                        Map.of(
                                "GM_SHARD", Integer.toString(grant.shard()),
                                "GM_SHARD_COUNT", Integer.toString(answer.count()),
                                "GM_FENCING_TOKEN", Long.toString(grant.token())));
            }
        }
        return Optional.empty();
    }

    @Override
    void notStarted(Run run, Optional<String> failure) {
        super.notStarted(run, failure);
        grants.remove(run);
    }

    @Override
    void ended(Run run, Run.End end) {
        Grant grant = Objects.requireNonNull(end.failure().isEmpty() ? grants.remove(run) : grants.get(run));
        if (failed) {
            endRequest = OptionalInt.of(ExitCode.REFUSED);
        } else if (run.hasExitedByItself() && wanted.contains(grant)) {
            Duration time = failing.ended(grant.shard(), end.exitCode());
            agent.remarks.say("the command of shard " + grant.shard() + " has exited with " + end.exitCode()
                    + ": starting it again in " + time.toSeconds() + " s");
        }
    }

    @Override
    void handle(Signal signal) {
        if (signal != Signal.TERM && signal != Signal.INT) {
            runs.forEach(run -> run.pass(signal));
        } else if (endRequest.isEmpty()) {
            endRequest = OptionalInt.of(ExitCode.LEFT);
        }
    }
}
