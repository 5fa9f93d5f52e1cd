package io.groupmembership.node.recent;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.MembershipState;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The members that are missing heartbeats now, in the whole cluster. For each missed round a monitor asks all other
 * nodes about the member, so every node knows all such members. If no question comes for longer than a round, the
 * member has answered again or was removed.
 *
 * <p>Thread-safe; times are those of {@link System#nanoTime}.
 */
@Singleton
public class MissedHeartbeats {
    private static final int MOST = 65_536;

    /** Allows for a question in transit and a late monitor. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A member that does not answer.
     *
     * @param monitor the last node that asked about it
     * @param rounds how many it missed in a row
     * @param policy by which it is monitored
     */
    public record Missing(PeerMessage.Question member, String monitor, int rounds, GroupPolicy policy) {
        /** Members with the most missed rounds come first. */
        public static final Comparator<Missing> ORDER = Comparator.comparingInt(Missing::rounds)
                .reversed()
                .thenComparing(one -> one.member().group())
                .thenComparing(one -> one.member().memberId());
    }

    private record Rounds(PeerMessage.Question member, String monitor, int count, long lastNanos) {}

    private final Map<Long, Rounds> byIncarnation = new HashMap<>();
    private final Map<Long, CompletableFuture<Boolean>> probes = new ConcurrentHashMap<>();
    private volatile Consumer<MonitoredMember> prober = _ -> {};

    /** @param newProber its results must come to {@link #found} */
    public void probeWith(Consumer<MonitoredMember> newProber) {
        prober = newProber;
    }

    /** Whether the member answers this node now. One that has come back is listed as missing for up to another round. */
    public CompletableFuture<Boolean> answers(MonitoredMember member) {
        long incarnation = member.member().incarnation();
        CompletableFuture<Boolean> answer = probes.computeIfAbsent(incarnation, _ -> new CompletableFuture<>());
        prober.accept(member);
        return answer.completeOnTimeout(false, GRACE_NANOS, TimeUnit.NANOSECONDS)
                .whenComplete((_, _) -> probes.remove(incarnation, answer));
    }

    public void found(List<PeerMessage.Finding> findings) {
        findings.stream()
                .filter(PeerMessage.Finding::reached)
                .forEach(finding -> Optional.ofNullable(probes.get(finding.incarnation()))
                        .ifPresent(answer -> answer.complete(true)));
    }

    /** Records a monitor's question about members that missed a round. */
    public synchronized void asked(PeerMessage.Questions questions, MembershipState state, long nowNanos) {
        if (byIncarnation.size() + questions.questions().size() > MOST) {
            byIncarnation.values().removeIf(rounds -> isOver(rounds, state, nowNanos));
        }
        for (PeerMessage.Question member : questions.questions()) {
            Rounds before = byIncarnation.get(member.incarnation());
            if (before == null && byIncarnation.size() >= MOST) {
                continue;
            }
            int missed = 1;
            if (before != null && before.monitor().equals(questions.asker()) && !isOver(before, state, nowNanos)) {
                missed += before.count();
            }
            byIncarnation.put(member.incarnation(), new Rounds(member, questions.asker(), missed, nowNanos));
        }
    }

    /** Whether the member has answered since, or was removed. */
    private static boolean isOver(Rounds rounds, MembershipState state, long nowNanos) {
        PeerMessage.Question member = rounds.member();
        return policyOf(member, state)
                .filter(policy -> nowNanos - rounds.lastNanos()
                        <= TimeUnit.MILLISECONDS.toNanos(policy.intervalMillis()) + GRACE_NANOS)
                .isEmpty();
    }

    /** Empty if the member was removed. */
    private static Optional<GroupPolicy> policyOf(PeerMessage.Question member, MembershipState state) {
        return state.member(member.group(), member.memberId())
                .filter(living -> living.incarnation() == member.incarnation())
                .map(living -> state.policy(member.group()).forMember(living.spec()));
    }

    /** The members that are missing heartbeats now, in no particular order. */
    public synchronized List<Missing> now(MembershipState state, long nowNanos) {
        byIncarnation.values().removeIf(rounds -> isOver(rounds, state, nowNanos));
        List<Missing> missing = new ArrayList<>(byIncarnation.size());
        for (Rounds rounds : byIncarnation.values()) {
            GroupPolicy policy = policyOf(rounds.member(), state).orElseThrow();
            missing.add(new Missing(rounds.member(), rounds.monitor(), rounds.count(), policy));
        }
        return missing;
    }
}
