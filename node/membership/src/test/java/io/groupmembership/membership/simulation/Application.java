package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.lease.Promises;

/** A process that asks its agent whether it leads, and relies on each answer for as long as the answer says. */
final class Application extends Actor implements Leader {
    private static final long POLL_NANOS = 500 * World.MILLI;

    /** How it asks. */
    enum Kind {
        POLLS,
        WATCHES,
        WATCHES_AND_ACKNOWLEDGES
    }

    /**
     * @param token 0 unless the member leads
     * @param receipt what the agent waits for; otherwise 0
     */
    record Answer(long token, long untilNanos, long receipt) {}

    final LeadAgent agent;
    final Kind kind;
    /** Whether it is a process of the agent's command. */
    final boolean ofCommand;

    private final Simulation simulation;
    private final World world;
    private String reader = Promises.UNNAMED;
    private long token;
    private long untilNanos;
    private long lastArrivalNanos;

    Application(Simulation simulation, LeadAgent agent, Kind kind, boolean ofCommand) {
        super(agent.place, agent.clock);
        this.simulation = simulation;
        this.world = simulation.world;
        this.agent = agent;
        this.kind = kind;
        this.ofCommand = ofCommand;
    }

    @Override
    public LeadAgent agent() {
        return agent;
    }

    @Override
    public String name() {
        return "the application of " + agent.name() + " (" + kind + ")";
    }

    void start() {
        alive = true;
        token = 0;
        if (kind == Kind.POLLS) {
            poll();
        } else {
            String name = Long.toString(world.random.nextLong());
            reader = name;
            toAgent(() -> agent.connect(name, this));
        }
    }

    /** The kernel closes its connection. */
    @Override
    void die() {
        super.die();
        String name = reader;
        world.timer(agent, world.now() + World.MILLI, () -> agent.disconnect(name));
    }

    /** It stops, gives back its promise, and ends. */
    void close() {
        String name = reader;
        die();
        toAgent(() -> agent.closed(name));
    }

    @Override
    public long leadsWith() {
        return alive && untilNanos - clock.at(world.now()) > 0 ? token : 0;
    }

    private void poll() {
        if (agent.alive) {
            world.timer(this, world.now() + POLL_NANOS, this::poll);
            int life = life();
            toAgent(() -> send(life, agent.answer(Promises.UNNAMED)));
        }
    }

    private void toAgent(Runnable request) {
        world.timer(agent, world.now() + world.delay(), request);
    }

    /** Answers arrive in order, and only at the process that has asked. */
    void send(int life, Answer answer) {
        if (life == life()) {
            lastArrivalNanos = Math.max(lastArrivalNanos, world.now() + world.delay());
            world.timer(this, lastArrivalNanos, () -> receive(answer));
        }
    }

    private void receive(Answer answer) {
        if (answer.receipt != 0 && kind == Kind.WATCHES_AND_ACKNOWLEDGES) {
            long stopping = token;
            // its callback takes some time, and it acts until that has returned
            world.timer(this, world.now() + world.between(0, world.chance(0.8) ? World.MILLI : World.SECOND), () -> {
                token = token == stopping ? 0 : token;
                acknowledge(answer.receipt);
            });
        } else if (answer.token != 0) {
            token = answer.token;
            untilNanos = answer.untilNanos;
            simulation.leadChecks.told(this);
        } else if (world.chance(0.5)) {
            // otherwise another of its threads still relies on the earlier answer
            token = 0;
        }
    }

    private void acknowledge(long receipt) {
        String name = reader;
        toAgent(() -> agent.acknowledged(name, receipt));
        // a repetition that arrives late
        world.timer(agent, world.now() + World.SECOND, () -> agent.acknowledged(name, receipt));
    }

    /** It stops, and sends its token although nobody has asked for anything. It leads on with the next answer. */
    void acknowledgeUnasked() {
        if (kind != Kind.POLLS && leadsWith() != 0) {
            acknowledge(token);
            token = 0;
        }
    }
}
