package io.groupmembership.operator.group.status;

import io.groupmembership.crds.CurrentGroup;
import io.groupmembership.crds.CurrentGroup.MemberStatus;
import io.groupmembership.crds.CurrentGroup.PodOut;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.pod.NonMemberReason;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.api.MemberState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group's members compared with its labelled pods, with lists of a bounded size.
 *
 * @param listed the leader, the members in trouble, and then the others
 * @param states how many members are in each state
 * @param ownedShards how many shards these members own; empty if that is unknown
 * @param pods how many labelled pods should be members
 * @param podsOut how many of these are not
 * @param out the oldest of those
 * @param withoutSidecar how many members are pods without a sidecar
 * @param fault why a pod is out or a member is in trouble, in one word; empty if a {@link Rollout} explains them all
 * @param startDeadline when the next new pod's time to start runs out
 */
record MemberPodSummary(
        List<MemberStatus> listed,
        Map<MemberState, Integer> states,
        Optional<Integer> ownedShards,
        int pods,
        int podsOut,
        List<PodOut> out,
        int withoutSidecar,
        Optional<String> fault,
        Optional<Instant> startDeadline) {
    static final MemberPodSummary EMPTY = new MemberPodSummary(
            List.of(), Map.of(), Optional.empty(), 0, 0, List.of(), 0, Optional.empty(), Optional.empty());

    /** Takes the members one by one in join order, so that a large group is not copied. */
    static final class Builder {
        private final Map<UUID, PodInfo> unmatched = new HashMap<>();
        private final int pods;
        private final Optional<MirroredMember> leader;
        private final boolean leaderIsUnavailable;
        private final Set<Long> silent;
        private final Optional<Map<Long, Integer>> shards;
        private final Map<MemberState, Integer> states = new EnumMap<>(MemberState.class);
        private final List<MemberStatus> listed = new ArrayList<>();
        private final List<MemberStatus> inTrouble = new ArrayList<>();
        private final List<MemberStatus> others = new ArrayList<>();
        private final Set<MemberState> faults = EnumSet.noneOf(MemberState.class);
        private final Optional<Instant> startDeadline;
        private final Instant now;
        private int ownedShards;
        private int withoutSidecar;

        /**
         * @param silent the incarnations that are missing heartbeats
         * @param shards how many each incarnation owns; empty if that is unknown, or the group has none
         */
        Builder(
                List<PodInfo> labelled,
                Optional<MirroredMember> leader,
                boolean leaderIsUnavailable,
                Set<Long> silent,
                Optional<Map<Long, Integer>> shards,
                Instant now) {
            labelled.forEach(pod -> unmatched.put(pod.uid(), pod));
            this.pods = (int) labelled.stream().filter(PodInfo::shouldBeMember).count();
            this.leader = leader;
            this.leaderIsUnavailable = leaderIsUnavailable;
            this.silent = silent;
            this.shards = shards;
            this.startDeadline = Rollout.nextDeadline(labelled, now);
            this.now = now;
        }

        void add(MirroredMember member) {
            PodInfo pod = member.podUid().map(unmatched::remove).orElse(null);
            boolean leads = leader.isPresent() && leader.get().incarnation() == member.incarnation();
            MemberState state =
                    state(member, pod, leads).withHealth(silent.contains(member.incarnation()), leaderIsUnavailable);
            states.merge(state, 1, Integer::sum);
            if (state.isTrouble() && (pod == null || !Rollout.explains(pod, state, now))) {
                faults.add(state);
            }
            if (pod != null && !pod.injected()) {
                withoutSidecar++;
            }
            Optional<Integer> owned = shards.map(all -> all.getOrDefault(member.incarnation(), 0));
            ownedShards += owned.orElse(0);
            List<MemberStatus> list = leads ? listed : state.isTrouble() ? inTrouble : others;
            if (list.size() < CurrentGroup.MAX_LISTED) {
                list.add(new MemberStatus(
                        member.memberId(),
                        state.words(),
                        pod == null ? null : orNull(pod.location().nodeName()),
                        pod == null || pod.location().ips().isEmpty()
                                ? orNull(member.address())
                                : pod.location().ips().getFirst(),
                        pod == null ? null : pod.status().createdAt(),
                        owned.orElse(null),
                        leads ? member.leadOrder() : null));
            }
        }

        /**
         * Combines the member's state with its pod's. The pod knows what the nodes don't: whether its probes pass, and
         * what a member runs that joined below format level 8.
         */
        private static MemberState state(MirroredMember member, @Nullable PodInfo pod, boolean leads) {
            if (member.isUnfit()) {
                return MemberState.NOT_READY;
            }
            boolean standby = MemberState.isStandby(member.isStandby(), member.isReady(), member.leadOrder());
            return pod == null
                    ? MemberState.of(leads, member.isDrained(), member.isReady(), standby)
                    : MemberState.of(
                            leads,
                            member.isDrained() || pod.status().drained(),
                            member.isReady() && pod.status().ready(),
                            standby || pod.lead().runsWhileLeader());
        }

        /** The status leaves out empty texts, and must be equal to what is read back. */
        private static @Nullable String orNull(String text) {
            return text.isEmpty() ? null : text;
        }

        MemberPodSummary build(Function<PodInfo, NonMemberReason> reason) {
            List<PodInfo> out = unmatched.values().stream()
                    .filter(PodInfo::shouldBeMember)
                    .sorted(Comparator.comparing((PodInfo pod) -> pod.status().createdAt())
                            .thenComparing(PodInfo::name))
                    .toList();
            Optional<String> fault = out.stream()
                    .filter(pod -> !Rollout.explains(pod, reason.apply(pod), now))
                    .findFirst()
                    .map(pod -> reason.apply(pod).reason())
                    .or(() -> faults.stream().findFirst().map(state -> switch (state) {
                        case SILENT -> "MemberSilent";
                        case DRAINED -> "MemberDrained";
                        default -> "MemberNotReady";
                    }));
            return new MemberPodSummary(
                    Stream.of(listed, inTrouble, others)
                            .flatMap(List::stream)
                            .limit(CurrentGroup.MAX_LISTED)
                            .toList(),
                    states,
                    shards.map(_ -> ownedShards),
                    pods,
                    out.size(),
                    out.stream()
                            .limit(CurrentGroup.MAX_LISTED)
                            .map(pod -> {
                                NonMemberReason absence = reason.apply(pod);
                                return new PodOut(pod.name(), absence.reason(), absence.message());
                            })
                            .toList(),
                    withoutSidecar,
                    fault,
                    startDeadline);
        }
    }
}
