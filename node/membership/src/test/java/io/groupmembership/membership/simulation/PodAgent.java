package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.pod.PodJoinDecision;
import io.groupmembership.membership.pod.PodLeaveDecision;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The agent of a pod: whoever believes to be a member is the application beside it. */
final class PodAgent extends Agent {
    private final Simulation simulation;
    final Pod pod;

    /** Whether it is about to end; another one comes then. */
    boolean ends;

    PodAgent(Simulation simulation, int place, long number, Pod pod) {
        super(simulation, place, number, pod.group, pod.name, pod.clock, Optional.of(pod.rules.lending()));
        this.simulation = simulation;
        this.pod = pod;
    }

    @Override
    Optional<LeaseRelease.PromiseRecord> ofPredecessor() {
        return pod.record;
    }

    @Override
    boolean isPod() {
        return true;
    }

    @Override
    boolean believesItIsMember() {
        return pod.believesItIsMember(heartbeat.incarnation());
    }

    @Override
    boolean isServed() {
        return hasValidLease();
    }

    @Override
    OptionalLong startedNanos() {
        return OptionalLong.of(pod.startedNanos());
    }

    /** The kubelet does not stop the agent of a deleted pod before its application. */
    @Override
    void leave() {
        pod.agentEnds(true);
    }

    void terminate() {
        super.leave();
    }

    @Override
    void die() {
        super.die();
        pod.record = supervisor.forSuccessor().or(() -> pod.record);
        pod.replace(this);
    }

    @Override
    void dieWithApplication() {
        pod.applicationCrashes(World.SECOND);
        die();
    }

    /** Without the API server, its heartbeat key only lets it give work up. */
    @Override
    boolean isAuthorized(Node node, Command command) {
        return !simulation.groundTruth.apiServerIsDown
                || switch (command) {
                    case Command.Amend amend ->
                        switch (amend.amendments().getFirst()) {
                            case Command.Amendment.GivesUp _ -> true;
                            case Command.Amendment.Drained(boolean drained) -> drained;
                            case Command.Amendment.Ready(boolean ready) -> !ready;
                            default -> false;
                        };
                    case Command.ReportShards report ->
                        !report.released().isEmpty()
                                || report.capacity()
                                        <= node.state
                                                .shardsOf(group, memberId, report.incarnation())
                                                .orElse(ShardList.NONE)
                                                .capacity();
                    default -> false;
                };
    }

    /** The nodes let a pod leave that has ended. Only a stop command makes that unsafe, so the others are just revoked. */
    @Override
    Command revocationOf(OptionalLong incarnation) {
        return options.stop().command().isPresent() && !pod.applicationRuns()
                ? new Command.Leave(group, memberId, incarnation)
                : super.revocationOf(incarnation);
    }

    /** A node that is asked looks at the pod, behind a barrier. */
    @Override
    void serve(Node node, Command command, Consumer<Optional<Result>> answer) {
        Optional<Member> found = simulation.mostRecent().orElse(node).state.member(group, memberId);
        switch (command) {
            case Command.Join join
            when pod.rules.checksPod() -> join(node, join.joiners().getFirst(), found, answer);
            // after all nodes have restarted, even the most recent one is behind, and the barrier would wait
            case Command.Leave leave
            when simulation.plan.hasAllFeatures()
                    && found.isEmpty()
                    && leave.incarnation().isPresent()
                    && !simulation.checks.wasRemoved(leave.incarnation().getAsLong()) ->
                answer.accept(Optional.empty());
            case Command.Leave leave -> {
                switch (found.map(member -> pod.rules.leaveDecision(pod.observed(), member.spec()))
                        .orElse(PodLeaveDecision.ENDED)) {
                    case ENDED -> super.serve(node, leave, answer);
                    case UNCERTAIN ->
                        super.serve(node, new Command.Revoke(group, memberId, leave.incarnation()), answer);
                    case RUNS -> answer.accept(Optional.empty());
                }
            }
            default -> super.serve(node, command, answer);
        }
    }

    private void join(Node node, Command.Joiner joiner, Optional<Member> found, Consumer<Optional<Result>> answer) {
        switch (PodJoinDecision.of(
                pod.observed(), group.name(), found, joiner.spec().instance(), 0)) {
            case PodJoinDecision.Admit(Optional<String> run) -> {
                Map<String, String> metadata = new HashMap<>(joiner.spec().metadata());
                run.ifPresent(one -> metadata.put(PodRun.METADATA, one));
                super.serve(
                        node,
                        joinOf(
                                joiner.spec().instance().orElseThrow(),
                                metadata,
                                joiner.replaces(),
                                joiner.spec().joinsDrained()),
                        answer);
            }
            case PodJoinDecision.EndFormer end -> {
                answer.accept(Optional.empty());
                pod.end(
                        node,
                        end.former(),
                        pod.rules.runStatus(
                                pod.observed(), group.name(), end.former().spec()));
            }
            case PodJoinDecision.NotYet no
            when no.waiting().isPresent() ->
                simulation.raft.propose(
                        node,
                        new Command.Withdraw(
                                group, memberId, no.waiting().get().instance().orElseThrow()),
                        _ -> answer.accept(Optional.empty()));
            case PodJoinDecision.NotYet _ -> answer.accept(Optional.empty());
        }
    }
}
