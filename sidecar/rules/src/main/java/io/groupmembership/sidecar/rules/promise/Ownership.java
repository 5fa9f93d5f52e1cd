package io.groupmembership.sidecar.rules.promise;

import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The agent's side of shards, for one incarnation: which of them it may promise to its application, and when it may
 * release one.
 *
 * <ol>
 *   <li>One reader has the shards at a time. It keeps that place until it leaves, or has stopped asking and its last
 *       promise has run out. All its shards are released then, so the next reader gets new tokens.
 *   <li>Each answer promises the listed shards until the end of the member's lease.
 *   <li>A recalled grant is retired: it is in no later answer, whatever the nodes list.
 *   <li>A retired grant is released when the reader confirms an answer that lacks it, unless it is still stopping that
 *       shard. It is also released when the last promise that had it has run out. A grace time can prolong that promise.
 *   <li>A list that is not newer than an earlier one is ignored.
 * </ol>
 *
 * <p>Not thread-safe.
 */
public class Ownership {
    /** A request must be answered within this time. */
    public static final long LONGEST_WAIT_NANOS = 5_000_000_000L;

    private static final long READER_TIMEOUT_NANOS = LONGEST_WAIT_NANOS + 1_000_000_000L;
    private static final long FOREVER_NANOS = Long.MAX_VALUE / 4;
    private static final String NOBODY = "";

    /** @param shards the reader may work on these until {@code untilNanos} */
    public record Answer(long version, int count, List<Grant> shards, long untilNanos) {}

    /** What the agent has to tell the nodes. It repeats that until a list shows the result. */
    public record Report(int capacity, List<Grant> released) {}

    /** The reader may rely on a retired grant until it is done with this version, or until this time. */
    private record Hold(long version, long endNanos, OptionalLong graceEndsNanos) {}

    private final Set<Grant> retired = new LinkedHashSet<>();
    private final Map<Grant, Hold> holds = new HashMap<>();
    private ShardList list = ShardList.NONE;
    private List<Grant> active = List.of();
    private long version;
    private boolean ended;

    private String reader = NOBODY;

    /** The last reader that left. A delayed request from it must not make it the reader again. */
    private String former = NOBODY;

    private int capacity;
    private long toldVersion;
    private long promisedNanos;
    private long askedNanos;

    /** Starts the version numbers at the current time, so that those of earlier incarnations and agents are smaller. */
    public Ownership(long nowNanos) {
        version = Math.max(1, nowNanos);
        promisedNanos = nowNanos;
    }

    // ---- what the nodes say

    public void listed(ShardList newer) {
        if (isNewer(newer)) {
            list = newer;
            Set<Grant> owned = new HashSet<>(newer.kept());
            owned.addAll(newer.recalled());
            retired.retainAll(owned);
            holds.keySet().retainAll(owned);
            retire(capacity == 0 ? owned : newer.recalled());
        }
    }

    /** The shards that this reader may keep; empty if another reader has them. */
    public Optional<List<Grant>> shardsOf(String name) {
        return isReader(name) ? Optional.of(active) : Optional.empty();
    }

    /** Returns the newest list of shards. */
    public ShardList list() {
        return list;
    }

    protected boolean isNewer(ShardList other) {
        return other.position() > list.position();
    }

    private void retire(Collection<Grant> grants) {
        version++;
        for (Grant grant : grants) {
            if (retired.add(grant)) {
                holds.put(grant, new Hold(version, holdEndNanos(promisedNanos), OptionalLong.empty()));
            }
        }
        active = list.kept().stream().filter(grant -> !retired.contains(grant)).toList();
    }

    protected long holdEndNanos(long promiseEndsNanos) {
        return promiseEndsNanos + Lending.CLOCK_STEP_NANOS;
    }

    // ---- the reader

    /**
     * Records a request for shards, whose sender becomes the reader if there is none. Call this once per request.
     *
     * @param most how many shards the reader takes; 0 gives all back
     * @param done the version of the answer that the reader acknowledges, or 0. It has stopped all shards that are not
     *     in that answer, and ignores older answers
     */
    public void asks(String name, int most, long done, long nowNanos) {
        expire(nowNanos);
        if (isFreeFor(name)) {
            reader = name;
            toldVersion = 0;
        }
        if (!isReader(name)) {
            return;
        }
        askedNanos = nowNanos;
        holds.values().removeIf(hold -> covers(done, hold.version()));
        if (!ended) {
            setCapacity(most);
        }
    }

    /** Records that the reader has stopped all shards that this version lacks, except those that it is still stopping. */
    public void confirmsAllBut(String name, long confirmedVersion, Set<Integer> stopping) {
        if (isReader(name)) {
            holds.entrySet()
                    .removeIf(held -> covers(confirmedVersion, held.getValue().version())
                            && !stopping.contains(held.getKey().shard()));
        }
    }

    /**
     * Recalls all shards of a reader that is closing. It has chosen to stop them itself, so no grace time limits their
     * promises: they are renewed for as long as it keeps asking.
     */
    public void closes(String name, long nowNanos) {
        if (isReader(name)) {
            List<Grant> kept = active;
            setCapacity(0);
            OptionalLong never = OptionalLong.of(nowNanos + FOREVER_NANOS);
            kept.forEach(grant ->
                    holds.computeIfPresent(grant, (same, hold) -> new Hold(hold.version(), hold.endNanos(), never)));
        }
    }

    protected boolean covers(long done, long holdVersion) {
        return holdVersion <= done && done <= toldVersion;
    }

    protected boolean isReader(String name) {
        return name.equals(reader);
    }

    private boolean isFreeFor(String name) {
        return reader.equals(NOBODY) && !ended && !name.equals(former);
    }

    private void setCapacity(int most) {
        if (most == 0 && capacity != 0) {
            retire(active);
        }
        capacity = most;
    }

    /**
     * Whether a request should be answered now. A renewal counts once it adds a fifth, because short leases are renewed
     * many times a second.
     *
     * @param after the version that the reader has
     * @param leaseEndsNanos not after {@code nowNanos} if the member has no valid lease
     */
    public boolean hasNews(String name, long after, long leaseEndsNanos, long nowNanos) {
        expire(nowNanos);
        if (!isReader(name)) {
            return after != 0 || isFreeFor(name);
        }
        long leftNanos = leaseEndsNanos - nowNanos;
        return after != version || (leftNanos > 0 && leaseEndsNanos - promisedNanos > leftNanos / 5);
    }

    /**
     * Builds an answer and records its promise, so call this before sending. Other readers get no shards, and version
     * 0.
     */
    public Answer answer(String name, long leaseEndsNanos, long nowNanos) {
        expire(nowNanos);
        if (!isReader(name)) {
            return new Answer(0, list.count(), List.of(), nowNanos);
        }
        toldVersion = version;
        if (leaseEndsNanos - nowNanos <= 0) {
            return new Answer(version, list.count(), List.of(), nowNanos);
        }
        promisedNanos = leaseEndsNanos - promisedNanos > 0 ? leaseEndsNanos : promisedNanos;
        return new Answer(version, list.count(), active, leaseEndsNanos);
    }

    /** Holds the shards that the reader is still stopping until the end of the lease, but only for the grace time. */
    public void prolong(String name, long leaseEndsNanos, long graceNanos, long nowNanos) {
        expire(nowNanos);
        if (isReader(name)) {
            holds.replaceAll((grant, hold) -> {
                long lastNanos = hold.graceEndsNanos().orElse(nowNanos + graceNanos);
                long endNanos = Math.max(hold.endNanos(), Math.min(leaseEndsNanos, lastNanos));
                return new Hold(hold.version(), endNanos, OptionalLong.of(lastNanos));
            });
        }
    }

    /**
     * Returns the answer for the agent's own command, whose processes are killed before the lease ends. Its promises
     * never run out, because a recalled process lives as long as the lease if the agent is frozen.
     *
     * @param running the grants that still have a process
     */
    public Answer supervise(String name, int most, Set<Grant> running, long nowNanos) {
        asks(name, most, 0, nowNanos);
        if (isReader(name)) {
            holds.keySet().retainAll(running);
        }
        return answer(name, nowNanos + commandPromiseNanos(), nowNanos);
    }

    protected long commandPromiseNanos() {
        return FOREVER_NANOS;
    }

    /** Removes a reader that has stopped all shards for good, and ignores all answers that it has been sent. */
    public void leaves(String name, long nowNanos) {
        former = name;
        if (isReader(name)) {
            dropReader(nowNanos);
        }
    }

    private void expire(long nowNanos) {
        holds.values().removeIf(hold -> hold.endNanos() - nowNanos <= 0);
        if (!reader.equals(NOBODY) && silenceLeftNanos(nowNanos) <= 0) {
            dropReader(nowNanos);
        }
    }

    private long silenceLeftNanos(long nowNanos) {
        return Math.max(holdEndNanos(promisedNanos) - nowNanos, askedNanos + READER_TIMEOUT_NANOS - nowNanos);
    }

    private void dropReader(long nowNanos) {
        setCapacity(0);
        holds.clear();
        reader = NOBODY;
        promisedNanos = nowNanos - Lending.CLOCK_STEP_NANOS;
    }

    // ---- what the agent does

    public Optional<Report> report(long nowNanos) {
        expire(nowNanos);
        List<Grant> released =
                retired.stream().filter(grant -> !holds.containsKey(grant)).toList();
        return released.isEmpty() && capacity == list.capacity()
                ? Optional.empty()
                : Optional.of(new Report(capacity, released));
    }

    /** The time until {@link #report} may change by itself. */
    public long nanosUntilDue(long nowNanos) {
        expire(nowNanos);
        long nanos = reader.equals(NOBODY) ? FOREVER_NANOS : silenceLeftNanos(nowNanos);
        for (Hold hold : holds.values()) {
            nanos = Math.min(nanos, hold.endNanos() - nowNanos);
        }
        return nanos;
    }

    /** Whether the reader has a shard, or may still work on one. */
    public boolean isInUse(long nowNanos) {
        return isHeld(nowNanos) || !active.isEmpty();
    }

    /** The membership ends: retires all grants, and takes no more. */
    public void end() {
        ended = true;
        setCapacity(0);
    }

    /** After the {@link #end}, whether the reader may still work on a shard. Leaving must wait for that. */
    public boolean isHeld(long nowNanos) {
        expire(nowNanos);
        return !holds.isEmpty();
    }
}
