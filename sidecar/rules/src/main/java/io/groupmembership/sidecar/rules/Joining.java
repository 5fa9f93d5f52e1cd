package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.api.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Asks one node after the other until one has decided on a join. {@link JoinDecision} interprets the responses.
 * Repetitions of a request have the same Idempotency-Key; a different request gets another key.
 *
 * <p>The member's addresses are chosen before each request, until a node may know the instance. From then on they stay,
 * because a node takes any later request of that instance for the same join.
 *
 * <p>The methods that take a result return whether to try another node.
 */
public final class Joining implements Life.Stage {

    /** Between joins while a container runs, and the kubelet has not reported that yet. */
    private static final Duration WHILE_REPORTED = Duration.ofMillis(200);

    private static final long MAX_JITTER_MILLIS = 250;
    private static final Duration PATIENCE_WITHOUT_AGENT = Duration.ofSeconds(30);
    private static final String OWN_ID = "If both should be members, start each with its own --id";

    /** Between two attempts while another process has the memberId. */
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

    /** The cluster or the namespace has no room. */
    private static final int FULL = 507;

    /** With these problems, or if it is full, a node has refused the join. With any other 5xx, it may have accepted it. */
    private static final Set<String> SURELY_REFUSED =
            Set.of(Problem.TYPE_PREFIX + "unavailable", Problem.TYPE_PREFIX + "shutting-down");

    /**
     * @param instance null for a member without an agent
     * @param askedNanos the same in all requests that may be the same join
     * @param repeats whether an earlier join has announced the addresses, which then can't change
     * @param drained whether the last membership was drained
     */
    public record Request(
            @Nullable UUID instance,
            Addresses addresses,
            @Nullable Long replaces,
            String key,
            long askedNanos,
            boolean repeats,
            boolean drained) {}

    /** What the nodes may know of this instance. */
    private enum Known {
        NOTHING,
        /** Each request so far was refused. */
        REFUSED,
        /** It waits for its predecessor's lease. */
        WAITING,
        /** A request may have been accepted. */
        UNCERTAIN
    }

    private final AgentState agent;
    private final @Nullable UUID instance;
    private final boolean repeats;
    private final Backoff backoff;
    private final long begunNanos;

    private @Nullable Addresses addresses;
    private boolean announced;
    private boolean chosen;
    private List<HostPort> remoteNodes = List.of();
    private Known known = Known.NOTHING;
    private String key;
    private long askedNanos;
    private @Nullable Long replaces;
    private OptionalLong noticeEndsNanos = OptionalLong.empty();
    private int failures;

    /** @param announced null unless a node may know the instance */
    Joining(AgentState agent, @Nullable UUID instance, @Nullable Addresses announced) {
        this.agent = agent;
        this.instance = instance;
        this.addresses = announced;
        this.announced = announced != null;
        repeats = announced != null;
        backoff = Backoff.ofRequests(agent.parts.random());
        begunNanos = agent.agenda.now();
        askedNanos = begunNanos;
        key = agent.parts.unique().toString();
    }

    /** Another join of the same instance. */
    Joining again() {
        return new Joining(agent, instance, announced ? addresses : null);
    }

    boolean wasSent() {
        return known != Known.NOTHING;
    }

    @Override
    public Optional<Errand> next() {
        if (!announced && !chosen) {
            return Optional.of(new Errand.ChooseAddress(this, remoteNodes));
        }
        // a launcher that starts while the join is under way could not have its incarnation, and would wait for a whole
        // lease
        if (!repeats && known == Known.NOTHING && !agent.readers().hasAllLaunchers()) {
            return Optional.empty();
        }
        chosen = false;
        // a later time lets more runs of a pod's application use the incarnation
        if (agent.settings.isPod() && (known == Known.NOTHING || known == Known.REFUSED)) {
            askedNanos = agent.agenda.now();
            renewKey();
        }
        return Optional.of(new Errand.Join(this, request()));
    }

    Request request() {
        return new Request(
                instance, Objects.requireNonNull(addresses), replaces, key, askedNanos, repeats, agent.isDrained());
    }

    private void renewKey() {
        key = agent.parts.unique().toString();
    }

    /** Ends the errand. Returns whether its result counts. */
    private boolean finish() {
        boolean _ = agent.life().lane().finish();
        return agent.life().isIn(this);
    }

    // ---- the address

    public void chose(Addresses choice) {
        if (finish() && !choice.equals(addresses)) {
            renewKey();
        }
        addresses = choice;
        chosen = true;
    }

    /** @param isFinal whether the options allow no address that works */
    public void foundNoAddress(String why, boolean isFinal) {
        boolean counts = finish();
        if (counts && isFinal) {
            agent.life().end(ExitCode.REFUSED, why);
        } else if (counts) {
            agent.remarks.sayAtTimes("can't choose an address for heartbeats yet, retrying: " + why
                    + ". To name one, use --heartbeat-address");
            retry(backoff.next(), why);
        }
    }

    // ---- the answer

    /** @param created false if the instance was a member already */
    public void accepted(JoinResponse membership, boolean created) {
        if (finish()) {
            learn(Known.UNCERTAIN);
            agent.life().adopt(membership, Objects.requireNonNull(addresses), created, askedNanos);
        }
    }

    public boolean unanswered(String why, boolean wasConnected) {
        if (!finish()) {
            return false;
        }
        if (wasConnected) {
            learn(Known.UNCERTAIN);
        }
        return askAnother(why, Duration.ZERO);
    }

    /** @param unreachedBy the nodes that can't reach the member, if its loopback address was refused */
    public boolean refused(
            String node, int status, Optional<Duration> retryAfter, Problem problem, List<HostPort> unreachedBy) {
        if (!finish()) {
            return false;
        }
        JoinDecision decision =
                JoinDecision.of(status, retryAfter, problem, agent.now().incarnation());
        if (status == FULL) {
            // the nodes remember the refusal under this key
            renewKey();
        }
        boolean isSure = status < 500 || status == FULL || SURELY_REFUSED.contains(problem.type());
        learn(decision instanceof JoinDecision.Await ? Known.WAITING : isSure ? Known.REFUSED : Known.UNCERTAIN);
        if (!unreachedBy.isEmpty() && remoteNodes.isEmpty() && !repeats) {
            remoteNodes = unreachedBy;
            announced = false;
            return false;
        }
        switch (decision) {
            case JoinDecision.Refused refused -> agent.life().end(ExitCode.REFUSED, refused.message());
            case JoinDecision.DrawNewInstance _
            when instance == null ->
                agent.life().end(ExitCode.REFUSED, "another instance is the member " + agent.settings.memberName());
            case JoinDecision.DrawNewInstance _ -> agent.life().gone(agent.now().view(), PresenceDecision.MISSING);
            case JoinDecision.GiveWay successor -> agent.life().succeededBy(successor.incarnation());
            case JoinDecision.TakePlaceOf predecessor -> nameIsTaken(predecessor.incarnation());
            case JoinDecision.Await later -> {
                agent.goodbyes().joinWaits();
                agent.remarks.sayAtTimes("waiting until the lease of another process with this name has run out");
                retry(later.time().plus(backoff.next()), "another instance is the member");
            }
            case JoinDecision.AwaitApplication later -> {
                agent.goodbyes().joinWaits();
                agent.remarks.sayAtTimes("waiting to join: " + later.why());
                // the node has chosen this wait, so it must not grow, but agents must not retry all at once
                Duration usual = later.time().plusMillis(agent.parts.random().nextLong(MAX_JITTER_MILLIS));
                retry(agent.readers().hasNewLauncher() ? WHILE_REPORTED : usual, later.why());
            }
            case JoinDecision.AskAnother other -> {
                return askAnother(node + ": " + other.why(), other.time());
            }
        }
        return false;
    }

    private void learn(Known now) {
        known = known == Known.UNCERTAIN ? known : now;
        announced |= instance != null && now != Known.REFUSED;
    }

    private boolean askAnother(String why, Duration atLeast) {
        if (agent.life().isStopping()) {
            // the join must be withdrawn at the same node, which has not decided yet
            return false;
        }
        boolean allFailed = ++failures >= agent.settings.nodeCount();
        if (allFailed) {
            agent.remarks.sayAtTimes("no node has accepted the join yet, retrying: " + why);
        }
        if (allFailed && agent.life().following().isPresent()) {
            // the reason for the doubt comes up again if it lasts
            agent.life().follow();
        } else {
            retry(atLeast.plus(backoff.next()), why);
        }
        return true;
    }

    private void nameIsTaken(long predecessor) {
        String name = agent.settings.memberId() + " of " + agent.settings.group();
        if (agent.settings.skips()) {
            agent.life().end(ExitCode.SKIPPED, "skipping the command, because another process is the member " + name);
            return;
        }
        renewKey();
        retry(pauseForName(name, predecessor), "another instance is the member");
    }

    private Duration pauseForName(String name, long predecessor) {
        Optional<Duration> notice = agent.settings.replacesAfter();
        if (notice.isEmpty()) {
            agent.remarks.sayAtTimes("waiting: another process is the member " + name + ". " + OWN_ID);
            return backoff.next();
        }
        if (noticeEndsNanos.isEmpty() && notice.get().isPositive()) {
            noticeEndsNanos = OptionalLong.of(agent.agenda.after(notice.get()));
            agent.remarks.say(name + " is already a member, with incarnation " + predecessor
                    + ". If it does not end, this process replaces it in "
                    + notice.get().toSeconds() + " s. " + OWN_ID);
        }
        if (noticeEndsNanos.isPresent() && !agent.agenda.hasReached(noticeEndsNanos.getAsLong())) {
            return BETWEEN_LOOKS;
        }
        Long before = replaces;
        replaces = predecessor;
        if (replaces.equals(before)) {
            agent.remarks.sayAtTimes("waiting until incarnation " + predecessor
                    + ", another pod with this name, has left or missed its heartbeats");
        }
        // replace the first one at once; the living incarnation may change several times, so then wait
        return before == null ? Duration.ZERO : backoff.next();
    }

    private void retry(Duration pause, String why) {
        if (instance == null && agent.agenda.since(begunNanos).plus(pause).compareTo(PATIENCE_WITHOUT_AGENT) > 0) {
            agent.life()
                    .end(
                            ExitCode.REFUSED,
                            "no node accepted the join within " + PATIENCE_WITHOUT_AGENT.toSeconds() + " s: " + why);
        } else {
            agent.life().lane().pause(pause);
        }
    }
}
