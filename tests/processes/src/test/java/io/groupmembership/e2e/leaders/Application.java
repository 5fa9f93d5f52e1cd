package io.groupmembership.e2e.leaders;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.leaders.LeadershipRecords.Belief;
import io.groupmembership.protocol.client.Lease;
import io.groupmembership.protocol.clock.BootClock;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The readers of one agent's {@code /v1/self}, which record their {@link LeadershipRecords}. They outlive the agent.
 */
public final class Application {
    private static final Duration BETWEEN_SAMPLES = Duration.ofMillis(5);
    private static final Duration BETWEEN_REQUESTS = Duration.ofMillis(100);
    private static final BootClock CLOCK = BootClock.system();

    /** How an application learns that it leads. */
    public enum Readers {
        /** Only a {@link Lease} with a listener, so that a handover does not wait for the end of the lease. */
        ACKNOWLEDGING,
        /** Also a {@link Lease} without a listener, and plain requests whose answers are kept until they expire. */
        ALL
    }

    /** It has no work to stop. Returning from {@code lost} is the acknowledgement. */
    private static final class Idle implements Lease.Listener {
        @Override
        public void gained(long token) {}

        @Override
        public void lost(long token) {}
    }

    private interface Reader {
        /**
         * @param last what the previous call returned
         * @return the belief that the next call may extend
         */
        @Nullable Belief read(@Nullable Belief last) throws InterruptedException;
    }

    private final String memberId;
    private final LeadershipRecords beliefs;
    private final List<Lease> leases = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    Application(String memberId, URI agent, Readers readers, LeadershipRecords beliefs) {
        this.memberId = memberId;
        this.beliefs = beliefs;
        follow("lease with a listener", Lease.of(agent, new Idle()));
        if (readers == Readers.ALL) {
            follow("lease", Lease.of(agent));
            NodeApi api = new NodeApi(agent);
            repeat(BETWEEN_REQUESTS, last -> ask(api, last));
        }
    }

    private void follow(String name, Lease lease) {
        leases.add(lease);
        repeat(BETWEEN_SAMPLES, last -> sample(name, lease, last));
    }

    private void repeat(Duration pause, Reader reader) {
        threads.add(Thread.ofVirtual().name("reader of " + memberId).start(() -> {
            try {
                Belief belief = null;
                while (true) {
                    belief = reader.read(belief);
                    if (belief != null) {
                        beliefs.add(belief);
                    }
                    Thread.sleep(pause);
                }
            } catch (InterruptedException e) {
                // the application has ended
            }
        }));
    }

    /** The thread may be delayed at any point, so a belief runs from after its first sample to before its last. */
    private @Nullable Belief sample(String name, Lease lease, @Nullable Belief last) {
        long beforeNanos = CLOCK.nanos();
        Optional<Long> token = lease.leadership();
        long afterNanos = CLOCK.nanos();
        if (token.isEmpty()) {
            return null;
        }
        return last != null && last.token() == token.get()
                ? last.until(beforeNanos)
                : new Belief(memberId, name, token.get(), afterNanos, beforeNanos);
    }

    /** A later answer never shortens a belief: an application may keep an answer until the time that it names. */
    private @Nullable Belief ask(NodeApi agent, @Nullable Belief last) throws InterruptedException {
        JsonNode self;
        try {
            self = agent.get("/v1/self").json();
        } catch (IOException e) {
            return last;
        }
        long nowNanos = CLOCK.nanos();
        long endNanos = self.path("leaseEndsBoottimeNanos").asLong();
        long token = self.path("incarnation").asLong();
        if (!self.path("leader").asBoolean() || endNanos <= nowNanos) {
            return last;
        }
        return last != null && last.token() == token && nowNanos <= last.untilNanos()
                ? last.until(endNanos)
                : new Belief(memberId, "plain reader", token, nowNanos, endNanos);
    }

    /** Whether all of its leases say that it leads with this token, and that has been recorded. */
    boolean leadsWith(long token) {
        return leases.stream().allMatch(lease -> lease.leadership().equals(Optional.of(token)))
                && beliefs.latest(1).stream().anyMatch(belief -> belief.token() == token);
    }

    Optional<Long> leadership() {
        return leases.getFirst().leadership();
    }

    /** Drains its own member, through the agent. */
    public void drain() throws IOException {
        leases.getFirst().drain();
    }

    void end() {
        threads.forEach(Thread::interrupt);
        leases.forEach(Lease::close);
    }
}
