package io.groupmembership.e2e.leaders;

import io.groupmembership.protocol.client.Shards;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Applications that take the shards of one group, and check each start against all others. */
public final class ShardOwners {
    private final List<Owner> all = new CopyOnWriteArrayList<>();
    private final Map<Integer, Long> tokens = new HashMap<>();
    private final Map<Integer, Long> stoppedNanos = new HashMap<>();
    private final List<Duration> gaps = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private int handovers;

    /** One application. */
    public final class Owner implements Shards.Handler {
        private final String name;
        private final Set<Integer> started = ConcurrentHashMap.newKeySet();
        private final CompletableFuture<Shards> shards = new CompletableFuture<>();
        private volatile Instant startedAt = Instant.EPOCH;

        private Owner(String name) {
            this.name = name;
        }

        public Shards shards() {
            return shards.join();
        }

        public Set<Integer> started() {
            return Set.copyOf(started);
        }

        /** When it last started a shard. */
        public Instant startedAt() {
            return startedAt;
        }

        @Override
        public void start(int shard, long token) {
            startedAt = Instant.now();
            begins(this, shard, token);
            started.add(shard);
        }

        @Override
        public void stop(int shard) {
            started.remove(shard);
            ends(shard);
        }
    }

    public Owner add(String name, URI agent) {
        Owner owner = new Owner(name);
        owner.shards.complete(Shards.of(agent, owner));
        all.add(owner);
        return owner;
    }

    /** The thread may be delayed at any point, so a start counts only if its token is still valid afterwards. */
    private synchronized void begins(Owner owner, int shard, long token) {
        long nowNanos = System.nanoTime();
        List<String> rivals = all.stream()
                .filter(other ->
                        !other.equals(owner) && other.shards().token(shard).isPresent())
                .map(other -> other.name)
                .toList();
        if (owner.shards().token(shard).isEmpty()) {
            return;
        }
        long before = tokens.getOrDefault(shard, 0L);
        tokens.put(shard, token);
        if (!rivals.isEmpty() || token < before) {
            violations.add(owner.name + " starts shard " + shard + " with token " + token + " after " + before
                    + ", beside " + rivals);
        }
        handovers += token > before ? 1 : 0;
        Optional.ofNullable(stoppedNanos.remove(shard))
                .ifPresent(nanos -> gaps.add(Duration.ofNanos(nowNanos - nanos)));
    }

    private synchronized void ends(int shard) {
        stoppedNanos.put(shard, System.nanoTime());
    }

    /** How many shards are being worked on. */
    public int started() {
        return all.stream().mapToInt(owner -> owner.started.size()).sum();
    }

    boolean isStarted(int shard) {
        return all.stream().anyMatch(owner -> owner.started.contains(shard));
    }

    public synchronized int handovers() {
        return handovers;
    }

    /** The times from a stop to the next start of the same shard, since the last call. */
    public synchronized List<Duration> newGaps() {
        List<Duration> taken = List.copyOf(gaps);
        gaps.clear();
        return taken;
    }

    public synchronized List<String> newViolations() {
        List<String> taken = List.copyOf(violations);
        violations.clear();
        return taken;
    }

    public void end() {
        all.forEach(owner -> owner.shards().close());
    }
}
