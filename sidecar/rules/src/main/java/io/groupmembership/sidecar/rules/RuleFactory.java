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
public class RuleFactory {
    private final Machine machine;
    private final RandomGenerator random;

    /** @param random must be unpredictable, because no two agents may draw the same instance */
    public RuleFactory(Machine machine, RandomGenerator random) {
        this.machine = machine;
        this.random = random;
    }

    final RandomGenerator random() {
        return random;
    }

    protected final UUID randomUuid() {
        return new UUID(random.nextLong(), (random.nextLong() >>> 2) | Long.MIN_VALUE);
    }

    protected UUID newInstance() {
        return AgentInstance.of(machine, randomUuid());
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
    protected Duration idleStreamTimeout() {
        return Duration.ofSeconds(8);
    }

    protected CommandDeadline deadline(long promiseEndsNanos, StopTime time) {
        return new CommandDeadline(promiseEndsNanos, time);
    }

    protected ApplicationLease lease() {
        return new ApplicationLease();
    }

    protected LeaseRelease leaseRelease(AgentState agent) {
        return new LeaseRelease(agent);
    }

    protected JobLocks jobs(AgentState agent) {
        return new JobLocks(agent);
    }

    protected GracefulShutdown shutdown(AgentState agent) {
        return new GracefulShutdown(agent);
    }

    protected Lending lending() {
        return new Lending();
    }
}
