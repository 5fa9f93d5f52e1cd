package io.groupmembership.membership.simulation;

import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Promises;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A process that asks its agent whether it leads, and relies on each answer for as long as the answer says. */
class Application extends Actor implements LeaderProcess {
    private static final long POLL_NANOS = 500 * World.MILLI;

    /** How it asks. */
    enum Kind {
        POLLS,
        WATCHES,
        WATCHES_AND_ACKNOWLEDGES
    }

    final Agent agent;
    final Kind kind;

    /** Whether it starts and ends with the agent's command, or with the pod's container. */
    final boolean isMain;

    private final Simulation simulation;
    private final World world;
    String reader = Promises.UNNAMED;
    private ReaderRegistry.@Nullable Reader stream;
    long token;
    long untilNanos;
    private long lastArrivalNanos;
    private ReaderRegistry.@Nullable Answer asMember;

    Application(Simulation simulation, Agent agent, Kind kind, boolean isMain) {
        super(agent.place, agent.clock);
        this.simulation = simulation;
        this.world = simulation.world;
        this.agent = agent;
        this.kind = kind;
        this.isMain = isMain;
    }

    @Override
    public Agent agent() {
        return agent;
    }

    @Override
    public String name() {
        return "the application of " + agent.name() + " (" + (isLauncher() ? "a command" : kind) + ")";
    }

    boolean isLauncher() {
        return false;
    }

    void start() {
        if (alive || (isMain && !agent.applicationRuns())) {
            return;
        }
        alive = true;
        asMember = null;
        token = 0;
        if (kind == Kind.POLLS) {
            poll();
        } else {
            watch();
        }
    }

    /** The kernel closes its connection. */
    @Override
    void die() {
        super.die();
        disconnect();
    }

    void disconnect() {
        ReaderRegistry.Reader closed = stream;
        stream = null;
        if (closed != null) {
            agent.deliverLocalInput(World.MILLI, _ -> closed.onDisconnected());
        }
    }

    /** It stops, gives back its promise, and ends. */
    void close() {
        String name = reader;
        die();
        agent.deliverLocalInput(world.delay(), state -> state.readers().close(name));
    }

    @Override
    public long leadsWith() {
        return alive && untilNanos - clock.at(world.now()) > 0 ? token : 0;
    }

    /** It believes that it is a member for as long as an answer has said. */
    boolean reliesOn(UUID instance) {
        return alive
                && asMember != null
                && asMember.self().instance().equals(instance)
                && Objects.requireNonNull(asMember.self().leaseEndsNanos()) - clock.at(world.now()) > 0;
    }

    private void poll() {
        if (agent.alive) {
            world.timer(this, world.now() + POLL_NANOS, this::poll);
            int life = generation();
            OptionalLong started = agent.startedNanos();
            agent.deliverLocalInput(
                    world.delay(),
                    state -> send(
                            life,
                            state.readers()
                                    .open(Promises.UNNAMED, started)
                                    .answer()
                                    .orElseThrow()));
        }
    }

    private void watch() {
        reader = Long.toString(world.random.nextLong());
        connect();
    }

    ReaderRegistry.Work work() {
        return ReaderRegistry.Work.UNKNOWN;
    }

    boolean isConnected() {
        return stream != null;
    }

    /** Its stream breaks, and it opens another one with the same name. */
    void reconnect() {
        // a reader beside a command is protected only while its stream is open, as the guarantees say
        if (isConnected() && (isMain || !agent.options.hasCommand())) {
            disconnect();
            world.timer(this, world.now() + world.between(World.MILLI, 2 * World.SECOND), this::connect);
        }
    }

    private void connect() {
        int life = generation();
        agent.deliverLocalInput(world.delay(), state -> {
            if (life == generation()) {
                ReaderRegistry.Reader opened = state.readers().open(reader, agent.startedNanos(), work());
                stream = opened;
                agent.hold(() -> {
                    opened.nextEvent(isLauncher()).ifPresent(answer -> send(life, answer));
                    return opened.hasEnded();
                });
            }
        });
    }

    /** Answers arrive in order, and only at the process that has asked. */
    private void send(int life, ReaderRegistry.Answer answer) {
        if (answer.self().leads()
                && agent.options.role() == Candidacy.Role.LEADS_WHEN_READY
                && !agent.state.application().isPassing()) {
            throw new Violation("readiness: " + agent.name() + " says that it leads, but its check fails");
        }
        if (life == generation()) {
            lastArrivalNanos = Math.max(lastArrivalNanos, world.now() + world.delay());
            world.timer(this, lastArrivalNanos, () -> {
                asMember = answer.self().state() == MemberState.MEMBER ? answer : asMember;
                receive(answer);
            });
        }
    }

    void receive(ReaderRegistry.Answer answer) {
        if (answer.receipt().isPresent() && kind == Kind.WATCHES_AND_ACKNOWLEDGES) {
            long stopping = token;
            // its callback takes some time, and it acts until that has returned
            world.timer(this, world.now() + world.between(0, world.chance(0.8) ? World.MILLI : World.SECOND), () -> {
                token = token == stopping ? 0 : token;
                acknowledge(answer.receipt().getAsLong());
            });
        } else if (answer.self().leads()) {
            token = answer.self().token();
            untilNanos = Objects.requireNonNull(answer.self().leaseEndsNanos());
            simulation.leadChecks.onToldToLead(this);
        } else if (world.chance(0.5)) {
            // otherwise another of its threads still relies on the earlier answer
            token = 0;
        }
    }

    final void acknowledge(long receipt) {
        String name = reader;
        agent.deliverLocalInput(world.delay(), state -> state.readers().acknowledge(name, receipt));
        // a repetition that arrives late
        agent.deliverLocalInput(World.SECOND, state -> state.readers().acknowledge(name, receipt));
    }

    /** It stops, and sends its token although nobody has asked for anything. It leads on with the next answer. */
    void acknowledgeUnasked() {
        if (kind != Kind.POLLS && leadsWith() != 0) {
            acknowledge(token);
            token = 0;
        }
    }
}
