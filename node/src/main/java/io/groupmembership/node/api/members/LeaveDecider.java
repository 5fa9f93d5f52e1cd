package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.pod.ObservedPod;
import io.groupmembership.membership.pod.PodJoinDecision;
import io.groupmembership.membership.pod.PodLeaveDecision;
import io.groupmembership.node.access.PodSource;
import io.groupmembership.node.access.PodSource.PodLookup;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.auth.AccessGrant;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.protocol.PodRun;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether an agent's request to leave removes its member at once, or only revokes it. An agent in a pod does
 * not know whether its application has ended, so the node checks the pod: see {@link PodLeaveDecision}.
 */
@Singleton
class LeaveDecider {
    /**
     * The delay before a second lookup. A kubelet stops the sidecar of a completed job at once, but reports the job's
     * end a moment later.
     */
    private static final int RETRY_DELAY_MILLIS = 300;

    private final PodSource pods;
    private final StateReader reads;

    LeaveDecider(PodSource pods, StateReader reads) {
        this.pods = pods;
        this.reads = reads;
    }

    /** What this node could find out about the application. */
    private sealed interface Finding {
        record OfPod(PodLeaveDecision outcome) implements Finding {}

        /** The member is not a pod, the caller is not that pod, or this node may not read pods. */
        record Unchecked() implements Finding {}

        record Unanswered(String reason) implements Finding {}
    }

    /**
     * Chooses the command for an agent that says its application has ended: a leave, unless the pod shows otherwise.
     * Fails with a problem if the agent has to retry.
     */
    CompletableFuture<Command> decideLeave(
            RoutingContext http, GroupKey group, String memberId, long incarnation, Evidence evidence) {
        Command leave = new Command.Leave(group, memberId, OptionalLong.of(incarnation), evidence);
        return find(http, group, memberId, incarnation).thenApply(finding -> switch (finding) {
            case Finding.Unchecked _ -> leave;
            case Finding.Unanswered(String reason) -> throw Problems.unavailable("the pod can't be checked: " + reason);
            case Finding.OfPod(PodLeaveDecision outcome) ->
                switch (outcome) {
                    case ENDED -> leave;
                    case UNCERTAIN -> new Command.Revoke(group, memberId, OptionalLong.of(incarnation));
                    case RUNS ->
                        throw Problems.tooEarly(
                                "the application of " + memberId + " is still running: the member is removed when it"
                                        + " ends or the lease expires",
                                PodJoinDecision.RETRY_SECONDS);
                };
        });
    }

    /**
     * Chooses the command for an agent whose application may still rely on its lease: a revocation, unless the pod has
     * ended.
     */
    CompletableFuture<Command> decideRevoke(RoutingContext http, GroupKey group, String memberId, long incarnation) {
        return find(http, group, memberId, incarnation)
                .thenApply(finding -> finding.equals(new Finding.OfPod(PodLeaveDecision.ENDED))
                        ? new Command.Leave(group, memberId, OptionalLong.of(incarnation))
                        : new Command.Revoke(group, memberId, OptionalLong.of(incarnation)));
    }

    private CompletableFuture<Finding> find(RoutingContext http, GroupKey group, String memberId, long incarnation) {
        if (pods.equals(PodSource.NONE) || isAnotherCaller(http, memberId)) {
            return CompletableFuture.completedFuture(new Finding.Unchecked());
        }
        return reads.readLatest(state -> state.member(group, memberId)).thenCompose(found -> {
            Optional<Member> pod = found.filter(member -> member.incarnation() == incarnation
                    && PodRun.ofMember(member.spec().metadata()).isPresent());
            return pod.isEmpty()
                    ? CompletableFuture.completedFuture(new Finding.Unchecked())
                    : fetchWithRetry(group, pod.get());
        });
    }

    private static boolean isAnotherCaller(RoutingContext http, String memberId) {
        return AccessGrant.of(http)
                .map(grant -> grant.caller()
                        .pod()
                        .filter(pod -> pod.name().equals(memberId))
                        .isEmpty())
                .orElse(false);
    }

    private CompletableFuture<Finding> fetchWithRetry(GroupKey group, Member member) {
        return fetch(group, member)
                .thenCompose(first -> first.equals(new Finding.OfPod(PodLeaveDecision.RUNS))
                        ? CompletableFuture.runAsync(
                                        () -> {},
                                        CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS))
                                .thenCompose(_ -> fetch(group, member))
                        : CompletableFuture.completedFuture(first));
    }

    private CompletableFuture<Finding> fetch(GroupKey group, Member member) {
        return pods.lookUp(group.namespace(), member.memberId()).thenApply(lookup -> switch (lookup) {
            case PodLookup.Found(ObservedPod pod, var _) -> new Finding.OfPod(PodLeaveDecision.of(pod, member.spec()));
            // a pod that was deleted by force is gone before its containers are
            case PodLookup.NotFound _ -> new Finding.OfPod(PodLeaveDecision.UNCERTAIN);
            case PodLookup.NotAllowed _ -> new Finding.Unchecked();
            case PodLookup.Unavailable(String reason) -> new Finding.Unanswered(reason);
        });
    }
}
