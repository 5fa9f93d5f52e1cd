package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.pod.ObservedPod;
import io.groupmembership.membership.pod.PodJoinDecision;
import io.groupmembership.membership.pod.PodLeaveDecision;
import io.groupmembership.node.access.Pods;
import io.groupmembership.node.access.Pods.Look;
import io.groupmembership.node.api.state.Reads;
import io.groupmembership.node.http.AccessGrant;
import io.groupmembership.node.http.Problems;
import io.groupmembership.protocol.PodRun;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether an agent's goodbye removes its member at once, or only revokes it. An agent in a pod does not know
 * whether its application has ended, so the node looks at the pod: see {@link PodLeaveDecision}.
 */
@Singleton
class Goodbyes {
    /** A kubelet ends the sidecar of a completed job at once, and reports the job's end a moment later. */
    private static final int REPORT_MILLIS = 300;

    private final Pods pods;
    private final Reads reads;

    Goodbyes(Pods pods, Reads reads) {
        this.pods = pods;
        this.reads = reads;
    }

    /** What this node could find out about the application. */
    private sealed interface Finding {
        record OfPod(PodLeaveDecision goodbye) implements Finding {}

        /** The member is no pod, the caller is not that pod, or this node may not look at pods. */
        record Unchecked() implements Finding {}

        record Unanswered(String why) implements Finding {}
    }

    /**
     * The command for an agent that speaks for its application, unless its pod shows otherwise. Fails with a problem if
     * the agent has to ask again.
     */
    CompletableFuture<Command> leaving(
            RoutingContext http, GroupKey group, String memberId, long incarnation, Evidence evidence) {
        Command leave = new Command.Leave(group, memberId, OptionalLong.of(incarnation), evidence);
        return find(http, group, memberId, incarnation).thenApply(finding -> switch (finding) {
            case Finding.Unchecked _ -> leave;
            case Finding.Unanswered(String why) -> throw Problems.unavailable("the pod can't be checked: " + why);
            case Finding.OfPod(PodLeaveDecision goodbye) ->
                switch (goodbye) {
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

    /** The command for an agent whose application may still rely on its lease, unless its pod has ended. */
    CompletableFuture<Command> revoking(RoutingContext http, GroupKey group, String memberId, long incarnation) {
        return find(http, group, memberId, incarnation)
                .thenApply(finding -> finding.equals(new Finding.OfPod(PodLeaveDecision.ENDED))
                        ? new Command.Leave(group, memberId, OptionalLong.of(incarnation))
                        : new Command.Revoke(group, memberId, OptionalLong.of(incarnation)));
    }

    private CompletableFuture<Finding> find(RoutingContext http, GroupKey group, String memberId, long incarnation) {
        if (pods.equals(Pods.NONE) || isAnotherCaller(http, memberId)) {
            return CompletableFuture.completedFuture(new Finding.Unchecked());
        }
        return reads.readLatest(state -> state.member(group, memberId)).thenCompose(found -> {
            Optional<Member> pod = found.filter(member -> member.incarnation() == incarnation
                    && PodRun.ofMember(member.spec().metadata()).isPresent());
            return pod.isEmpty()
                    ? CompletableFuture.completedFuture(new Finding.Unchecked())
                    : lookTwice(group, pod.get());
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

    private CompletableFuture<Finding> lookTwice(GroupKey group, Member member) {
        return look(group, member)
                .thenCompose(first -> first.equals(new Finding.OfPod(PodLeaveDecision.RUNS))
                        ? CompletableFuture.runAsync(
                                        () -> {},
                                        CompletableFuture.delayedExecutor(REPORT_MILLIS, TimeUnit.MILLISECONDS))
                                .thenCompose(_ -> look(group, member))
                        : CompletableFuture.completedFuture(first));
    }

    private CompletableFuture<Finding> look(GroupKey group, Member member) {
        return pods.look(group.namespace(), member.memberId()).thenApply(look -> switch (look) {
            case Look.Seen(ObservedPod pod) -> new Finding.OfPod(PodLeaveDecision.of(pod, member.spec()));
            // a pod that was deleted by force is gone before its containers are
            case Look.Gone _ -> new Finding.OfPod(PodLeaveDecision.UNCERTAIN);
            case Look.NotAllowed _ -> new Finding.Unchecked();
            case Look.Unanswered(String why) -> new Finding.Unanswered(why);
        });
    }
}
