package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.pod.ObservedPod;
import io.groupmembership.membership.pod.PodRunRules.RunStatus;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.promise.Promises;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An application and its agent, each with a life of its own, a kubelet that starts both again and reports late, and an
 * operator that passes the kubelet's word on, or is away.
 */
final class Pod {
    private static final long POLL_PERIOD = 500 * World.MILLI;

    final GroupKey group;
    final String name;
    final PodRules rules;
    final Clock clock;
    final WorkElsewhere work;
    private final Simulation simulation;
    private final World world;
    private boolean labelled;

    /** Whose token each incarnation is. */
    private final Map<Long, Integer> lent = new HashMap<>();

    private final List<PodAgent> agents = new ArrayList<>();
    private PodAgent agent;
    private int run;
    private boolean runs;
    private long startedNanos;
    private long endedSeconds;
    private long incarnation;
    private long endNanos;
    private int reports;
    private int reported;
    private ObservedPod seen;
    /** The end of the grace period, while the pod is being deleted. */
    private OptionalLong deletionSeconds = OptionalLong.empty();

    boolean operatorAway;

    /** The file in which its sidecars record their promises. */
    Optional<LeaseRelease.PromiseRecord> record = Optional.empty();

    /** @param labelled whether it is meant to be a member, and no copy of one that is */
    Pod(Simulation simulation, GroupKey group, String name, PodRules rules, boolean labelled) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.group = group;
        this.name = name;
        this.rules = rules;
        this.labelled = labelled;
        this.seen = now();
        this.clock = simulation.memberClock();
        this.work = new WorkElsewhere(simulation, this);
        this.agent = newAgent();
        // in a plan for liveness, only the agent's applications ask
        if (!simulation.plan.checksLiveness()) {
            world.after(POLL_PERIOD, this::pollLease);
        }
    }

    // ---- the agent

    private PodAgent newAgent() {
        PodAgent added = simulation.addPodAgent(this);
        agents.add(added);
        if (runs) {
            added.startApplication();
        }
        return added;
    }

    private long clockNow() {
        return clock.at(world.now());
    }

    long startedNanos() {
        return startedNanos;
    }

    /** @param sendsLeave whether it gets the time to say one */
    void agentEnds(boolean sendsLeave) {
        if (deletionSeconds.isEmpty()) {
            stopAgent(sendsLeave);
        }
    }

    private void stopAgent(boolean sendsLeave) {
        if (!agent.ends && sendsLeave) {
            agent.terminate();
        }
        replace(agent);
    }

    /** The kubelet kills the agent if it still runs, and starts another. */
    void replace(PodAgent former) {
        if (!former.ends) {
            former.ends = true;
            world.trace(() -> "the agent of " + name + " ends alone");
            world.after(2 * World.SECOND, () -> {
                former.die();
                agent = newAgent();
            });
        }
    }

    // ---- the application

    void applicationStarts() {
        if (!runs && deletionSeconds.isEmpty()) {
            run++;
            runs = true;
            startedNanos = clockNow();
            incarnation = 0;
            world.trace(() -> "run " + run + " of " + name + " begins");
            if (rules.stopsAtRestart()) {
                work.stop();
            }
            if (agent.alive || !simulation.plan.checksLiveness()) {
                agent.startApplication();
            }
            report();
        }
    }

    void applicationCrashes(long againAfterNanos) {
        if (runs) {
            applicationEnds();
            report();
            world.after(againAfterNanos, this::applicationStarts);
        }
    }

    private void applicationEnds() {
        if (runs) {
            runs = false;
            endedSeconds = clockNow() / World.SECOND;
            incarnation = 0;
            world.trace(() -> "run " + run + " of " + name + " ends");
            work.onContainerEnded();
            agents.forEach(Agent::endApplication);
        }
    }

    /**
     * The pod is deleted, and later created again. The kubelet stops the agent when the application has ended, or when
     * the grace period is over. It kills the application two seconds after that, and reports only then.
     *
     * @param hookNanos how long the application takes to end
     */
    void delete(int graceSeconds, long hookNanos) {
        if (deletionSeconds.isPresent() || agent.ends) {
            return;
        }
        world.trace(() -> name + " is deleted");
        deletionSeconds = OptionalLong.of(clockNow() / World.SECOND + graceSeconds);
        long graceNanos = graceSeconds * World.SECOND;
        long agentNanos = Math.min(hookNanos, graceNanos);
        world.after(Math.min(hookNanos, graceNanos + 2 * World.SECOND), this::applicationEnds);
        world.after(agentNanos, () -> stopAgent(true));
        world.after(agentNanos + 2 * World.SECOND + 1, () -> {
            deletionSeconds = OptionalLong.empty();
            report();
            applicationStarts();
        });
    }

    /** A user sets or removes the label. */
    void label(boolean present) {
        labelled = present;
        world.trace(() -> name + (present ? " gets" : " loses") + " its label");
        notifyNodes();
    }

    /** A process of kubectl exec asks the agent for the lease. */
    void exec() {
        if (runs && agent.isRunning()) {
            agent.update(state -> answerTo(state, clockNow()));
        }
    }

    private static MemberSnapshot answerTo(AgentState state, long started) {
        return state.readers()
                .open(Promises.UNNAMED, OptionalLong.of(started))
                .answer()
                .orElseThrow()
                .self();
    }

    PodAgent agent() {
        return agent;
    }

    long incarnation() {
        return incarnation;
    }

    /** The application asks its agent for the lease, again and again. */
    private void pollLease() {
        world.after(POLL_PERIOD, this::pollLease);
        if (runs && agent.isRunning()) {
            agent.update(state -> take(answerTo(state, startedNanos)));
        }
    }

    private void take(MemberSnapshot self) {
        boolean valid = self.state() == MemberState.MEMBER;
        incarnation = valid ? self.incarnation() : 0;
        if (valid) {
            endNanos = Objects.requireNonNull(self.leaseEndsNanos());
            Integer other = lent.putIfAbsent(incarnation, run);
            if (other != null && other != run) {
                throw new Violation(
                        "token: run " + run + " of " + name + " has incarnation " + incarnation + " of run " + other);
            }
            simulation.checks.checkStaysFenced(agent);
        }
    }

    boolean believesItIsMember(long asked) {
        return runs && incarnation == asked && incarnation != 0 && endNanos - clockNow() > 0;
    }

    boolean hasEndedRunOf(Member member) {
        return !(rules.runStatus(observed(), group.name(), member.spec()) instanceof RunStatus.Running);
    }

    boolean applicationRuns() {
        return runs;
    }

    // ---- what others see of it

    private ObservedPod now() {
        ObservedPod.Container app = new ObservedPod.Container(
                "app",
                runs ? Optional.of(id(run)) : Optional.empty(),
                runs ? "" : "CrashLoopBackOff",
                run - (runs ? 1 : 0) > 0
                        ? List.of(new ObservedPod.Termination(id(run - (runs ? 1 : 0)), "Error", 1, endedSeconds))
                        : List.of());
        return new ObservedPod(
                name,
                Optional.empty(),
                true,
                OptionalLong.empty(),
                ObservedPod.RestartPolicy.ALWAYS,
                List.of(app),
                false,
                0,
                List.of());
    }

    private static String id(int run) {
        return "run-" + run;
    }

    /** What the API server has last been told. */
    ObservedPod observed() {
        return new ObservedPod(
                seen.uid(),
                labelled ? Optional.of(group.name()) : Optional.empty(),
                seen.injected(),
                deletionSeconds.stream()
                        .map(end -> end - clockNow() / World.SECOND)
                        .findAny(),
                seen.restart(),
                seen.containers(),
                seen.leadsWhenReady(),
                seen.sinceSeconds(),
                seen.addresses());
    }

    /** The kubelet reports in order, and a moment late. */
    private void report() {
        int number = ++reports;
        ObservedPod what = now();
        world.after(world.between(World.MILLI, 1_500 * World.MILLI), () -> {
            if (number > reported) {
                reported = number;
                seen = what;
                notifyNodes();
            }
        });
    }

    void operatorReturns() {
        operatorAway = false;
        notifyNodes();
    }

    private void notifyNodes() {
        if (!operatorAway && rules.isReported(agent.options)) {
            Node first = simulation
                    .nodes()
                    .get(world.random.nextInt(simulation.nodes().size()));
            // the operator tries the next node at once; other plans keep the lost report as one more fault
            Node node = first.alive || !simulation.plan.checksLiveness()
                    ? first
                    : simulation.mostRecent().orElse(first);
            world.after(world.between(World.MILLI, 3 * World.SECOND), () -> node.deliver(true, () -> checkPod(node)));
        }
    }

    private void checkPod(Node node) {
        node.state
                .member(group, name)
                .ifPresent(member -> end(node, member, rules.runStatus(observed(), group.name(), member.spec())));
    }

    void end(Node node, Member member, RunStatus fate) {
        switch (fate) {
            case RunStatus.Running _ -> {}
            case RunStatus.Ended _ ->
                simulation.raft.propose(
                        node,
                        new Command.Remove(List.of(new Command.Removal(
                                group,
                                name,
                                member.incarnation(),
                                member.assignmentEpoch(),
                                LeaveReason.CRASHED,
                                Evidence.NONE))));
            case RunStatus.Superseded _, RunStatus.Unlabelled _ ->
                simulation.raft.propose(node, new Command.Revoke(group, name, OptionalLong.of(member.incarnation())));
        }
    }
}
