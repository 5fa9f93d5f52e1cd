package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.LeaderTerm;
import io.groupmembership.membership.LeaseReleaseRule;
import io.groupmembership.membership.Result;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.membership.AnnouncedAddresses;
import io.groupmembership.sidecar.rules.membership.ApiCheck;
import io.groupmembership.sidecar.rules.membership.JoinStage;
import io.groupmembership.sidecar.rules.membership.LeaveStage;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.membership.SkipCheck;
import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import io.groupmembership.sidecar.rules.timing.RequestRetrier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The connections of an {@link Agent} to the nodes, with their time limits. */
final class AgentCalls {
    private static final long CONNECT_NANOS = World.SECOND;
    private static final long JOIN_NANOS = 10 * World.SECOND;
    private static final long REQUEST_NANOS = 2 * World.SECOND;

    private static final long APPLY_NANOS = 500 * World.MILLI;
    private static final int MAX_HASTY_MOVES = 5;

    /** The HTTP status of a request that the node does not put into the log. */
    private static final int NOT_YET = 425;

    private static final int UNAVAILABLE = 503;
    private static final int FULL = 507;

    /** @param status 0 if no answer came */
    private record Reply(int status, Optional<Result> result, boolean wasConnected, Optional<OwnState> state) {
        Reply(int status, Optional<Result> result, boolean wasConnected) {
            this(status, result, wasConnected, Optional.empty());
        }
    }

    private final Simulation simulation;
    private final World world;
    private final Agent agent;
    private Node node;
    private @Nullable ViewStream stream;

    private boolean isCheckingApi;
    private long reports;

    int openedStreams;

    /** How many streams in a row have brought the state of the fenced member, and were given up at once. */
    private int hastyMoves;

    private int hastyIdleMoves;

    /** A member that is fenced again and again may move once each time. */
    private @Nullable Long lastLeaseEndsNanos;

    AgentCalls(Simulation simulation, Agent agent) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.agent = agent;
        node = anyNode();
    }

    Node node() {
        return node;
    }

    Node anyNode() {
        return agent.host.onlyNode.orElseGet(() ->
                simulation.nodes().get(world.random.nextInt(simulation.nodes().size())));
    }

    private void tryAnotherIf(boolean failed, Node at) {
        List<Node> nodes = simulation.nodes();
        if (failed && at.equals(node) && nodes.size() > 1 && agent.host.onlyNode.isEmpty()) {
            node = nodes.get((at.place + 1 + world.random.nextInt(nodes.size() - 1)) % nodes.size());
        }
    }

    void sendWhatIsDue() {
        AgentState state = agent.state;
        state.lifecycle().next().ifPresent(this::run);
        state.lifecycle()
                .leadRequests()
                .next()
                .ifPresent(request -> sendStep(request.incarnation(), request.content()));
        if (!isCheckingApi && state.apiCheck().isDue()) {
            checkApi();
        }
        state.lifecycle().nextRelease().ifPresent(this::sendLeaseRelease);
        state.lifecycle().skipCheck().reads().next().ifPresent(read -> readTerms(read.content()));
        state.shards().reports().next().ifPresent(report -> {
            world.trace(() -> agent.name() + " sends " + report.content());
            send(
                    state.shards().reports(),
                    new Command.ReportShards(
                            agent.group,
                            agent.memberId,
                            report.incarnation(),
                            report.content().capacity(),
                            report.content().released(),
                            report.content().failures().map(simulation.parts::reported)));
        });
    }

    /** This read draws no random number, so that it does not change the schedules of known seeds. */
    private void checkApi() {
        boolean succeeds =
                node.alive && node.isUpToDate() && agent.host.sendsRequests() && world.reaches(agent.place, node.place);
        isCheckingApi = true;
        agent.deliverLocalInput(succeeds ? World.MILLI : ApiCheck.TIMEOUT.toNanos(), state -> {
            isCheckingApi = false;
            state.apiCheck().onResponse(succeeds ? 200 : 0);
        });
    }

    private void run(LifecycleAction action) {
        switch (action) {
            case LifecycleAction.ChooseAddress choose ->
                agent.deliverLocalInput(
                        0, _ -> choose.joinStage().onAddressChosen(new AnnouncedAddresses("", "", "", false)));
            case LifecycleAction.ProbeApplication _ ->
                agent.deliverLocalInput(0, state -> state.lifecycle().onApplicationProbed(Optional.empty()));
            case LifecycleAction.Join join -> join(join.joinStage(), join.request());
            case LifecycleAction.Watch follow -> follow(follow);
            case LifecycleAction.Leave goodbye -> sendLeave(goodbye);
            case LifecycleAction.End _ -> agent.wantsMembership = false;
        }
    }

    // ---- requests

    /**
     * Returns how to abort the call.
     *
     * @param taker returns whether to try another node
     */
    private Runnable call(Command command, long timeoutNanos, Predicate<Reply> taker) {
        Node at = node;
        boolean connects = at.alive
                && agent.host.sendsRequests()
                && world.reaches(agent.place, at.place)
                && world.reaches(at.place, agent.place);
        AtomicBoolean over = new AtomicBoolean();
        Consumer<Reply> finish = reply -> {
            if (!over.getAndSet(true)) {
                agent.update(_ -> tryAnotherIf(taker.test(reply), at));
            }
        };
        Runnable fail = () -> finish.accept(new Reply(0, Optional.empty(), connects));
        long connectNanos = agent.host.http == Host.Http.REFUSED ? World.MILLI : CONNECT_NANOS;
        world.timer(agent, world.now() + (connects ? timeoutNanos : Math.min(timeoutNanos, connectNanos)), fail);
        if (connects) {
            deliver(at, command, reply -> world.message(at.place, agent.place, agent, () -> finish.accept(reply)));
        }
        return () -> world.timer(agent, world.now(), fail);
    }

    private void deliver(Node at, Command command, Consumer<Reply> back) {
        if (!agent.host.sendsRequests()) {
            return;
        }
        world.message(agent.place, at.place, at, () -> {
            if (!agent.host.writesAreRefused && at.accepts(command) && agent.isAuthorized(at, command)) {
                at.availability.beforeHandover(
                        command,
                        () -> agent.serve(
                                at, command, result -> answer(at, command, result, world.now() + APPLY_NANOS, back)));
            } else {
                back.accept(new Reply(UNAVAILABLE, Optional.empty(), true));
            }
        });
    }

    /** Agents of 0.6.0 ask for no state with the answer to a join, and its nodes send none. Some seeds have such nodes. */
    private void answer(Node at, Command command, Optional<Result> result, long untilNanos, Consumer<Reply> back) {
        boolean isOlderNode = simulation.plan.seed() % 4 == 3 && at.place % 2 == 0;
        Optional<OwnState> state = Optional.empty();
        if (simulation.plan.checksLiveness()
                && !agent.isReleased
                && !isOlderNode
                && command instanceof Command.Join join
                && result.orElse(null) instanceof Result.Joins(List<Result> results)
                && results.getFirst() instanceof Result.Joined in) {
            if (at.state.viewNumber(agent.group) < in.view() && world.now() < untilNanos) {
                world.timer(at, world.now() + World.MILLI, () -> answer(at, command, result, untilNanos, back));
                return;
            }
            UUID instance = join.joiners().getFirst().spec().instance().orElseThrow();
            state = Optional.of(at.state.ownState(agent.group, agent.memberId, in.incarnation(), instance))
                    .filter(OwnState::idle);
        }
        back.accept(new Reply(result.isEmpty() ? NOT_YET : 200, result, true, state));
    }

    /** An earlier attempt may wait in the socket of a paused node. */
    private void maybeDuplicateLater(Runnable request) {
        if (world.chance(0.5)) {
            world.after(world.between(0, 25 * World.SECOND), request);
        }
    }

    private void send(RequestRetrier<?> repeated, Command command) {
        Runnable _ = call(command, repeated.timeout().toNanos(), reply -> {
            repeated.onResponse(Optional.of("no answer").filter(_ -> reply.result.isEmpty()));
            return reply.result.isEmpty();
        });
        maybeDuplicateLater(() -> deliver(anyNode(), command, _ -> {}));
    }

    Command.Amend amend(long incarnation, Amendment amendment) {
        return new Command.Amend(agent.group, agent.memberId, OptionalLong.of(incarnation), List.of(amendment));
    }

    // ---- the lead

    private void sendStep(long incarnation, Step step) {
        world.trace(() -> agent.name() + " sends " + step);
        Command.Amend amend = amend(
                incarnation,
                switch (step) {
                    case Step.GiveUp up -> new Amendment.GivesUp(up.token());
                    case Step.Report report -> new Amendment.Ready(report.ready());
                    default -> new Amendment.Leads(true);
                });
        if (!node.alive || !node.state.level().includes(FormatLevel.LEVEL_10)) {
            send(agent.state.lifecycle().leadRequests(), amend);
            return;
        }
        Command.Amend report = amend.numbered(++reports);
        send(agent.state.lifecycle().leadRequests(), report);
        // somebody replays its proof
        world.at(
                world.now() + (1 + reports % 8) * World.SECOND,
                () -> simulation.mostRecent().ifPresent(to -> simulation.raft.propose(to, report)));
    }

    private void readTerms(long token) {
        Node at = node;
        boolean succeeds =
                at.alive && at.isUpToDate() && agent.host.sendsRequests() && world.reaches(agent.place, at.place);
        List<SkipCheck.Term> terms = at.state.terms(agent.group).reversed().stream()
                .limit(simulation.parts.readsEarlierTerms() ? Long.MAX_VALUE : 1)
                .map(term -> new SkipCheck.Term(
                        term.memberId(),
                        Optional.of(term.view()),
                        Optional.ofNullable(term.end()).map(LeaderTerm.End::view)))
                .toList();
        agent.deliverLocalInput(succeeds ? world.delay() : REQUEST_NANOS, state -> {
            tryAnotherIf(!succeeds, at);
            if (succeeds) {
                state.lifecycle().skipCheck().onTerms(token, terms);
            } else {
                state.lifecycle().skipCheck().onReadFailed("no answer");
            }
        });
    }

    // ---- joining and leaving

    private Command command(JoinStage.Request join) {
        Map<String, String> metadata = agent.isPod()
                ? Map.of(
                        PodRun.POD_UID,
                        agent.memberId,
                        PodRun.ASKED,
                        Long.toString(join.requestedNanos() / World.SECOND))
                : Map.of();
        Long replaces = join.replaces();
        return agent.joinOf(
                Objects.requireNonNull(join.instance()),
                metadata,
                replaces == null ? OptionalLong.empty() : OptionalLong.of(replaces),
                join.drained() && agent.isCurrent && simulation.parts.joinsDrained());
    }

    void repeat(JoinStage.Request join) {
        if (simulation.plan.checksLiveness() && !(node.alive && agent.host.sendsRequests())) {
            agent.deliverLocalInput(CONNECT_NANOS, state -> state.presence().onCheckResponse(0));
        }
        deliver(
                node,
                command(join),
                reply -> agent.deliverLocalInput(
                        World.MILLI, state -> state.presence().onCheckResponse(reply.status)));
    }

    private void join(JoinStage joining, JoinStage.Request request) {
        Command command = command(request);
        if (simulation.plan.checksLiveness()) {
            UUID key = UUID.fromString(request.key());
            simulation.log.setKey(
                    command,
                    new CommandRequest.IdempotencyKey(key.getMostSignificantBits(), key.getLeastSignificantBits(), 0));
        }
        agent.state.lifecycle().slot().setAbortAction(call(command, JOIN_NANOS, reply -> {
            if (reply.status == 0) {
                return joining.onNoResponse("no answer", reply.wasConnected);
            }
            return switch (reply.result
                    .map(joins -> ((Result.Joins) joins).results().getFirst())
                    .orElse(null)) {
                case Result.Joined in -> {
                    simulation.checks.onJoinAnswered(in.incarnation(), Objects.requireNonNull(request.instance()));
                    accept(joining, in, reply.state);
                    yield false;
                }
                case Result.Revoked _ -> refuse(joining, 202, null);
                case Result.Refused no
                when no.reason() == Result.Refusal.OTHER_INSTANCE -> refuse(joining, 409, no.number());
                case Result.Refused no
                when no.reason() == Result.Refusal.MEMBERSHIP_ENDED -> refuse(joining, 409, null);
                case Result.Refused no
                when no.reason() == Result.Refusal.GROUP_FULL ->
                    refuse(joining, agent.rules.renewsRefusedKey() ? FULL : UNAVAILABLE, null);
                case null, default -> refuse(joining, reply.status == NOT_YET ? NOT_YET : UNAVAILABLE, null);
            };
        }));
    }

    private void accept(JoinStage joining, Result.Joined in, Optional<OwnState> state) {
        joining.onAccepted(
                new JoinResponse(
                        agent.group.namespace(),
                        agent.group.name(),
                        agent.memberId,
                        in.incarnation(),
                        in.view(),
                        in.monitor(),
                        new JoinResponse.Lease(
                                in.intervalMillis(),
                                in.misses(),
                                node.state.policy(agent.group).outlasts()),
                        // simulated datagrams need no key
                        new JoinResponse.Heartbeat("", null, null)),
                state,
                in.created());
        // other joins keep the schedules that they had
        state.ifPresent(_ -> agent.replayEarlyPing());
    }

    private static boolean refuse(JoinStage joining, int status, @Nullable Long living) {
        Problem problem = new Problem(
                Problem.TYPE_PREFIX + (status == FULL ? "too-many-groups" : "unavailable"),
                "",
                status,
                "status " + status,
                null,
                living,
                null);
        return joining.onRefused("a node", status, Optional.of(Duration.ofSeconds(1)), problem, List.of());
    }

    private void sendLeave(LifecycleAction.Leave action) {
        MemberSnapshot self = action.request().self();
        OptionalLong incarnation = OptionalLong.of(self.incarnation());
        world.trace(() -> agent.name() + " says " + action.request().kind());
        if (action.request().kind() == LeaveStage.Kind.LEAVE) {
            simulation.stopCommands.onLeave(self.incarnation());
        }
        Command command = switch (action.request().kind()) {
            case WITHDRAW -> new Command.Withdraw(agent.group, agent.memberId, self.instance());
            case LEAVE -> new Command.Leave(agent.group, agent.memberId, incarnation);
            case REVOKE -> agent.revocationOf(incarnation);
            case REVOKE_RUNNING -> new Command.Revoke(agent.group, agent.memberId, incarnation);
            case DRAIN -> amend(self.incarnation(), new Amendment.Drained(true));
        };
        Runnable _ = call(
                command,
                action.timeout().toNanos(),
                reply -> action.leaveStage()
                        .onResponse(
                                reply.result
                                                .filter(Result.Revoked.class::isInstance)
                                                .isPresent()
                                        ? 202
                                        : reply.status,
                                ""));
        maybeDuplicateLater(() -> deliver(anyNode(), command, _ -> {}));
    }

    private void sendLeaseRelease(LeaseRelease.PromiseRecord promised) {
        Node at = node;
        AtomicBoolean over = new AtomicBoolean();
        Consumer<Optional<String>> finish = failure -> {
            if (!over.getAndSet(true)) {
                tryAnotherIf(failure.isPresent(), at);
                agent.update(state -> state.lifecycle().onReleaseResponse(failure));
            }
        };
        world.timer(agent, world.now() + REQUEST_NANOS, () -> finish.accept(Optional.of("no answer")));
        sendLeaseRelease(
                simulation,
                agent,
                at,
                promised,
                () -> world.message(at.place, agent.place, agent, () -> finish.accept(Optional.empty())));
        maybeDuplicateLater(() -> sendLeaseRelease(simulation, agent, anyNode(), promised, () -> {}));
    }

    /** From the machine of this agent. */
    static void sendLeaseRelease(
            Simulation simulation, Agent from, Node at, LeaseRelease.PromiseRecord promised, Runnable answer) {
        simulation.world.trace(() -> "a late goodbye for " + from.memberId + " goes to " + at.name());
        simulation.checks.onLeaseReleased(from, promised.instance());
        simulation.stopCommands.onLeave(promised.incarnation());
        if (!from.host.sendsRequests() || simulation.groundTruth.lacksApiServer(from)) {
            return;
        }
        simulation.world.message(from.place, at.place, at, () -> {
            if (at.isUpToDate()) {
                LeaseReleaseRule.removal(
                                from.group,
                                at.state.member(from.group, from.memberId),
                                promised.instance(),
                                promised.incarnation())
                        .ifPresentOrElse(
                                target -> simulation.raft.propose(at, new Command.Remove(List.of(target)), result -> {
                                    if (result.equals(new Result.Removed(1))) {
                                        answer.run();
                                    }
                                }),
                                answer);
            }
        });
    }

    // ---- the stream

    private void follow(LifecycleAction.Watch action) {
        ViewStream opened = new ViewStream(simulation, agent, node, action);
        stream = opened;
        openedStreams++;
        opened.open();
        long openedNanos = world.now();
        int before = hastyIdleMoves;
        hastyIdleMoves = 0;
        agent.state.lifecycle().slot().setAbortAction(() -> {
            boolean isHasty = action.watch().isIdle()
                    && agent.wantsMembership
                    && agent.state.snapshot().state() == MemberState.FENCED
                    && world.now() - openedNanos < 5 * World.SECOND;
            hastyIdleMoves = isHasty && hastyIdleMoves == 0 ? before + 1 : 0;
            if (hastyIdleMoves > 1) {
                throw new Violation("idle storm: " + agent.name() + " has no work, and gives nodes no time to answer");
            }
            world.timer(agent, world.now(), () -> onStreamBroken(opened));
        });
    }

    void onReceived(ViewStream from, OwnState own) {
        if (!from.equals(stream)) {
            return;
        }
        agent.update(_ -> {
            from.watch.onProgress();
            boolean goesOn = from.watch.onEvent(own);
            if (goesOn) {
                agent.wasToldDrained = own.drained();
            } else {
                agent.wasToldDrained &= !Boolean.FALSE.equals(own.wasDrained());
                end(from);
            }
        });
    }

    void onStreamBroken(ViewStream broken) {
        if (broken.equals(stream)) {
            agent.update(_ -> end(broken));
        }
    }

    private void end(ViewStream ended) {
        boolean isHasty = ended.wasJustHeard() && agent.state.snapshot().state() == MemberState.FENCED;
        Long leaseEndsNanos = agent.state.snapshot().leaseEndsNanos();
        hastyMoves = isHasty && Objects.equals(leaseEndsNanos, lastLeaseEndsNanos) ? hastyMoves + 1 : 0;
        lastLeaseEndsNanos = leaseEndsNanos;
        if (hastyMoves > MAX_HASTY_MOVES) {
            throw new Violation("storm: " + agent.name() + " keeps leaving streams that work");
        }
        ended.close();
        stream = null;
        tryAnotherIf(ended.watch.onStreamEnded(0, Optional.empty()), ended.node);
    }

    /** A repeated join ends the stream too, but not for lack of patience. */
    void forgetIdleMoves() {
        hastyIdleMoves = -1;
    }

    boolean hasStream() {
        return stream != null;
    }

    boolean hasSilentStream() {
        return stream != null && stream.isSilent();
    }

    void breakStream() {
        if (stream != null) {
            onStreamBroken(stream);
        }
    }

    void silenceStream() {
        if (stream != null) {
            stream.silence();
        }
    }
}
