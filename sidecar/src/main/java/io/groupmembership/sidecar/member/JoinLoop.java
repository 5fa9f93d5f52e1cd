package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.JoinHeaders;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.api.JoinRequest;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.sidecar.cluster.ClusterJson;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks one node after the other until one has decided on a join. {@link JoinDecision} interprets the responses.
 * Repetitions of a request have the same Idempotency-Key; a different request gets another key.
 *
 * <p>It chooses the member's addresses before each request, until a node may know the instance. From then on they stay,
 * because a node takes any later request of that instance for the same join.
 */
public final class JoinLoop {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(10);
    private static final Duration BACKOFF_BASE = Duration.ofMillis(100);
    private static final Duration BACKOFF_MOST = Duration.ofSeconds(5);
    private static final long MAX_JITTER_MILLIS = 250;

    /** Between two attempts while another process has the memberId. */
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

    /** With these problems, a node has certainly refused the join. With any other 5xx, it may have accepted it. */
    private static final Set<String> SURELY_REFUSED = Set.of(
            Problem.TYPE_PREFIX + "unavailable",
            Problem.TYPE_PREFIX + "shutting-down",
            Problem.TYPE_PREFIX + "namespace-limit");

    /** The size of the agent's own metadata entry, which is omitted if the user's entries leave no room for it. */
    private static final int MAX_ASKED_BYTES = 64;

    private static final Duration WITHOUT_END = Duration.ofDays(36_500);
    private static final int ANSWER_BYTES = 64 * 1024;

    /** The result of a join. */
    public sealed interface Outcome {
        /**
         * The member has joined.
         *
         * @param askedNanos when this instance first sent the accepted request, by the boot clock
         * @param isFirstView whether the answer names the view in which the member joined, and not a later one
         */
        record Joined(JoinResponse membership, long askedNanos, boolean isFirstView, Addresses addresses)
                implements Outcome {}

        /** The membership of this instance has ended. */
        record InstanceEnded() implements Outcome {}

        /** No node can decide now on the repeated join of a member. */
        record Postponed() implements Outcome {}

        /** An instance that joined later is now the member. */
        record Succeeded(long incarnation) implements Outcome {}

        /** Another process is the member, and this one does not wait for it. */
        record Taken() implements Outcome {}

        /** No node will ever accept this request, or none has answered within the time limit. */
        record Refused(String message) implements Outcome {}

        /**
         * A stop was requested before a node had decided.
         *
         * @param asked whether a node may have received the join
         */
        record Stopped(boolean asked) implements Outcome {}
    }

    /**
     * @param application the application's address, host:port
     * @param heartbeatAddress where nodes send heartbeats
     * @param keep whether the nodes readmit a removed member when it answers
     */
    public record Addresses(String application, String heartbeat, String heartbeatAddress, boolean keep) {
        /** For a member with an agent, which joins again by itself. */
        public Addresses(String application, String heartbeat, String heartbeatAddress) {
            this(application, heartbeat, heartbeatAddress, false);
        }
    }

    /**
     * How to join.
     *
     * @param whileLeader whether its command runs only while it leads
     * @param waits whether to go on if another process has the memberId
     * @param replacesAfter how long that member has to end before this process replaces it. Empty if this process waits
     *     for its end
     */
    public record Manner(Candidacy.Role role, boolean whileLeader, boolean waits, Optional<Duration> replacesAfter) {}

    private final NodeList nodes;
    private final GroupPath path;
    private final AddressChoice choice;
    private final Manner manner;
    private final Map<String, @Nullable String> metadata;
    private final StopRequest stop;
    private final ErrorLines errors;
    private final RandomGenerator random;

    /** The last instance that a node may know. */
    private volatile @Nullable Announced announced;

    private record Announced(UUID instance, Addresses place) {}

    public JoinLoop(
            NodeList nodes,
            GroupPath path,
            AddressChoice choice,
            Manner manner,
            Map<String, String> metadata,
            StopRequest stop,
            ErrorLines errors,
            RandomGenerator random) {
        this.nodes = nodes;
        this.path = path;
        this.choice = choice;
        this.manner = manner;
        this.metadata = new LinkedHashMap<>(metadata);
        this.stop = stop;
        this.errors = errors;
        this.random = random;
    }

    /**
     * Asks without a time limit.
     *
     * @param highestHeld the greatest incarnation that this process has had; 0 before the first
     * @param isMember whether the instance has been admitted. It then gives up after as many failures as there are nodes
     */
    Outcome join(UUID instance, long highestHeld, boolean isMember) {
        return join(instance, highestHeld, isMember, WITHOUT_END);
    }

    /** Repeats the join of an instance that is a member, and ignores the answer. */
    void repeatOnce(UUID instance) {
        Addresses place = announcedBy(instance);
        if (place == null) {
            return;
        }
        NodeRequest request = NodeRequest.write(
                "POST", path.join(), UUID.randomUUID().toString(), request(instance, place, null, Asked.now()));
        try (HttpCall call = nodes.call(nodes.current())) {
            call.send(request, CONNECT_LIMIT, ATTEMPT_LIMIT);
        } catch (IOException e) {
            // it is repeated as long as there is a reason
        }
    }

    private @Nullable Addresses announcedBy(@Nullable UUID instance) {
        Announced last = announced;
        return last != null && last.instance().equals(instance) ? last.place() : null;
    }

    /** Asks for a member without an agent, for this long at most. */
    public Outcome joinWithoutAgent(Duration patience) {
        return join(null, 0, false, patience);
    }

    private Outcome join(@Nullable UUID instance, long highestHeld, boolean isMember, Duration patience) {
        Backoff backoff = new Backoff(BACKOFF_BASE, BACKOFF_MOST, random);
        Optional<Duration> replacesAfter = manner.replacesAfter();
        long begunNanos = System.nanoTime();
        boolean asked = false;
        Long replaces = null;
        Long takenNanos = null;
        String key = UUID.randomUUID().toString();
        Asked when = Asked.now();
        boolean isPod = metadata.containsKey(PodRun.POD_UID);
        // whether a node may already know this instance, and the time of its request
        boolean uncertain = false;
        boolean waits = false;
        String why = "another instance is the member";
        List<HostPort> remoteNodes = List.of();
        Addresses place = announcedBy(instance);
        // the cluster may have grown since, but a member that repeats its join can't change its address
        boolean repeats = place != null;
        for (int failures = 0; !stop.isRequested(); ) {
            if (place == null || announcedBy(instance) == null) {
                Addresses before = place;
                try {
                    place = choice.choose(remoteNodes);
                } catch (AddressChoice.Unusable e) {
                    return new Outcome.Refused(String.valueOf(e.getMessage()));
                } catch (IOException e) {
                    errors.sayAtTimes("can't choose an address for heartbeats yet, retrying: " + ErrorLines.describe(e)
                            + ". To name one, use --heartbeat-address");
                    boolean _ = stop.pause(backoff.next());
                    continue;
                }
                key = place.equals(before) ? key : UUID.randomUUID().toString();
            }
            ServerUrl node = nodes.current();
            Duration wait;
            if (isPod && asked && !uncertain && !waits) {
                when = Asked.now();
                key = UUID.randomUUID().toString();
            }
            Answer answer = attempt(node, request(instance, place, replaces, when), key, highestHeld, repeats);
            asked |= answer.asked;
            uncertain |= answer.uncertain;
            waits = answer.decision instanceof JoinDecision.Await;
            if (instance != null && (answer.membership != null || answer.uncertain || waits)) {
                announced = new Announced(instance, place);
            }
            if (!answer.remoteNodes.isEmpty() && remoteNodes.isEmpty() && !repeats) {
                remoteNodes = answer.remoteNodes;
                announced = null;
                continue;
            }
            if (answer.membership != null) {
                return new Outcome.Joined(
                        answer.membership, when.bootNanos, answer.decision.equals(new JoinDecision.Adopt(true)), place);
            }
            switch (answer.decision) {
                case JoinDecision.Refused refused -> {
                    return new Outcome.Refused(refused.message());
                }
                case JoinDecision.GiveWay successor -> {
                    return new Outcome.Succeeded(successor.incarnation());
                }
                case JoinDecision.DrawNewInstance _ -> {
                    return new Outcome.InstanceEnded();
                }
                case JoinDecision.TakePlaceOf _
                when !manner.waits() -> {
                    return new Outcome.Taken();
                }
                case JoinDecision.TakePlaceOf _
                when replacesAfter.isEmpty() -> {
                    errors.sayAtTimes("waiting: another process is the member " + path.memberId() + " of "
                            + path.group() + ". If both should be members, start each with its own --id");
                    wait = backoff.next();
                    key = UUID.randomUUID().toString();
                }
                case JoinDecision.TakePlaceOf predecessor -> {
                    key = UUID.randomUUID().toString();
                    if (replaces == null && hasTime(replacesAfter.get(), takenNanos)) {
                        if (takenNanos == null) {
                            takenNanos = System.nanoTime();
                            errors.say(path.memberId() + " of " + path.group()
                                    + " is already a member, with incarnation " + predecessor.incarnation()
                                    + ". If it does not end, this process replaces it in "
                                    + replacesAfter.get().toSeconds()
                                    + " s. If both should be members, start each with its own --id");
                        }
                        wait = BETWEEN_LOOKS;
                    } else {
                        // replace the first one at once; the living incarnation may change several times, so then wait
                        wait = replaces == null ? Duration.ZERO : backoff.next();
                        if (replaces != null && replaces == predecessor.incarnation()) {
                            errors.sayAtTimes("waiting until incarnation " + replaces
                                    + ", another pod with this name, has left or missed its heartbeats");
                        }
                        replaces = predecessor.incarnation();
                    }
                }
                case JoinDecision.Await later -> {
                    errors.sayAtTimes("waiting until the lease of another process with this name has run out");
                    wait = later.time().plus(backoff.next());
                }
                case JoinDecision.AwaitApplication later -> {
                    errors.sayAtTimes("waiting to join: " + later.why());
                    why = later.why();
                    // the node has chosen this wait, so it must not grow, but agents must not retry all at once
                    wait = later.time().plusMillis(random.nextLong(MAX_JITTER_MILLIS));
                }
                case JoinDecision.AskAnother other -> {
                    if (stop.isRequested()) {
                        // the join must be withdrawn at the same node, which has not decided yet
                        return new Outcome.Stopped(asked);
                    }
                    nodes.failed(node);
                    failures++;
                    if (failures >= nodes.size()) {
                        errors.sayAtTimes("no node has accepted the join yet, retrying: " + node + ": " + other.why());
                        if (isMember) {
                            return new Outcome.Postponed();
                        }
                    }
                    why = node + ": " + other.why();
                    wait = other.time().plus(backoff.next());
                }
                case JoinDecision.Adopt _ -> throw new IllegalStateException("a membership has been returned above");
            }
            if (System.nanoTime() - begunNanos + wait.toNanos() > patience.toNanos()) {
                return new Outcome.Refused("no node accepted the join within " + patience.toSeconds() + " s: " + why);
            }
            if (stop.pause(wait)) {
                break;
            }
        }
        return new Outcome.Stopped(asked);
    }

    private static boolean hasTime(Duration time, @Nullable Long sinceNanos) {
        return sinceNanos == null ? time.isPositive() : System.nanoTime() - sinceNanos < time.toNanos();
    }

    /** When a join was first requested, by two clocks. All requests that may be the same join have the same time. */
    private record Asked(long bootNanos, long epochSeconds) {
        static Asked now() {
            return new Asked(BootClock.system().nanos(), System.currentTimeMillis() / 1_000);
        }
    }

    private Map<String, @Nullable String> metadata(Asked when) {
        int bytes = metadata.entrySet().stream()
                .mapToInt(one -> utf8Bytes(one.getKey()) + utf8Bytes(String.valueOf(one.getValue())))
                .sum();
        if (!metadata.containsKey(PodRun.POD_UID)
                || metadata.size() == Limits.METADATA_ENTRIES
                || bytes > Limits.METADATA_BYTES - MAX_ASKED_BYTES) {
            return metadata;
        }
        Map<String, @Nullable String> ofPod = new LinkedHashMap<>(metadata);
        ofPod.put(PodRun.ASKED, Long.toString(when.epochSeconds));
        return ofPod;
    }

    private static int utf8Bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private String request(@Nullable UUID instance, Addresses place, @Nullable Long replaces, Asked when) {
        return ClusterJson.joinRequest(new JoinRequest(
                path.memberId(),
                place.application,
                place.heartbeat,
                place.heartbeatAddress,
                instance == null ? null : instance.toString(),
                replaces,
                metadata(when),
                place.keep ? true : null,
                manner.role() == Candidacy.Role.LEADS_WHEN_READY ? false : null,
                manner.role() == Candidacy.Role.STANDS_BY ? true : null));
    }

    /**
     * The response to a request: a membership, or what to do instead.
     *
     * @param asked whether the node may have received the request
     * @param uncertain whether the join may have been accepted nevertheless
     * @param remoteNodes the nodes that can't reach the member, if its loopback address was refused
     */
    private record Answer(
            @Nullable JoinResponse membership,
            JoinDecision decision,
            boolean asked,
            boolean uncertain,
            List<HostPort> remoteNodes) {}

    private Answer attempt(ServerUrl node, String body, String key, long highestHeld, boolean repeats) {
        HttpCall call = nodes.call(node);
        try (call) {
            stop.closes(call);
            NodeRequest join = NodeRequest.write("POST", path.join(), key, body);
            if (manner.whileLeader()) {
                join = join.with(JoinHeaders.WHILE_LEADER, "true");
            }
            call.send(
                    repeats ? join : join.with(JoinHeaders.REACHABLE_BY, JoinHeaders.ALL_NODES),
                    CONNECT_LIMIT,
                    ATTEMPT_LIMIT);
            ByteArrayInputStream answer = new ByteArrayInputStream(call.bodyOfAtMost(ANSWER_BYTES));
            if (JoinDecision.isAccepted(call.status())) {
                return new Answer(
                        ClusterJson.joinResponse(answer),
                        new JoinDecision.Adopt(call.status() == 201),
                        true,
                        false,
                        List.of());
            }
            Problem problem = ClusterJson.problem(call.status(), answer);
            boolean refused = call.status() < 500 || SURELY_REFUSED.contains(problem.type());
            return new Answer(
                    null,
                    JoinDecision.of(call.status(), call.retryAfter(), problem, highestHeld),
                    true,
                    !refused,
                    remoteNodes(call));
        } catch (IOException e) {
            return new Answer(
                    null,
                    new JoinDecision.AskAnother(Duration.ZERO, ErrorLines.describe(e)),
                    call.wasConnected(),
                    call.wasConnected(),
                    List.of());
        }
    }

    private static List<HostPort> remoteNodes(HttpCall call) {
        try {
            return call.header(JoinHeaders.NODES).stream()
                    .flatMap(nodes -> Stream.of(nodes.split(",")))
                    .map(HostPort::parse)
                    .toList();
        } catch (IllegalArgumentException e) {
            // the refusal then stands, and says what is wrong
            return List.of();
        }
    }
}
