package io.groupmembership.sidecar.rules.command;

import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.application.GracefulShutdown;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.membership.MemberLifecycle;
import io.groupmembership.sidecar.rules.output.ExitCode;
import io.groupmembership.sidecar.rules.promise.Ownership;
import io.groupmembership.sidecar.rules.shard.MemberShards;
import io.groupmembership.sidecar.rules.shard.ShardFailureTracker;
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
 * Runs the command once for each shard of the member. One that ends by itself starts again, as
 * {@link ShardFailureTracker} decides.
 *
 * <p>If the lease is not renewed in time, all commands are stopped, and start again once it is. A shard is released
 * only when none of its processes is left and its stop command has succeeded. SIGTERM and SIGINT stop the commands,
 * release each shard as its run ends, and end the agent; other signals go to the commands.
 */
public final class PerShardController extends CommandController {
    public static final int MAX_SHARDS = 256;

    private final MemberShards shards;

    /** The grants that may still have a process, or whose stop has failed. */
    private final Map<CommandRun, Grant> grants = new HashMap<>();

    private final ShardFailureTracker failing;
    private Set<Grant> wanted = Set.of();

    public PerShardController(
            AgentContext context,
            ApplicationState application,
            GracefulShutdown shutdown,
            MemberLifecycle lifecycle,
            MemberShards shards) {
        super(context, application, shutdown, lifecycle);
        this.shards = shards;
        failing = new ShardFailureTracker(timer, settings::movesFailingShards);
    }

    @Override
    Optional<Instruction> reconcile() {
        if (endRequest.isPresent() && runs.isEmpty()) {
            return super.reconcile();
        }
        enforceLease();
        MemberSnapshot self = member.snapshot();
        boolean isMember = self.leaseEndsNanos() != null && !member.candidacy().isVoid();
        boolean takes = isMember && endRequest.isEmpty();
        Optional<Ownership.Answer> answer = isMember
                ? Optional.of(shards.supervise(takes ? MAX_SHARDS : 0, Set.copyOf(grants.values())))
                : Optional.empty();
        wanted = Set.copyOf(answer.map(Ownership.Answer::shards).orElse(List.of()));
        boolean isPlanned = takes || endRequest.equals(OptionalInt.of(ExitCode.LEFT));
        Duration grace = takes && application.moveGrace().isPositive()
                ? application.moveGrace()
                : settings.stop().grace();
        for (CommandRun run : runs) {
            Grant grant = Objects.requireNonNull(grants.get(run));
            failing.onRunning(grant.shard(), run.startedNanos);
            if (run.incarnation == self.incarnation()) {
                member.leaseEnd().ifPresent(run::extend);
            }
            if (run.isOver() || !wanted.contains(grant)) {
                run.stop(isPlanned && !run.isOver() ? grace : Duration.ZERO);
            }
        }
        answer.filter(_ -> shards.hasList())
                .ifPresent(current -> shards.setFailures(failing.update(
                        wanted.stream().map(Grant::shard).collect(Collectors.toSet()), current.count())));
        return answer.filter(_ -> hasTimeToRun()).flatMap(this::startOne);
    }

    private Optional<Instruction> startOne(Ownership.Answer answer) {
        Set<Integer> running = grants.values().stream().map(Grant::shard).collect(Collectors.toSet());
        for (Grant grant : answer.shards()) {
            if (!running.contains(grant.shard()) && failing.mayStart(grant.shard())) {
                CommandRun run = newRun(
                        "shard " + grant.shard() + " token " + grant.token(),
                        member.snapshot().incarnation(),
                        member.leaseEnd().orElseThrow());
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
    void onStartFailed(CommandRun run, Optional<String> failure) {
        super.onStartFailed(run, failure);
        grants.remove(run);
    }

    @Override
    void onRunEnded(CommandRun run, CommandRun.End end) {
        Grant grant = Objects.requireNonNull(end.failure().isEmpty() ? grants.remove(run) : grants.get(run));
        if (failed) {
            endRequest = OptionalInt.of(ExitCode.REFUSED);
        } else if (run.hasExitedByItself() && wanted.contains(grant)) {
            Duration time = failing.onExit(grant.shard(), end.exitCode());
            log.warn("the command of shard " + grant.shard() + " has exited with " + end.exitCode()
                    + ": starting it again in " + time.toSeconds() + " s");
        }
    }

    @Override
    void handle(Signal signal) {
        if (signal != Signal.TERM && signal != Signal.INT) {
            runs.forEach(run -> run.forward(signal));
        } else if (endRequest.isEmpty()) {
            endRequest = OptionalInt.of(ExitCode.LEFT);
        }
    }
}
