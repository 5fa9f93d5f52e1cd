package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.CommandRequest.IdempotencyKey;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.node.access.PodSource;
import io.groupmembership.node.api.state.RequestDigest;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.JoinHeaders;
import io.groupmembership.protocol.api.BatchJoinRequest;
import io.groupmembership.protocol.api.JoinRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Handles a request to join, in these steps:
 *
 * <ol>
 *   <li>Validate it ({@link JoinValidation}).
 *   <li>Check that the caller may join as this member, at this address ({@link JoinGuard}).
 *   <li>In a restored cluster, refuse agents until the old cluster's leases have expired ({@link RestoreWaitGuard}).
 *   <li>Bind a pod to the current run of its application ({@link PodRunChecker}).
 *   <li>Write the join to the log ({@link JoinProposer}).
 * </ol>
 */
@ApplicationScoped
class JoinHandler {
    private final Replica replica;
    private final StateWriter writes;
    private final JoinGuard guard;
    private final RestoreWaitGuard restoreWait;
    private final PodRunChecker runs;
    private final PodSource pods;

    JoinHandler(
            Replica replica,
            StateWriter writes,
            JoinGuard guard,
            RestoreWaitGuard restoreWait,
            PodRunChecker runs,
            PodSource pods) {
        this.pods = pods;
        this.replica = replica;
        this.writes = writes;
        this.guard = guard;
        this.restoreWait = restoreWait;
        this.runs = runs;
    }

    /**
     * A single or batch join that has passed validation, which is step 1.
     *
     * @param resource the last segment of the request's path
     * @param kept the memberIds of the joiners that ask to be kept
     */
    record ValidatedJoin(GroupKey group, String resource, List<Joiner> joiners, SortedSet<String> kept) {
        static ValidatedJoin one(GroupKey group, JoinRequest request) {
            return new ValidatedJoin(group, "members", List.of(JoinValidation.joiner(request)), kept(List.of(request)));
        }

        ValidatedJoin marked(UnaryOperator<MemberSpec> mark) {
            List<Joiner> marked = joiners.stream()
                    .map(joiner -> new Joiner(mark.apply(joiner.spec()), joiner.replaces()))
                    .toList();
            return new ValidatedJoin(group, resource, marked, kept);
        }

        static ValidatedJoin batch(GroupKey group, BatchJoinRequest batch) {
            return new ValidatedJoin(
                    group,
                    "members:batch",
                    JoinValidation.joiners(batch),
                    kept(Objects.requireNonNull(batch.members())));
        }

        private static SortedSet<String> kept(List<@Nullable JoinRequest> requests) {
            SortedSet<String> kept = new TreeSet<>();
            for (JoinRequest request : requests) {
                if (request != null && JoinValidation.isKept(request)) {
                    kept.add(String.valueOf(request.memberId()));
                }
            }
            return kept;
        }
    }

    /** Runs steps 2 to 5. */
    CompletableFuture<Result.Joins> join(RoutingContext http, ValidatedJoin sent) {
        ValidatedJoin running =
                hasAgentFlag(http, JoinHeaders.WHILE_LEADER, sent) ? sent.marked(MemberSpec::runningWhileLeader) : sent;
        ValidatedJoin request =
                hasAgentFlag(http, JoinHeaders.DRAINED, sent) ? running.marked(MemberSpec::joiningDrained) : running;
        GroupKey group = request.group();
        // the digest has the joiners as sent, because a retry may be bound to another run
        Optional<IdempotencyKey> key =
                StateWriter.key(http, List.of(group.namespace(), group.name(), request.resource()), digest -> {
                    request.joiners().forEach(joiner -> addTo(digest, joiner));
                    request.kept().forEach(digest::add);
                });
        JoiningPod pod = new JoiningPod(
                pods, group.namespace(), request.joiners().getFirst().spec().memberId());
        return guard.admit(http, group, request.joiners(), pod)
                .thenCompose(_ -> restoreWait.admit(request.joiners()))
                .thenCompose(_ -> runs.bind(group, request.joiners(), pod))
                .thenCompose(bound -> new JoinProposer(replica, writes, request, key, bound).commit());
    }

    /** Whether a flag in a header applies. */
    private static boolean hasAgentFlag(RoutingContext http, String header, ValidatedJoin request) {
        return "true".equals(http.request().getHeader(header))
                && request.joiners().stream().allMatch(joiner -> joiner.spec().hasAgent());
    }

    /**
     * Whether the group's leases outlast an outage of the nodes. The agent needs this only for its first promises,
     * because its stream says the same a moment later.
     */
    boolean outlasts(GroupKey group) {
        return replica.read(state -> state.policy(group).outlasts());
    }

    private static void addTo(RequestDigest digest, Joiner joiner) {
        digest.add(joiner.spec().memberId())
                .add(joiner.spec().address())
                .add(joiner.spec().mode().word())
                .add(joiner.spec().heartbeatAddress())
                .add(joiner.spec().instance().map(Object::toString).orElse(null))
                .add(joiner.replaces().orElse(0))
                .add(joiner.spec().metadata());
        // the digest of any other join stays the same as on older nodes
        if (JoinValidation.joinsAsNotReady(joiner.spec())) {
            digest.add(joiner.spec().standsBy() ? "standby" : "not ready");
        }
        if (joiner.spec().hasStandbyCheck()) {
            digest.add("unfit");
        }
    }
}
