package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.AgentInstance;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.Machine;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.clock.ThisMachine;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.sidecar.cluster.NodeList;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The life of a member, as long as the agent runs:
 *
 * <ol>
 *   <li>Join as a new instance.
 *   <li>Accept the incarnation if it is greater than all previous ones. A smaller one comes from another cluster, where
 *       the numbers that were used as fencing tokens are meaningless: stop.
 *   <li>Follow the group's views.
 *   <li>If somebody else has ended the membership for good: stop. If another instance has replaced this one: stop too,
 *       or, if the agent would just be restarted without knowing its successor, wait until the name is free. If the
 *       incarnation has left for another reason: join again as a new instance.
 *   <li>If the nodes never reached that incarnation: say so, and stay out for a while first ({@link Unreached}). If
 *       the application answers the heartbeats, also wait until it does.
 *   <li>If the membership is in doubt, or a node uses an unknown key: join again as the same instance, which repeats
 *       the same join. If no node can decide on it, follow the views again, so that a handover is not missed.
 *   <li>If a later run of the application asks, or the cluster was recovered: join as a new instance, which replaces
 *       the old one when its lease has run out.
 *   <li>If a stop is requested: leave. If a join has no response yet, or must wait: withdraw it.
 * </ol>
 *
 * <p>Runs on one thread. All others read the {@link StatusBoard}.
 */
public final class Membership {
    private static final Duration BACKOFF_BASE = Duration.ofMillis(200);
    private static final Duration BACKOFF_MOST = Duration.ofSeconds(10);
    private static final Duration LASTING = Duration.ofMinutes(1);
    private static final Duration SOONEST_LOOK = Duration.ofSeconds(1);
    private static final Duration LATEST_LOOK = Duration.ofSeconds(30);

    /** Why the member's life ended. */
    public sealed interface Ending {
        /** As requested. */
        record Stopped() implements Ending {}

        /** The nodes refuse this member, or their answers make no sense. */
        record Refused(String message) implements Ending {}

        /** Another process has the member's name, and this one does not wait for it. */
        record NameTaken(String message) implements Ending {}

        /** Others have ended the membership for good. */
        record TakenAway(String message) implements Ending {}
    }

    private final NodeList nodes;
    private final GroupPath path;
    private final JoinLoop joinLoop;
    private final StatusBoard board;
    private final StopRequest stop;
    private final ErrorLines errors;
    private final RandomGenerator random;
    private final Heartbeats heartbeats;
    private final boolean waitsWhenReplaced;
    private final Machine machine = ThisMachine.named(System.getenv("GM_MACHINE"));
    private volatile UUID instance = newInstance();
    private long highestHeld;
    private boolean member;
    private final Unreached unreached;
    private @Nullable Admission admission;

    private record Admission(JoinLoop.Outcome.Joined joined, long nanos) {}

    private volatile @Nullable GroupFollower follower;

    private final AtomicLong nextLookNanos = new AtomicLong(System.nanoTime());

    public Membership(
            NodeList nodes,
            GroupPath path,
            JoinLoop joinLoop,
            StatusBoard board,
            StopRequest stop,
            ErrorLines errors,
            RandomGenerator random,
            Heartbeats heartbeats,
            boolean waitsWhenReplaced) {
        this.nodes = nodes;
        this.path = path;
        this.joinLoop = joinLoop;
        this.board = board;
        this.stop = stop;
        this.errors = errors;
        this.random = random;
        this.unreached = new Unreached(random);
        this.heartbeats = heartbeats;
        this.waitsWhenReplaced = waitsWhenReplaced;
    }

    /**
     * Call this if a node uses an unknown key: only another join can provide it. Thread-safe; ignored while joining.
     */
    public void askForKey() {
        GroupFollower current = follower;
        if (current != null) {
            current.doubt();
        }
    }

    /**
     * Call this if the application has restarted, because the new run must not use the previous one's incarnation.
     * Thread-safe; ignored while joining.
     */
    public void joinAnew() {
        GroupFollower current = follower;
        if (current != null) {
            current.overtake();
        }
    }

    /**
     * Makes the nodes check whether the application has restarted, by repeating the join. If it has, they end the
     * membership, and the stream shows that. Thread-safe.
     *
     * @param startedNanos the start of the process that may belong to a new run. The older it is, the less often the
     *     nodes are asked
     */
    public void askAboutRun(long startedNanos) {
        long pauseNanos =
                Math.clamp((board.nanos() - startedNanos) / 10, SOONEST_LOOK.toNanos(), LATEST_LOOK.toNanos());
        long due = nextLookNanos.get();
        if (System.nanoTime() - due >= 0 && nextLookNanos.compareAndSet(due, System.nanoTime() + pauseNanos)) {
            UUID asking = instance;
            Thread.ofPlatform().name("look").daemon().start(() -> joinLoop.repeatOnce(asking));
        }
    }

    private UUID newInstance() {
        return AgentInstance.of(machine, UUID.randomUUID());
    }

    /** Runs until the member's life has ended. */
    public Ending live() {
        try {
            return joinAndFollow();
        } finally {
            endFollowing();
        }
    }

    private Ending joinAndFollow() {
        Backoff rejoin = new Backoff(BACKOFF_BASE, BACKOFF_MOST, random);
        Backoff doubts = new Backoff(BACKOFF_BASE, BACKOFF_MOST, random);
        board.joining(instance);
        while (true) {
            switch (joinLoop.join(instance, highestHeld, member)) {
                case JoinLoop.Outcome.Stopped stopped -> {
                    if (!member && stopped.asked()) {
                        new Leaving(nodes, path, stop, errors).withdraw(instance);
                    }
                    return leave();
                }
                case JoinLoop.Outcome.Refused refused -> {
                    return new Ending.Refused(refused.message());
                }
                case JoinLoop.Outcome.Taken _ -> {
                    return new Ending.NameTaken(
                            "another process is the member " + path.memberId() + " of " + path.group());
                }
                case JoinLoop.Outcome.Succeeded successor -> {
                    boolean _ = lose(board.now().view(), "replaced");
                    admission = null;
                    String why = "incarnation " + successor.incarnation() + " has replaced it";
                    if (!waitsWhenReplaced) {
                        return takenAway(why);
                    }
                    errors.sayAtTimes("waiting until the name is free: " + why);
                    if (stop.pause(rejoin.next())) {
                        return leave();
                    }
                    continue;
                }
                case JoinLoop.Outcome.InstanceEnded _ -> {
                    boolean confirmed = lose(board.now().view(), PresenceDecision.MISSING);
                    if (!startAnew(rejoin, heard(confirmed, PresenceDecision.MISSING))) {
                        return leave();
                    }
                    continue;
                }
                case JoinLoop.Outcome.Postponed _ -> {
                    // the reason for the doubt comes up again if it lasts
                }
                case JoinLoop.Outcome.Joined in -> {
                    if (!adopt(in)) {
                        return new Ending.Refused("a node gave incarnation "
                                + in.membership().incarnation() + ", but " + highestHeld
                                + " was used before: this is another cluster, so restart the agent");
                    }
                }
            }
            long begunNanos = System.nanoTime();
            switch (Objects.requireNonNull(follower).follow()) {
                case GroupFollower.Outcome.Stopped _ -> {
                    return leave();
                }
                case GroupFollower.Outcome.InDoubt doubt -> {
                    if (System.nanoTime() - begunNanos > LASTING.toNanos()) {
                        doubts.reset();
                    }
                    if (!doubt.asked() && stop.pause(doubts.next())) {
                        return leave();
                    }
                    // the next join, by the same instance, shows whether it is still a member
                }
                case GroupFollower.Outcome.Overtaken _ -> {
                    endFollowing();
                    member = false;
                    admission = null;
                    instance = newInstance();
                    board.joining(instance);
                }
                case GroupFollower.Outcome.Gone gone -> {
                    boolean confirmed = lose(gone.view(), gone.reason());
                    if (gone.reason().equals("replaced") && !waitsWhenReplaced) {
                        return takenAway("another instance has replaced it");
                    }
                    if (gone.reason().equals("left")) {
                        return takenAway("somebody else ended it");
                    }
                    if (System.nanoTime() - begunNanos > LASTING.toNanos()) {
                        rejoin.reset();
                    }
                    if (!startAnew(rejoin, heard(confirmed, gone.reason()))) {
                        return leave();
                    }
                }
            }
        }
    }

    private boolean adopt(JoinLoop.Outcome.Joined in) {
        JoinResponse membership = in.membership();
        boolean known = member && membership.incarnation() == highestHeld;
        if (!known && membership.incarnation() <= highestHeld) {
            return false;
        }
        if (!known) {
            endFollowing();
        }
        // before the follower's first request
        Optional<HeartbeatKey> key = key(membership.heartbeat());
        key.ifPresent(one -> nodes.proveWith(new Prover(path.memberId(), membership.incarnation(), one)));
        if (!known) {
            highestHeld = membership.incarnation();
            member = true;
            admission = new Admission(in, System.nanoTime());
            board.readers().lending().accepted(in.askedNanos());
            board.application()
                    .policy(
                            membership.lease().intervalMillis(),
                            membership.lease().misses());
            board.admitted(highestHeld, membership.view(), membership.monitor());
            follower = new GroupFollower(nodes, path, board, stop, errors, random, in);
        }
        if (key.isEmpty() && membership.heartbeat().mode().equals(HeartbeatMode.UDP.word())) {
            errors.sayAtTimes(
                    "the node sent no key for heartbeats: the agent can't answer them, and the member will be removed");
        }
        heartbeats.adopt(highestHeld, key);
        return true;
    }

    private static Optional<HeartbeatKey> key(JoinResponse.Heartbeat heartbeat) {
        Integer id = heartbeat.keyId();
        String key = heartbeat.key();
        return id == null || key == null ? Optional.empty() : Optional.of(HeartbeatKey.of(id, key));
    }

    private void endFollowing() {
        heartbeats.end();
        GroupFollower current = follower;
        follower = null;
        if (current != null) {
            current.close();
        }
    }

    /** Returns whether a node has ever confirmed the incarnation. */
    private boolean lose(long view, String reason) {
        endFollowing();
        if (!member) {
            return false;
        }
        member = false;
        boolean confirmed = board.now().leaseEndsNanos() != null;
        if (reason.equals("left")) {
            board.left();
        } else {
            board.removed(view, reason);
        }
        return confirmed;
    }

    private Unreached.Heard heard(boolean confirmed, String reason) {
        if (board.isLeased()) {
            return confirmed ? Unreached.Heard.CONFIRMED : Unreached.Heard.NEVER_CONFIRMED;
        }
        return reason.equals("crashed") ? Unreached.Heard.ONLY_OF_CRASH : Unreached.Heard.NOTHING;
    }

    /** Explains the pause, if there is one. */
    private Optional<Duration> pauseIfUnreached(Unreached.Heard heard) {
        Admission last = admission;
        admission = null;
        if (last == null) {
            return Optional.empty();
        }
        Duration lasted = Duration.ofNanos(System.nanoTime() - last.nanos());
        Optional<Duration> pause =
                unreached.pauseAfter(heard, lasted, last.joined().membership().lease());
        String address = last.joined().addresses().heartbeatAddress();
        String problem = board.isLeased()
                ? "no heartbeat got through at " + address + ". Let the nodes reach that address over UDP or TCP"
                : "the application did not answer the nodes at " + address + ". Check that it listens there";
        pause.ifPresent(time -> errors.say(problem + ", or name another with --heartbeat-address, as behind NAT."
                + " Joining again in " + Math.ceilDiv(time.toMillis(), 1_000) + " s"));
        return pause;
    }

    private boolean startAnew(Backoff rejoin, Unreached.Heard heard) {
        if (stop.pause(pauseIfUnreached(heard).orElseGet(rejoin::next))) {
            return false;
        }
        for (Optional<String> why = heartbeats.whySilent(); why.isPresent(); why = heartbeats.whySilent()) {
            errors.sayAtTimes("waiting to join again until the application answers: " + why.get());
            if (stop.pause(SOONEST_LOOK)) {
                return false;
            }
        }
        instance = newInstance();
        board.joining(instance);
        return true;
    }

    /** Nodes remove a member as soon as it asks to leave, so it must stop acting as a member before that. */
    private Ending leave() {
        endFollowing();
        board.left();
        if (member) {
            new Leaving(nodes, path, stop, errors).leave(highestHeld, board);
        }
        return new Ending.Stopped();
    }

    private Ending takenAway(String what) {
        return new Ending.TakenAway("the membership of " + path.group() + "/" + path.memberId() + " incarnation "
                + highestHeld + " is over: " + what);
    }
}
