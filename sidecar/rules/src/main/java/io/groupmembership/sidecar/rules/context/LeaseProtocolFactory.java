package io.groupmembership.sidecar.rules.context;

import io.groupmembership.protocol.AgentInstance;
import io.groupmembership.protocol.Machine;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.CommandDeadline;
import io.groupmembership.sidecar.rules.promise.Lending;
import io.groupmembership.sidecar.rules.promise.Ownership;
import io.groupmembership.sidecar.rules.promise.Promises;
import io.groupmembership.sidecar.rules.timing.StreamLag;
import java.time.Duration;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Creates random identifiers, and the state machines of {@code protocol.lease}. The simulator overrides its methods to
 * break one rule at a time.
 */
public class LeaseProtocolFactory {
    private final Machine machine;
    private final RandomGenerator random;

    /** @param random must be unpredictable, because no two agents may draw the same instance */
    public LeaseProtocolFactory(Machine machine, RandomGenerator random) {
        this.machine = machine;
        this.random = random;
    }

    public final RandomGenerator random() {
        return random;
    }

    public final UUID randomUuid() {
        return new UUID(random.nextLong(), (random.nextLong() >>> 2) | Long.MIN_VALUE);
    }

    public UUID newInstance() {
        return AgentInstance.of(machine, randomUuid());
    }

    public Candidacy candidacy(long incarnation, Candidacy.Role role) {
        return new Candidacy(incarnation, new Promises(), role);
    }

    public Ownership ownership(long nowNanos) {
        return new Ownership(nowNanos);
    }

    public StreamLag streamLag(long nowNanos) {
        return new StreamLag(nowNanos);
    }

    /** How long an idle member without a lease stays with a node that has not answered. A busy node lets it wait. */
    public Duration idleStreamTimeout() {
        return Duration.ofSeconds(8);
    }

    public CommandDeadline deadline(long promiseEndsNanos, StopTime time) {
        return new CommandDeadline(promiseEndsNanos, time);
    }

    public Lending lending() {
        return new Lending();
    }
}
