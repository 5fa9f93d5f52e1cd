package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.pod.ObservedPod;
import io.groupmembership.membership.pod.PodJoinDecision;
import io.groupmembership.membership.pod.PodRunRules;
import io.groupmembership.membership.pod.PodRunRules.RunStatus;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.access.EvictionCauses;
import io.groupmembership.node.access.Pods;
import io.groupmembership.node.access.Pods.Look;
import io.groupmembership.node.access.SelfRule;
import io.groupmembership.node.api.state.Reads;
import io.groupmembership.node.http.Problems;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.PodRun;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds a pod's membership to one run of its application, by the rules of {@link PodRunRules}. It looks at the pod again
 * each time.
 */
@Singleton
class PodRuns {
    private static final Logger LOG = LoggerFactory.getLogger(PodRuns.class);

    /** Half of the calls to the API server that may be in progress. */
    private static final int LOOKS_AT_ONCE = 32;

    private final Pods pods;
    private final Reads reads;
    private final Replica replica;
    private final String nodeId;

    PodRuns(Pods pods, Reads reads, Replica replica, NodeSettings settings) {
        this.pods = pods;
        this.reads = reads;
        this.replica = replica;
        this.nodeId = settings.nodeId();
    }

    // ---- joins

    /**
     * Completes with the joiners, with the run added to their metadata, or fails with a problem if the application is
     * not running. Batches are not checked, because agents join one by one.
     */
    CompletableFuture<List<Joiner>> bind(GroupKey group, List<Joiner> joiners) {
        if (pods.equals(Pods.NONE) || joiners.size() != 1) {
            return CompletableFuture.completedFuture(joiners);
        }
        Joiner joiner = joiners.getFirst();
        Optional<String> uid = entry(joiner.spec(), SelfRule.POD_UID);
        if (uid.isEmpty() || !joiner.spec().hasAgent()) {
            return CompletableFuture.completedFuture(joiners);
        }
        return pods.look(group.namespace(), joiner.spec().memberId()).thenCompose(look -> switch (look) {
            case Look.Seen(ObservedPod pod)
            when pod.uid().equals(uid.get()) -> bind(group, joiner, pod).thenApply(List::of);
            case Look.Unanswered(String why) -> throw Problems.unavailable("the pod can't be checked: " + why);
            case Look.Seen _, Look.Gone _, Look.NotAllowed _ -> CompletableFuture.completedFuture(joiners);
        });
    }

    private CompletableFuture<Joiner> bind(GroupKey group, Joiner joiner, ObservedPod pod) {
        MemberSpec spec = joiner.spec();
        return reads.readLatest(state -> state.member(group, spec.memberId()))
                .thenCompose(found -> switch (PodJoinDecision.of(
                        pod, group.name(), found, spec.instance(), Instant.now().getEpochSecond())) {
                    case PodJoinDecision.Admit(Optional<String> run) ->
                        CompletableFuture.completedFuture(run.map(one -> withRun(joiner, one, pod.leadsWhenReady()))
                                .orElse(joiner));
                    case PodJoinDecision.EndFormer(Member former, RunStatus fate, String why, int seconds) ->
                        end(List.of(new Verdict(group, former, fate))).thenCompose(_ -> notYet(why, seconds));
                    case PodJoinDecision.NotYet(Optional<MemberSpec> waiting, String why, int seconds) ->
                        withdraw(group, waiting).thenCompose(_ -> notYet(why, seconds));
                });
    }

    private static CompletableFuture<Joiner> notYet(String why, int retryAfterSeconds) {
        return CompletableFuture.failedFuture(Problems.tooEarly(why, retryAfterSeconds));
    }

    /** Withdraws a waiting join, which would otherwise be accepted for a run that has ended. */
    private CompletableFuture<?> withdraw(GroupKey group, Optional<MemberSpec> waiting) {
        return waiting.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : submit(new Command.Withdraw(
                        group,
                        waiting.get().memberId(),
                        waiting.get().instance().orElseThrow()));
    }

    private static Joiner withRun(Joiner joiner, String run, boolean leadsWhenReady) {
        MemberSpec spec = joiner.spec();
        Map<String, String> metadata = new TreeMap<>(spec.metadata());
        metadata.put(PodRun.METADATA, run);
        MemberSpec bound = spec.withMetadata(metadata);
        return new Joiner(leadsWhenReady ? bound.leadingWhenReady() : bound, joiner.replaces());
    }

    // ---- evidence

    /** What happens to a member. */
    private record Verdict(GroupKey group, Member member, RunStatus fate) {}

    /**
     * Returns how many memberships have ended, or will end when their leases expire. Members without a running
     * container leave in one view.
     */
    CompletableFuture<Integer> look(GroupKey group, List<EvidenceValidation.Ended> told) {
        return reads.readLatest(state -> suspects(state, group, told))
                .thenCompose(suspects -> look(group, suspects, new ArrayList<>()))
                .thenCompose(this::end);
    }

    private record Suspect(Member member, EvidenceValidation.Ended told) {}

    private static List<Suspect> suspects(MembershipState state, GroupKey group, List<EvidenceValidation.Ended> told) {
        return told.stream()
                .flatMap(one -> state
                        .member(group, one.memberId())
                        .filter(member -> member.incarnation() == one.incarnation())
                        .map(member -> new Suspect(member, one))
                        .stream())
                .toList();
    }

    private CompletableFuture<List<Verdict>> look(GroupKey group, List<Suspect> suspects, List<Verdict> verdicts) {
        List<CompletableFuture<Verdict>> looks = suspects.stream()
                .limit(LOOKS_AT_ONCE)
                .map(one -> pods.look(group.namespace(), one.member().memberId())
                        .thenApply(look -> new Verdict(group, one.member(), fate(look, group, one))))
                .toList();
        return CompletableFuture.allOf(looks.toArray(CompletableFuture[]::new)).thenCompose(_ -> {
            looks.stream()
                    .map(CompletableFuture::join)
                    .filter(verdict -> !(verdict.fate() instanceof RunStatus.Running))
                    .forEach(verdicts::add);
            return looks.size() == suspects.size()
                    ? CompletableFuture.completedFuture(verdicts)
                    : look(group, suspects.subList(looks.size(), suspects.size()), verdicts);
        });
    }

    /**
     * Does nothing about a deleted pod that has a sidecar, which leaves the group after the application has ended. A pod
     * without one leaves when it is gone, because another pod may get its address.
     */
    private static RunStatus fate(Look look, GroupKey group, Suspect one) {
        MemberSpec member = one.member().spec();
        RunStatus ofGone = member.isPodWithoutAgent()
                ? new RunStatus.Ended(false, "the pod was deleted")
                : new RunStatus.Running();
        return switch (look) {
            case Look.Seen(ObservedPod pod) when !PodJoinDecision.belongsTo(member, pod) -> ofGone;
            case Look.Seen(ObservedPod pod) when pod.deleting() -> new RunStatus.Running();
            case Look.Seen(ObservedPod pod) ->
                PodRun.ofMember(member.metadata()).isPresent()
                        ? PodJoinDecision.status(pod, group.name(), member)
                        : PodRunRules.statusOfReportedEnd(
                                pod, one.told().failed(), one.told().detail());
            case Look.Gone _ -> ofGone;
            // tells the operator not to ask this node again
            case Look.NotAllowed _ -> throw Problems.notFound("no-pods", "this node may not look at pods");
            case Look.Unanswered(String why) -> throw Problems.unavailable("the pod can't be checked: " + why);
        };
    }

    private CompletableFuture<Integer> end(List<Verdict> verdicts) {
        List<Command.Removal> gone = new ArrayList<>();
        List<CompletableFuture<?>> changes = new ArrayList<>();
        for (Verdict verdict : verdicts) {
            Member member = verdict.member();
            Evidence.Probe finding =
                    EvictionCauses.finding(nodeId, verdict.fate()).orElseThrow();
            if (verdict.fate() instanceof RunStatus.Ended || !member.hasLease()) {
                gone.add(target(verdict, finding));
            } else if (member.revocation() == null) {
                LOG.info(
                        "{}: {} incarnation {} will be removed when its lease expires: {}",
                        verdict.group(),
                        member.memberId(),
                        member.incarnation(),
                        finding.result());
                changes.add(submit(
                        new Command.Revoke(verdict.group(), member.memberId(), OptionalLong.of(member.incarnation()))));
            }
        }
        if (!gone.isEmpty()) {
            changes.add(submit(new Command.Remove(gone)));
        }
        return CompletableFuture.allOf(changes.toArray(CompletableFuture[]::new))
                .thenApply(_ -> verdicts.size());
    }

    private static Command.Removal target(Verdict verdict, Evidence.Probe finding) {
        LeaveReason reason = switch (verdict.fate()) {
            case RunStatus.Ended(boolean failed, String _) -> failed ? LeaveReason.CRASHED : LeaveReason.LEFT;
            case RunStatus.Superseded _ -> LeaveReason.CRASHED;
            case RunStatus.Unlabelled _, RunStatus.Running _ -> LeaveReason.EVICTED;
        };
        return new Command.Removal(
                verdict.group(),
                verdict.member().memberId(),
                verdict.member().incarnation(),
                verdict.member().assignmentEpoch(),
                reason,
                new Evidence(-1, List.of(finding), Map.of()));
    }

    /** The commands are conditional on the incarnation, so repeating one does nothing. */
    private CompletableFuture<?> submit(Command command) {
        return replica.submit(new CommandRequest(Optional.empty(), command));
    }

    private static Optional<String> entry(MemberSpec member, String key) {
        return Optional.ofNullable(member.metadata().get(key));
    }
}
