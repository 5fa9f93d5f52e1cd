package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Request;
import io.groupmembership.membership.Result;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.Candidacy.Goodbye;
import io.groupmembership.protocol.lease.Candidacy.Role;
import io.groupmembership.protocol.lease.Candidacy.Step;
import io.groupmembership.protocol.lease.CommandDeadline;
import io.groupmembership.protocol.lease.Promises;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.protocol.lease.StreamLag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * An agent that follows its group's views and tells applications whether they lead. {@link Candidacy},
 * {@link Promises} and {@link StreamLag} decide; this class stands for the threads and connections around them.
 */
final class LeadAgent extends Client {
    private static final long REPEAT_NANOS = 2 * World.SECOND;
    private static final long READERS_NANOS = 2 * World.SECOND;

    private static final String COMMAND = "the command";

    final List<Application> applications = new ArrayList<>();
    final Optional<ShardAgent> shards;

    private final Simulation simulation;
    private final World world;
    private final boolean hasCommand;
    private final Map<String, Watcher> connected = new LinkedHashMap<>();
    private final Alarm leadAlarm = new Alarm(this::changed);
    private final Alarm lagAlarm = new Alarm(this::changed);
    private Candidacy candidacy = new Candidacy(0, new Promises());
    private StreamLag lag = new StreamLag(0);
    private @Nullable ViewStream stream;
    private long knownView;
    private boolean fullViewNeeded;
    private long leaseEndsNanos;
    private Step sent = new Step.Nothing();
    private long sentNanos;
    private boolean applicationEnded;
    private boolean saidGoodbye;

    private final Role role;
    private final boolean whileLeader;
    private final long stopNanos;
    private boolean healthy = true;
    private long intervalNanos = World.SECOND;
    private StopTime stopTime = StopTime.of(0, 0, 0);
    private @Nullable LeaderCommand command;
    private final List<LeaderCommand> stopped = new ArrayList<>();

    private static final class Watcher {
        final Application application;
        final int life;
        Application.@Nullable Answer last;

        Watcher(Application application) {
            this.application = application;
            this.life = application.life();
        }
    }

    /** A timer that keeps only its earliest time. */
    final class Alarm {
        private final Runnable action;
        private long dueNanos = Long.MAX_VALUE;

        Alarm(Runnable action) {
            this.action = action;
        }

        void in(long nanos) {
            long due = Math.max(world.now() + 1, clock.trueTimeOf(clockNow() + nanos));
            if (due < dueNanos) {
                dueNanos = due;
                world.timer(LeadAgent.this, due, () -> {
                    if (dueNanos == due) {
                        dueNanos = Long.MAX_VALUE;
                        action.run();
                    }
                });
            }
        }
    }

    LeadAgent(Simulation simulation, int place, long number, GroupKey group, String memberId, Clock clock) {
        super(simulation, place, number, group, memberId, clock);
        this.simulation = simulation;
        this.world = simulation.world;
        SplittableRandom random = new SplittableRandom(~number);
        SplittableRandom ofCommand = new SplittableRandom(number + 1);
        boolean mayHaveMore = simulation.hasCommands && hasLease();
        this.whileLeader = mayHaveMore && ofCommand.nextInt(3) > 0;
        this.role = !mayHaveMore || ofCommand.nextInt(3) == 0
                ? Role.UNCHECKED
                : whileLeader ? Role.STANDS_BY : Role.LEADS_WHEN_READY;
        this.stopNanos = ofCommand.nextInt(3) * 700L * World.MILLI;
        this.hasCommand = random.nextBoolean() || whileLeader;
        this.shards = simulation.hasShards && hasLease()
                ? Optional.of(new ShardAgent(simulation, this, hasCommand))
                : Optional.empty();
        List<Application.Kind> kinds = List.of(Application.Kind.values());
        if (whileLeader) {
            applications.add(new Application(simulation, this, kinds.get(random.nextInt(1, 3)), false));
            return;
        }
        applications.add(new Application(simulation, this, kinds.get(random.nextInt(3)), hasCommand));
        if (random.nextInt(3) == 0) {
            // beside a command, only a reader with a name is protected
            Application.Kind kind = kinds.get(random.nextInt(hasCommand ? 1 : 0, 3));
            applications.add(new Application(simulation, this, kind, false));
        }
    }

    @Override
    void start() {
        super.start();
        applications.forEach(Application::start);
        shards.ifPresent(ShardAgent::start);
    }

    Alarm newAlarm() {
        return new Alarm(this::changed);
    }

    /** Until when the application may be promised something; now if it may not. */
    long promiseEndsNanos() {
        return believes() && !candidacy.isVoid() ? leaseEndsNanos : clockNow();
    }

    private void stepDownForGood() {
        candidacy.stepDown();
        shards.ifPresent(agent -> agent.ownership().end());
    }

    private void endWorkers() {
        shards.ifPresent(agent -> agent.workers.forEach(ShardWorker::die));
    }

    List<Leader> leaders() {
        List<Leader> all = new ArrayList<>(applications);
        all.addAll(stopped);
        if (command != null) {
            all.add(command);
        }
        return all;
    }

    // ---- the membership

    @Override
    MemberSpec described(MemberSpec spec) {
        return switch (role) {
            case UNCHECKED -> spec;
            case LEADS_WHEN_READY -> spec.leadingWhenReady();
            case STANDS_BY -> simulation.parts.nodesKnowStandbys() ? spec.standingBy() : spec.leadingWhenReady();
        };
    }

    @Override
    void joined(Result.Joined answer, boolean isNew) {
        if (isNew) {
            candidacy = simulation.newCandidacy(heartbeat.incarnation(), role, this::clockNow);
            candidacy.checked(passes());
            lag = simulation.parts.streamLag(clockNow());
            knownView = answer.view() - 1;
            fullViewNeeded = !answer.created();
            sent = new Step.Nothing();
            shards.ifPresent(ShardAgent::admitted);
        } else if (simulation.parts.repeatedJoinSkipsViews()) {
            knownView = Math.max(knownView, answer.view());
            lag.reached(knownView);
        }
        follow(anyNode());
        changed();
    }

    /** With a lease it finds out from its stream. */
    @Override
    boolean asksWhenFenced() {
        return !hasLease();
    }

    /** As for a new heartbeat key. */
    void repeatJoin() {
        if (wants && stream != null) {
            closeStream();
            join();
        }
    }

    @Override
    void anew() {
        closeStream();
        stepDownForGood();
        super.anew();
    }

    @Override
    void granted(long leaseNanos) {
        stopTime = StopTime.of(stopNanos, intervalNanos, leaseNanos);
    }

    @Override
    void heardOf(long view, long intervalNanos) {
        this.intervalNanos = intervalNanos == 0 ? this.intervalNanos : intervalNanos;
        candidacy.heardOf(view);
        lag.heardOf(view, intervalNanos, clockNow());
        if (intervalNanos == 0 && heartbeat.isValid(clockNow())) {
            leaseEndsNanos = clockNow() + heartbeat.leftNanos(clockNow());
            lag.leaseEndsAt(leaseEndsNanos, clockNow());
        }
        changed();
    }

    // ---- the stream

    private Node anyNode() {
        return simulation.nodes().get(world.random.nextInt(simulation.nodes().size()));
    }

    private Node nodeAfter(Node failed) {
        List<Node> nodes = simulation.nodes();
        int others = nodes.size() - 1;
        return others == 0 ? failed : nodes.get((failed.place + 1 + world.random.nextInt(others)) % nodes.size());
    }

    private void follow(Node node) {
        closeStream();
        lag.progressed(clockNow());
        stream = new ViewStream(simulation, this, node, fullViewNeeded ? -1 : knownView);
        stream.open();
    }

    private void closeStream() {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }

    void silenceStream() {
        if (stream != null) {
            stream.silence();
        }
    }

    boolean hasSilentStream() {
        return stream != null && stream.isSilent();
    }

    void broke(ViewStream broken) {
        world.timer(this, world.now() + world.between(World.MILLI, 250 * World.MILLI), () -> {
            if (broken == stream) {
                follow(nodeAfter(broken.node));
            }
        });
    }

    void received(ViewStream from, ViewStream.Event event) {
        if (from != stream || !wants) {
            return;
        }
        lag.progressed(clockNow());
        if (event.view() <= knownView) {
            repeatJoin();
        } else if (event.gone().equals(Optional.of(LeaveReason.REPLACED))) {
            closeStream();
            giveWay();
        } else if (event.gone().isPresent()) {
            anew();
        } else {
            knownView = event.view();
            fullViewNeeded = false;
            event.own()
                    .ifPresent(own -> candidacy.listed(
                            own.eligibility().drained(), !own.eligibility().unready(), own.leadOrder()));
            candidacy.saw(event.view(), event.leads());
            lag.reached(event.view());
        }
        changed();
    }

    // ---- the local API

    Application.Answer answer(String reader) {
        long now = clockNow();
        long receipt = candidacy.toAcknowledge(reader, now).orElse(0);
        if (!hasLease() && simulation.parts.leadsWithoutLease() && candidacy.leads()) {
            return new Application.Answer(candidacy.token(), now + World.SECOND, 0);
        }
        if (!believes() || !candidacy.leads()) {
            return new Application.Answer(0, 0, receipt);
        }
        if (role == Role.LEADS_WHEN_READY && !passes()) {
            throw new Violation("readiness: " + name() + " says that it leads, but its check fails");
        }
        candidacy.promise(reader, leaseEndsNanos, now);
        return new Application.Answer(candidacy.token(), leaseEndsNanos, 0);
    }

    void connect(String reader, Application application) {
        if (application.alive) {
            connected.put(reader, new Watcher(application));
            changed();
        }
    }

    void disconnect(String reader) {
        connected.remove(reader);
        changed();
    }

    void closed(String reader) {
        candidacy.closed(reader);
        disconnect(reader);
    }

    void acknowledged(String reader, long receipt) {
        candidacy.acknowledged(reader, receipt, clockNow());
        changed();
    }

    /** An application asks for no more work. */
    void drainItself() {
        long incarnation = heartbeat.incarnation();
        ask(amend(new Amendment.Drained(true)), result -> {
            if (result instanceof Result.Amended && incarnation == heartbeat.incarnation()) {
                candidacy.stepDown();
                changed();
            }
        });
    }

    // ---- the check and the command

    boolean knowsThatItLeads() {
        return believes() && candidacy.leads();
    }

    boolean isChecked() {
        return role != Role.UNCHECKED;
    }

    boolean standsBy() {
        return role == Role.STANDS_BY;
    }

    boolean passes() {
        return healthy && (!whileLeader || (command != null && !command.isStopping()));
    }

    /** Call this on the agent's thread. */
    void setHealthy(boolean isHealthy) {
        healthy = isHealthy;
        changed();
    }

    void wake() {
        world.timer(this, world.now(), this::changed);
    }

    private void supervise() {
        if (command != null) {
            command.follow(answer(COMMAND), stopTime);
            if (standsBy() && !healthy) {
                candidacy.resign(command.token, clockNow() + world.between(0, 4 * World.SECOND));
                command.follow(answer(COMMAND), stopTime);
            }
            if (command.isStopping()) {
                candidacy.resign(command.token, clockNow());
                if (believes() && candidacy.prolong(COMMAND, leaseEndsNanos, clockNow())) {
                    command.prolonged(leaseEndsNanos, stopTime);
                }
            }
            if (command.hasEnded()) {
                stopped.add(command);
                command = null;
                candidacy.applicationEnded(connected.keySet());
            }
        }
        if (command == null && wants && believes() && candidacy.leads()) {
            CommandDeadline deadline = simulation.parts.deadline(leaseEndsNanos, stopTime);
            if (!deadline.isStopping(clockNow())) {
                command = new LeaderCommand(simulation, this, answer(COMMAND).token(), deadline);
                simulation.leadChecks.told(command);
                wake();
            }
        }
    }

    // ---- what follows from a change

    private void changed() {
        if (wants && hasLease() && candidacy.isVoid() && heartbeat.holds(heartbeat.incarnation())) {
            world.tell(() -> name() + " hears of a later epoch");
            anew();
        }
        candidacy.checked(passes());
        if (whileLeader) {
            supervise();
            candidacy.checked(passes());
        }
        connected.forEach((reader, watcher) -> {
            Application.Answer answer = answer(reader);
            if (!answer.equals(watcher.last)) {
                watcher.last = answer;
                watcher.application.send(watcher.life, answer);
            }
        });
        shards.ifPresent(ShardAgent::changed);
        if (left) {
            sayGoodbye(false);
        } else if (wants && heartbeat.holds(heartbeat.incarnation())) {
            takeStep();
            guardStream();
        }
    }

    private void guardStream() {
        if (stream == null || !hasLease()) {
            return;
        }
        if (lag.leftNanos(clockNow()) <= 0) {
            lag.moved(clockNow());
            follow(nodeAfter(stream.node));
        }
        lagAlarm.in(lag.leftNanos(clockNow()));
    }

    private void takeStep() {
        Step step = candidacy.next(clockNow());
        switch (step) {
            case Step.Nothing _ -> sent = step;
            case Step.Wait wait -> leadAlarm.in(wait.nanos());
            case Step.GiveUp up -> repeat(step, () -> giveUp(up.token()));
            case Step.Report report -> repeat(step, () -> alsoLate(amend(new Amendment.Ready(report.ready()))));
            case Step.AskForToken _ -> repeat(step, () -> alsoLate(amend(new Amendment.Leads(true))));
        }
    }

    private void repeat(Step step, Runnable request) {
        if (!step.equals(sent) || clockNow() - sentNanos >= REPEAT_NANOS) {
            sent = step;
            sentNanos = clockNow();
            world.tell(() -> name() + " sends " + step);
            request.run();
        }
        leadAlarm.in(sentNanos + REPEAT_NANOS - clockNow());
    }

    private void giveUp(long token) {
        switch (simulation.releases) {
            // without a key, because the nodes forget keys
            case CURRENT -> alsoLate(amend(new Amendment.GivesUp(token)));
            case OLD_NODES -> {
                Command command = amend(new Amendment.Leads(false));
                if (simulation.parts.oldRequestHasKey()) {
                    simulation.log.setKey(command, new Request.IdempotencyKey(number, token, 0));
                }
                alsoLate(command);
            }
            case OLD_AGENTS -> {
                long incarnation = heartbeat.incarnation();
                alsoLate(() -> {
                    Node node = anyNode();
                    world.message(place, node.place, node, () -> node.oldAgentGivesUp(group, memberId, incarnation));
                });
            }
        }
    }

    private Command amend(Amendment amendment) {
        return new Command.Amend(group, memberId, OptionalLong.of(heartbeat.incarnation()), List.of(amendment));
    }

    void alsoLate(Command command) {
        alsoLate(() -> ask(command, _ -> {}));
    }

    /** An earlier attempt may wait in the socket of a paused node. */
    private void alsoLate(Runnable request) {
        request.run();
        if (world.chance(0.5)) {
            world.after(world.between(0, 25 * World.SECOND), request);
        }
    }

    // ---- the end

    @Override
    void dieWithApplication() {
        applications.forEach(Application::die);
        endWorkers();
        if (command != null) {
            command.kill();
        }
        die();
    }

    /** SIGTERM. A command usually ends with it, but may leave a process behind. */
    @Override
    void leave() {
        if (left) {
            return;
        }
        applicationEnded = whileLeader || (hasCommand && world.chance(0.8));
        if (command != null) {
            command.kill();
        }
        if (applicationEnded) {
            applications.stream().filter(one -> one.ofCommand).forEach(Application::die);
            endWorkers();
        }
        wants = false;
        left = true;
        closeStream();
        heartbeat.end();
        stepDownForGood();
        world.timer(this, world.now(), this::changed);
        world.timer(this, world.now() + READERS_NANOS, () -> sayGoodbye(true));
    }

    private void sayGoodbye(boolean late) {
        Goodbye goodbye = candidacy
                .goodbye(applicationEnded, connected.keySet(), clockNow())
                .orLater(shards.map(agent -> agent.goodbye(applicationEnded)).orElse(Goodbye.LEAVE));
        if (saidGoodbye || (goodbye == Goodbye.WAIT && !late)) {
            return;
        }
        saidGoodbye = true;
        world.tell(() -> name() + " says " + goodbye);
        OptionalLong incarnation = OptionalLong.of(heartbeat.incarnation());
        alsoLate(
                goodbye == Goodbye.LEAVE
                        ? new Command.Leave(group, memberId, incarnation)
                        : new Command.Revoke(group, memberId, incarnation));
    }
}
