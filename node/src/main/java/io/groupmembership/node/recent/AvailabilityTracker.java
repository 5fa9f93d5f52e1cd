package io.groupmembership.node.recent;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.availability.AvailabilityProber;
import io.groupmembership.membership.availability.UnavailableMembers;
import io.groupmembership.membership.availability.UnavailableMembers.Report;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.heartbeat.Availability;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tracks the members that may be unable to work, from the {@link UnavailableMembers} and this node's own probes.
 *
 * <p>Thread-safe; times are those of {@link System#nanoTime}.
 */
@Singleton
public class AvailabilityTracker {

    /** The timeout for a probe that the detector has dropped. It leaves time for an idle agent to connect first. */
    private static final long PROBE_TIMEOUT_MILLIS = 4_500;

    private final UnavailableMembers reported = new UnavailableMembers();
    private final Map<Long, CompletableFuture<Availability>> probes = new ConcurrentHashMap<>();
    private volatile Consumer<MonitoredMember> prober = _ -> {};

    /** Sets what sends the probes. Their results must be passed to {@link #onProbeResult}. */
    public void setProber(Consumer<MonitoredMember> newProber) {
        prober = newProber;
    }

    /** Probes the member from this node. Concurrent callers share the probe in flight. */
    public CompletableFuture<Availability> probe(GroupKey group, Member member) {
        CompletableFuture<Availability> answer = new CompletableFuture<>();
        CompletableFuture<Availability> earlier = probes.putIfAbsent(member.incarnation(), answer);
        if (earlier != null) {
            return earlier;
        }
        var _ = answer.completeOnTimeout(Availability.SILENT, PROBE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> probes.remove(member.incarnation(), answer));
        prober.accept(new MonitoredMember(group, member, AvailabilityProber.POLICY, 0));
        return answer;
    }

    /** Returns a prober whose callbacks run on the given executor, which should be the caller's own thread. */
    public AvailabilityProber prober(Executor answers) {
        return new AvailabilityProber() {
            @Override
            public void probe(GroupKey group, Member member, Consumer<Availability> answer) {
                var _ = AvailabilityTracker.this.probe(group, member).thenAcceptAsync(answer, answers);
            }

            @Override
            public boolean isReported(Member member) {
                synchronized (AvailabilityTracker.this) {
                    return reported.contains(member.incarnation(), System.nanoTime());
                }
            }
        };
    }

    /** Records a member's answer to a probe, or its silence. */
    public void onProbeResult(long incarnation, Availability availability) {
        if (availability.isDisconnected()) {
            synchronized (this) {
                reported.onAnswer(incarnation, availability);
            }
        }
        Optional.ofNullable(probes.remove(incarnation)).ifPresent(answer -> answer.complete(availability));
    }

    /** Records the members that a monitor has reported. */
    public synchronized void onMonitorReport(
            PeerMessage.ProbeRequests questions, MembershipState state, long nowNanos) {
        reported.onProbeRequests(questions, state, nowNanos);
    }

    /** The members that are missing heartbeats now. One that has come back is listed for up to another round. */
    public synchronized List<Report> silentMembers(MembershipState state, long nowNanos) {
        return reported.all(state, nowNanos).stream()
                .filter(one -> !one.availability().isDisconnected())
                .toList();
    }

    /** Returns the silent members, and also the disconnected ones that have work or may get some next. */
    public synchronized List<Report> reportedMembers(MembershipState state, long nowNanos) {
        return reported.all(state, nowNanos);
    }
}
