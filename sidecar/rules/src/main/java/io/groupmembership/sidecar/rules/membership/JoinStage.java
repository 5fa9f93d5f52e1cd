package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.output.ExitCode;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.timing.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Asks one node after the other until one has decided on a join. {@link JoinDecision} interprets the responses. Retries
 * of a request have the same Idempotency-Key; a different request gets another key.
 *
 * <p>The member's addresses are chosen before each request, until a node may know the instance. From then on they stay,
 * because a node takes any later request of that instance for the same join.
 *
 * <p>The methods that take a result return whether to try another node.
 */
public final class JoinStage extends AgentContextSupport implements MemberLifecycle.Stage {

    /** The delay between attempts while a container already runs, but the kubelet has not reported that yet. */
    private static final Duration CONTAINER_START_DELAY = Duration.ofMillis(200);

    /** The nodes admit a waiting successor without another request, and remove it if it learns of that too late. */
    private static final Duration MAX_SUCCESSOR_JITTER = Duration.ofSeconds(1);

    private static final long MAX_JITTER_MILLIS = 250;
    private static final Duration TIMEOUT_WITHOUT_AGENT = Duration.ofSeconds(30);
    private static final String OWN_ID_HINT = "If both should be members, start each with its own --id";

    /** The delay between attempts while another process has the memberId. */
    private static final Duration NAME_POLL_INTERVAL = Duration.ofSeconds(1);

    /** The HTTP status if the cluster or the namespace has no room for another member. */
    private static final int FULL = 507;

    /**
     * The problems that prove, as {@link #FULL} does, that a node has refused the join. After any other 5xx, it may
     * have accepted it.
     */
    private static final Set<String> SURELY_REFUSED =
            Set.of(Problem.TYPE_PREFIX + "unavailable", Problem.TYPE_PREFIX + "shutting-down");

    /**
     * The contents of one join request.
     *
     * @param instance null for a member without an agent
     * @param requestedNanos the same in all requests that may be the same join
     * @param repeats whether an earlier join has announced the addresses, which then can't change
     * @param drained whether the last membership was drained
     */
    public record Request(
            @Nullable UUID instance,
            AnnouncedAddresses addresses,
            @Nullable Long replaces,
            String key,
            long requestedNanos,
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

    private final MemberLifecycle lifecycle;
    private final ReaderRegistry readers;
    private final LeaseRelease leaseRelease;
    private final @Nullable UUID instance;
    private final boolean repeats;
    private final Backoff backoff;
    private final long begunNanos;

    private @Nullable AnnouncedAddresses addresses;
    private boolean announced;
    private boolean chosen;
    private List<HostPort> remoteNodes = List.of();
    private Known known = Known.NOTHING;
    private String key;
    private long requestedNanos;
    private @Nullable Long replaces;
    private OptionalLong noticeEndsNanos = OptionalLong.empty();
    private int failures;

    /** @param announced null unless a node may know the instance */
    JoinStage(
            AgentContext context,
            MemberLifecycle lifecycle,
            ReaderRegistry readers,
            LeaseRelease leaseRelease,
            @Nullable UUID instance,
            @Nullable AnnouncedAddresses announced) {
        super(context);
        this.lifecycle = lifecycle;
        this.readers = readers;
        this.leaseRelease = leaseRelease;
        this.instance = instance;
        this.addresses = announced;
        this.announced = announced != null;
        repeats = announced != null;
        backoff = Backoff.forRequests(factory.random());
        begunNanos = timer.now();
        requestedNanos = begunNanos;
        key = factory.randomUuid().toString();
    }

    /** Creates the stage that repeats this instance's join. */
    JoinStage forSameInstance() {
        return new JoinStage(context, lifecycle, readers, leaseRelease, instance, announced ? addresses : null);
    }

    boolean wasSent() {
        return known != Known.NOTHING;
    }

    @Override
    public Optional<LifecycleAction> next() {
        if (!announced && !chosen) {
            return Optional.of(new LifecycleAction.ChooseAddress(this, remoteNodes));
        }
        // a launcher that starts during the join could not use its incarnation, and would wait for a whole lease
        if (!repeats && known == Known.NOTHING && !readers.hasAllLaunchers()) {
            return Optional.empty();
        }
        if (readers.mustDelayJoin(lifecycle.watch().isPresent())) {
            return Optional.empty();
        }
        chosen = false;
        // a later time lets more runs of a pod's application use the incarnation
        if (settings.isPod() && (known == Known.NOTHING || known == Known.REFUSED)) {
            requestedNanos = timer.now();
            renewKey();
        }
        return Optional.of(new LifecycleAction.Join(this, request()));
    }

    Request request() {
        return new Request(
                instance,
                Objects.requireNonNull(addresses),
                replaces,
                key,
                requestedNanos,
                repeats,
                member.isDrained());
    }

    private void renewKey() {
        key = factory.randomUuid().toString();
    }

    /** Frees the request slot. Returns whether this is still the current stage, so that the result counts. */
    private boolean completeAction() {
        lifecycle.slot().release();
        return lifecycle.isIn(this);
    }

    // ---- the address

    public void onAddressChosen(AnnouncedAddresses choice) {
        // the check for null avoids the first equals of a record, which delays the start
        if (completeAction() && (addresses == null || !choice.equals(addresses))) {
            renewKey();
        }
        addresses = choice;
        chosen = true;
        lifecycle.onAddressChosen();
    }

    /** @param isFinal whether the options allow no address that works */
    public void onNoAddress(String reason, boolean isFinal) {
        boolean counts = completeAction();
        if (counts && isFinal) {
            lifecycle.end(ExitCode.REFUSED, reason);
        } else if (counts) {
            log.warnThrottled("can't choose an address for heartbeats yet, retrying: " + reason
                    + ". To name one, use --heartbeat-address");
            retry(backoff.next(), reason);
        }
    }

    /** Called instead of sending the join, if the servers belong to different clusters. */
    public void onSeveralClusters(String reason) {
        if (completeAction()) {
            log.warnThrottled("not joining yet, because " + reason);
            retry(backoff.next(), reason);
        }
    }

    // ---- the answer

    /**
     * @param state the member's state, if the answer has it
     * @param created false if the instance was a member already
     */
    public void onAccepted(JoinResponse membership, Optional<OwnState> state, boolean created) {
        if (completeAction()) {
            learn(Known.UNCERTAIN);
            lifecycle.adopt(membership, state, Objects.requireNonNull(addresses), created, requestedNanos);
        }
    }

    public boolean onNoResponse(String reason, boolean wasConnected) {
        if (!completeAction()) {
            return false;
        }
        if (wasConnected) {
            learn(Known.UNCERTAIN);
        }
        return tryAnotherNode(reason, Duration.ZERO);
    }

    /** @param unreachedBy the nodes that can't reach the member, if its loopback address was refused */
    public boolean onRefused(
            String node, int status, Optional<Duration> retryAfter, Problem problem, List<HostPort> unreachedBy) {
        if (!completeAction()) {
            return false;
        }
        JoinDecision decision =
                JoinDecision.of(status, retryAfter, problem, member.snapshot().incarnation());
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
        if (!(decision instanceof JoinDecision.Refused || decision instanceof JoinDecision.TryAnotherNode)) {
            lifecycle.forgetRefusal();
        }
        switch (decision) {
            case JoinDecision.Refused refused -> lifecycle.onRefused(refused.message());
            case JoinDecision.UseNewInstance _
            when instance == null ->
                lifecycle.end(ExitCode.REFUSED, "another instance is the member " + settings.memberName());
            case JoinDecision.UseNewInstance _ ->
                lifecycle.onRemoved(member.snapshot().view(), OwnStateDecision.MISSING);
            case JoinDecision.GiveWay successor -> lifecycle.onReplacedBy(successor.incarnation());
            case JoinDecision.Replace predecessor -> onNameTaken(predecessor.incarnation());
            case JoinDecision.Await later -> {
                leaseRelease.onJoinWaiting();
                log.warnThrottled("waiting until the lease of another process with this name has run out");
                long jitterNanos = Math.min(backoff.next().toNanos(), MAX_SUCCESSOR_JITTER.toNanos());
                retry(later.time().plusNanos(jitterNanos), "another instance is the member");
            }
            case JoinDecision.AwaitApplication later -> {
                leaseRelease.onJoinWaiting();
                log.warnThrottled("waiting to join: " + later.reason());
                // the node has chosen this wait, so it must not grow, but agents must not retry all at once
                Duration jittered = later.time().plusMillis(factory.random().nextLong(MAX_JITTER_MILLIS));
                retry(readers.hasNewLauncher() ? CONTAINER_START_DELAY : jittered, later.reason());
            }
            case JoinDecision.TryAnotherNode other -> {
                return tryAnotherNode(node + ": " + other.reason(), other.time());
            }
        }
        return false;
    }

    private void learn(Known now) {
        known = known == Known.UNCERTAIN ? known : now;
        announced |= instance != null && now != Known.REFUSED;
    }

    private boolean tryAnotherNode(String reason, Duration atLeast) {
        if (lifecycle.isStopping()) {
            // the join must be withdrawn at the same node, which has not decided yet
            return false;
        }
        boolean allFailed = ++failures >= settings.nodeCount();
        if (allFailed) {
            log.warnThrottled("no node has accepted the join yet, retrying: " + reason);
        }
        if (allFailed && lifecycle.watch().isPresent()) {
            // the reason for the doubt comes up again if it lasts
            lifecycle.startWatching();
        } else {
            retry(atLeast.plus(backoff.next()), reason);
        }
        return true;
    }

    private void onNameTaken(long predecessor) {
        String name = settings.memberId() + " of " + settings.group();
        if (settings.skipsUnlessLeader()) {
            lifecycle.end(ExitCode.SKIPPED, "skipping the command, because another process is the member " + name);
            return;
        }
        renewKey();
        retry(prepareReplacement(name, predecessor), "another instance is the member");
    }

    private Duration prepareReplacement(String name, long predecessor) {
        Optional<Duration> notice = settings.replacesAfter();
        if (notice.isEmpty()) {
            log.warnThrottled("waiting: another process is the member " + name + ". " + OWN_ID_HINT);
            return backoff.next();
        }
        if (noticeEndsNanos.isEmpty() && notice.get().isPositive()) {
            noticeEndsNanos = OptionalLong.of(timer.after(notice.get()));
            log.warn(name + " is already a member, with incarnation " + predecessor
                    + ". If it does not end, this process replaces it in "
                    + notice.get().toSeconds() + " s. " + OWN_ID_HINT);
        }
        if (noticeEndsNanos.isPresent() && !timer.isDueElseWake(noticeEndsNanos.getAsLong())) {
            return NAME_POLL_INTERVAL;
        }
        Long before = replaces;
        replaces = predecessor;
        if (replaces.equals(before)) {
            log.warnThrottled("waiting until incarnation " + predecessor
                    + ", another pod with this name, has left or missed its heartbeats");
        }
        // replace the first one at once; the living incarnation may change several times, so then wait
        return before == null ? Duration.ZERO : backoff.next();
    }

    private void retry(Duration delay, String reason) {
        if (instance == null && timer.since(begunNanos).plus(delay).compareTo(TIMEOUT_WITHOUT_AGENT) > 0) {
            lifecycle.end(
                    ExitCode.REFUSED,
                    "no node accepted the join within " + TIMEOUT_WITHOUT_AGENT.toSeconds() + " s: " + reason);
        } else {
            lifecycle.slot().delayNext(delay);
        }
    }
}
