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
import io.groupmembership.node.access.PodSelfAccess;
import io.groupmembership.node.access.PodSource;
import io.groupmembership.node.access.PodSource.PodLookup;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.problem.Problems;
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
 * Binds a pod's membership to one run of its application, by the rules of {@link PodRunRules}. It looks up the pod at
 * each join, and whenever the operator reports that its containers have ended.
 */
@Singleton
class PodRunChecker {
    private static final Logger LOG = LoggerFactory.getLogger(PodRunChecker.class);

    /** This is half of the calls to the API server that may be in flight. */
    private static final int MAX_CONCURRENT_LOOKUPS = 32;

    private final PodSource pods;
    private final StateReader reads;
    private final Replica replica;
    private final String nodeId;

    PodRunChecker(PodSource pods, StateReader reads, Replica replica, NodeSettings settings) {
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
    CompletableFuture<List<Joiner>> bind(GroupKey group, List<Joiner> joiners, JoiningPod joining) {
        if (pods.equals(PodSource.NONE) || joiners.size() != 1) {
            return CompletableFuture.completedFuture(joiners);
        }
        Joiner joiner = joiners.getFirst();
        Optional<String> uid = entry(joiner.spec(), PodSelfAccess.POD_UID);
        if (uid.isEmpty() || !joiner.spec().hasAgent()) {
            return CompletableFuture.completedFuture(joiners);
        }
        return joining.lookUp().thenCompose(lookup -> switch (lookup) {
            case PodLookup.Found(ObservedPod pod, var _)
            when pod.uid().equals(uid.get()) -> bind(group, joiner, pod).thenApply(List::of);
            case PodLookup.Unavailable(String reason) ->
                throw Problems.unavailable("the pod can't be checked: " + reason);
            case PodLookup.Found _, PodLookup.NotFound _, PodLookup.NotAllowed _ ->
                CompletableFuture.completedFuture(joiners);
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
                    case PodJoinDecision.EndFormer(Member former, RunStatus status, String reason, int seconds) ->
                        end(List.of(new Verdict(group, former, status))).thenCompose(_ -> notYet(reason, seconds));
                    case PodJoinDecision.NotYet(Optional<MemberSpec> waiting, String reason, int seconds) ->
                        withdraw(group, waiting).thenCompose(_ -> notYet(reason, seconds));
                });
    }

    private static CompletableFuture<Joiner> notYet(String reason, int retryAfterSeconds) {
        return CompletableFuture.failedFuture(Problems.tooEarly(reason, retryAfterSeconds));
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
    private record Verdict(GroupKey group, Member member, RunStatus status) {}

    /**
     * Looks up the reported pods, and ends the memberships whose run is over. Returns how many memberships have ended,
     * or will end when their leases expire. Members without a running container leave in one view.
     */
    CompletableFuture<Integer> checkPods(GroupKey group, List<EvidenceValidation.Ended> reported) {
        return reads.readLatest(state -> suspects(state, group, reported))
                .thenCompose(suspects -> checkPods(group, suspects, new ArrayList<>()))
                .thenCompose(this::end);
    }

    private record Suspect(Member member, EvidenceValidation.Ended reported) {}

    private static List<Suspect> suspects(
            MembershipState state, GroupKey group, List<EvidenceValidation.Ended> reported) {
        return reported.stream()
                .flatMap(one -> state
                        .member(group, one.memberId())
                        .filter(member -> member.incarnation() == one.incarnation())
                        .map(member -> new Suspect(member, one))
                        .stream())
                .toList();
    }

    private CompletableFuture<List<Verdict>> checkPods(GroupKey group, List<Suspect> suspects, List<Verdict> verdicts) {
        List<CompletableFuture<Verdict>> lookups = suspects.stream()
                .limit(MAX_CONCURRENT_LOOKUPS)
                .map(one -> pods.lookUp(group.namespace(), one.member().memberId())
                        .thenApply(lookup -> new Verdict(group, one.member(), status(lookup, group, one))))
                .toList();
        return CompletableFuture.allOf(lookups.toArray(CompletableFuture[]::new))
                .thenCompose(_ -> {
                    lookups.stream()
                            .map(CompletableFuture::join)
                            .filter(verdict -> !(verdict.status() instanceof RunStatus.Running))
                            .forEach(verdicts::add);
                    return lookups.size() == suspects.size()
                            ? CompletableFuture.completedFuture(verdicts)
                            : checkPods(group, suspects.subList(lookups.size(), suspects.size()), verdicts);
                });
    }

    /**
     * Decides what happens to a member. A deleted pod with a sidecar is left alone, because the sidecar leaves after
     * the application has ended. A pod without one is removed when it is gone, because another pod may get its address.
     */
    private static RunStatus status(PodLookup lookup, GroupKey group, Suspect one) {
        MemberSpec member = one.member().spec();
        RunStatus ofGone = member.isPodWithoutAgent()
                ? new RunStatus.Ended(false, "the pod was deleted")
                : new RunStatus.Running();
        return switch (lookup) {
            case PodLookup.Found(ObservedPod pod, var _) when !PodJoinDecision.belongsTo(member, pod) -> ofGone;
            case PodLookup.Found(ObservedPod pod, var _) when pod.deleting() -> new RunStatus.Running();
            case PodLookup.Found(ObservedPod pod, var _) ->
                PodRun.ofMember(member.metadata()).isPresent()
                        ? PodJoinDecision.status(pod, group.name(), member)
                        : PodRunRules.statusOfReportedEnd(
                                pod, one.reported().failed(), one.reported().detail());
            case PodLookup.NotFound _ -> ofGone;
            // tells the operator not to ask this node again
            case PodLookup.NotAllowed _ -> throw Problems.notFound("no-pods", "this node may not look at pods");
            case PodLookup.Unavailable(String reason) ->
                throw Problems.unavailable("the pod can't be checked: " + reason);
        };
    }

    private CompletableFuture<Integer> end(List<Verdict> verdicts) {
        List<Command.Removal> gone = new ArrayList<>();
        List<CompletableFuture<?>> changes = new ArrayList<>();
        for (Verdict verdict : verdicts) {
            Member member = verdict.member();
            Evidence.Probe finding =
                    EvictionCauses.finding(nodeId, verdict.status()).orElseThrow();
            if (verdict.status() instanceof RunStatus.Ended || !member.hasLease()) {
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
        LeaveReason reason = switch (verdict.status()) {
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

    /** Submits without an idempotency key. The commands are conditional on the incarnation, so a retry does nothing. */
    private CompletableFuture<?> submit(Command command) {
        return replica.submit(new CommandRequest(Optional.empty(), command));
    }

    private static Optional<String> entry(MemberSpec member, String key) {
        return Optional.ofNullable(member.metadata().get(key));
    }
}
