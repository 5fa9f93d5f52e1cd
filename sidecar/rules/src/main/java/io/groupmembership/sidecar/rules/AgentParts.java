package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.AgentInstance;
import io.groupmembership.protocol.Machine;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.CommandDeadline;
import io.groupmembership.protocol.lease.Lending;
import io.groupmembership.protocol.lease.Ownership;
import io.groupmembership.protocol.lease.Promises;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.protocol.lease.StreamLag;
import java.time.Duration;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** Creates what an agent is made of. The simulator overrides this to break one rule at a time. */
public class AgentParts {
    private final Machine machine;
    private final RandomGenerator random;

    /** @param random must be unpredictable, because no two agents may draw the same instance */
    public AgentParts(Machine machine, RandomGenerator random) {
        this.machine = machine;
        this.random = random;
    }

    final RandomGenerator random() {
        return random;
    }

    protected final UUID unique() {
        return new UUID(random.nextLong(), (random.nextLong() >>> 2) | Long.MIN_VALUE);
    }

    protected UUID instance() {
        return AgentInstance.of(machine, unique());
    }

    protected Candidacy candidacy(long incarnation, Candidacy.Role role) {
        return new Candidacy(incarnation, new Promises(), role);
    }

    protected Ownership ownership(long nowNanos) {
        return new Ownership(nowNanos);
    }

    protected StreamLag streamLag(long nowNanos) {
        return new StreamLag(nowNanos);
    }

    protected StreamSuspension streamSuspension() {
        return new StreamSuspension(random);
    }

    /** How long an idle member without a lease stays with a node that has not answered. A busy node lets it wait. */
    protected Duration idlePatience() {
        return Duration.ofSeconds(8);
    }

    protected CommandDeadline deadline(long promiseEndsNanos, StopTime time) {
        return new CommandDeadline(promiseEndsNanos, time);
    }

    protected OwnLease lease() {
        return new OwnLease();
    }

    protected LateGoodbyes goodbyes(AgentState agent) {
        return new LateGoodbyes(agent);
    }

    protected Jobs jobs(AgentState agent) {
        return new Jobs(agent);
    }

    protected Shutdown shutdown(AgentState agent) {
        return new Shutdown(agent);
    }

    protected Lending lending() {
        return new Lending();
    }
}
