package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.pod.PodGoodbye;
import io.groupmembership.membership.pod.PodJoin;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.PodRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** The agent of a pod: whoever believes to be a member is the application beside it. */
final class PodAgent extends Client {
    private final Simulation simulation;
    private final Pod pod;

    /** Whether it is about to end; another one comes then. */
    boolean ends;

    /** When this instance asked first; later, if the nodes are sure to know nothing of it. */
    private long askedNanos;

    private Optional<UUID> asked = Optional.empty();
    private int unanswered;
    private boolean refused;

    PodAgent(Simulation simulation, int place, long number, Pod pod, Clock clock) {
        super(simulation, place, number, pod.group, pod.name, clock);
        this.simulation = simulation;
        this.pod = pod;
    }

    @Override
    boolean isPod() {
        return true;
    }

    @Override
    void joined(Result.Joined answer, boolean isNew) {
        if (isNew) {
            pod.adopted(this, askedNanos);
        }
    }

    @Override
    boolean believes() {
        return pod.believes(heartbeat.incarnation());
    }

    @Override
    Map<String, String> metadata() {
        if (!asked.equals(Optional.of(instance)) || (refused && unanswered == 0)) {
            asked = Optional.of(instance);
            askedNanos = clockNow();
            unanswered = 0;
        }
        refused = false;
        return Map.of(PodRun.POD_UID, pod.name, PodRun.ASKED, Long.toString(askedNanos / World.SECOND));
    }

    /** A node that is asked looks at the pod, behind a barrier. */
    @Override
    void ask(Command command, Consumer<Result> answer) {
        UUID sentFor = instance;
        unanswered += command instanceof Command.Join ? 1 : 0;
        Node node = simulation
                .nodes()
                .get(simulation.world.random.nextInt(simulation.nodes().size()));
        Consumer<Result> back =
                result -> simulation.world.message(node.place, place, this, () -> answer.accept(result));
        simulation.world.message(place, node.place, node, () -> {
            MembershipState state = simulation.mostRecent().orElse(node).state;
            Optional<Member> found = state.member(group, memberId);
            switch (command) {
                case Command.Join join ->
                    join(
                            node,
                            join.joiners().getFirst(),
                            found,
                            result -> simulation.world.message(node.place, place, this, () -> {
                                answered(sentFor, isRefused(result));
                                answer.accept(result);
                            }),
                            () -> simulation.world.message(node.place, place, this, () -> answered(sentFor, true)));
                case Command.Leave leave -> {
                    switch (found.map(member -> pod.rules.goodbye(pod.seen(), member.spec()))
                            .orElse(PodGoodbye.ENDED)) {
                        case ENDED -> simulation.raft.propose(node, leave, back);
                        case UNCERTAIN ->
                            simulation.raft.propose(node, new Command.Revoke(group, memberId, leave.incarnation()));
                        case RUNS -> {}
                    }
                }
                default -> simulation.raft.propose(node, command, back);
            }
        });
    }

    private static boolean isRefused(Result result) {
        return ((Result.Joins) result).results().getFirst() instanceof Result.Refused;
    }

    private void answered(UUID one, boolean no) {
        if (asked.equals(Optional.of(one))) {
            unanswered--;
            refused = no;
        }
    }

    /** @param notYet tells the agent to ask later */
    private void join(
            Node node, Command.Joiner joiner, Optional<Member> found, Consumer<Result> back, Runnable notYet) {
        if (!pod.rules.looks()) {
            simulation.raft.propose(node, new Command.Join(group, List.of(joiner)), back);
            return;
        }
        switch (PodJoin.of(pod.seen(), group.name(), found, joiner.spec().instance(), 0)) {
            case PodJoin.Admit(Optional<String> run) ->
                simulation.raft.propose(
                        node,
                        new Command.Join(
                                group,
                                List.of(run.map(one -> withRun(joiner, one)).orElse(joiner))),
                        back);
            case PodJoin.EndFormer end -> {
                notYet.run();
                pod.end(
                        node,
                        end.former(),
                        pod.rules.fate(pod.seen(), group.name(), end.former().spec()));
            }
            case PodJoin.NotYet no
            when no.waiting().isPresent() ->
                simulation.raft.propose(
                        node,
                        new Command.Withdraw(
                                group, memberId, no.waiting().get().instance().orElseThrow()),
                        _ -> notYet.run());
            case PodJoin.NotYet _ -> notYet.run();
        }
    }

    private static Command.Joiner withRun(Command.Joiner joiner, String run) {
        MemberSpec spec = joiner.spec();
        Map<String, String> metadata = new HashMap<>(spec.metadata());
        metadata.put(PodRun.METADATA, run);
        return new Command.Joiner(
                MemberSpec.of(
                        spec.memberId(),
                        spec.address(),
                        spec.mode(),
                        spec.heartbeatAddress(),
                        spec.instance(),
                        metadata),
                joiner.replaces());
    }
}
