package io.groupmembership.node.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.KeptMembers;
import io.groupmembership.membership.state.KeptMembers.KeptMember;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.HeartbeatMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Members that are kept, in a state without a log and a time that the test has go on. */
class KeptMemberRejoinerTest implements KeptMemberRejoiner.Actions {
    private static final GroupKey WEB = new GroupKey("default", "web");
    private static final Duration STEP = Duration.ofMillis(50);

    private final MembershipState state = new MembershipState(new UUID(1, 2));
    private final Set<String> answering = new HashSet<>();
    private final List<MonitoredMember> probes = new ArrayList<>();
    private final List<String> joined = new ArrayList<>();
    private long index;
    private long nowNanos = Duration.ofDays(1).toNanos();
    private boolean tellsFindings = true;
    private final KeptMemberRejoiner returning = new KeptMemberRejoiner(this, nowNanos);

    private static MemberSpec spec(String memberId) {
        return MemberSpec.of(memberId, "10.0.0.1:80", HeartbeatMode.TCP, "10.0.0.1:80", Optional.empty(), Map.of());
    }

    @Override
    public <T> T read(Function<MembershipState, T> reader) {
        return reader.apply(state);
    }

    @Override
    public void probe(MonitoredMember member) {
        probes.add(member);
    }

    @Override
    public void join(KeptMember kept) {
        joined.add(kept.spec().memberId());
        KeptMembers.rejoin(state, kept).ifPresent(this::submit);
    }

    @Override
    public void submit(Command command) {
        index++;
        Batch batch = new Batch(7, index, index, List.of(new CommandRequest(Optional.empty(), command)));
        state.apply(new LogEntry("node-1", 0, batch), index, EventSink.NONE);
    }

    private void pass(Duration time) {
        for (long left = time.dividedBy(STEP); left > 0; left--) {
            nowNanos += STEP.toNanos();
            returning.runOnce(nowNanos);
            List<PeerMessage.ProbeResult> findings = probes.stream()
                    .map(member -> new PeerMessage.ProbeResult(
                            member.incarnation(), member.assignmentEpoch(), answering.contains(member.memberId())))
                    .toList();
            if (tellsFindings) {
                probes.clear();
                returning.onProbeResult(findings, nowNanos);
            }
        }
    }

    @Test
    void aMemberThatAnswersTwiceIsReadmittedOnce() {
        keepAndCrash("a");
        keepAndCrash("b");
        pass(Duration.ofMinutes(1));
        assertThat(joined).isEmpty();

        answering.add("a");
        pass(Duration.ofSeconds(12));
        assertThat(joined).containsExactly("a");

        pass(Duration.ofMinutes(1));
        assertThat(joined).containsExactly("a");
    }

    @Test
    void oneAnswerIsNotEnough() {
        keepAndCrash("a");
        answering.add("a");
        pass(Duration.ofSeconds(4));
        answering.clear();
        pass(Duration.ofMinutes(1));

        assertThat(joined).isEmpty();
    }

    @Test
    void aMemberThatHasLeftIsNoLongerProbedAndIsForgotten() {
        submit(joinAndKeep("a"));
        submit(new Command.Leave(WEB, "a", OptionalLong.empty()));
        answering.add("a");

        pass(Duration.ofMinutes(1));

        assertThat(joined).isEmpty();
        assertThat(KeptMembers.isKept(state, WEB, "a")).isFalse();
    }

    @Test
    void aMemberThatIsForgottenWhileItIsOutDoesNotComeBack() {
        keepAndCrash("a");
        pass(Duration.ofSeconds(10));
        submit(new Command.Leave(WEB, "a", OptionalLong.empty()));
        pass(Duration.ofSeconds(3));

        answering.add("a");
        pass(Duration.ofMinutes(1));

        assertThat(joined).isEmpty();
    }

    @Test
    void aProbeThatWasDroppedIsMadeAgainAndFewAreUnderWay() {
        for (int i = 0; i < 2_500; i++) {
            keepAndCrash("m" + i);
        }
        tellsFindings = false;
        pass(Duration.ofSeconds(10));
        assertThat(probes).hasSize(64);

        tellsFindings = true;
        answering.add("m2499");
        pass(Duration.ofMinutes(3));

        assertThat(joined).containsExactly("m2499");
    }

    private static Command joinAndKeep(String memberId) {
        return new Command.Join(WEB, List.of(new Command.Joiner(spec(memberId), OptionalLong.empty(), true)));
    }

    private void keepAndCrash(String memberId) {
        submit(joinAndKeep(memberId));
        Member member = state.member(WEB, memberId).orElseThrow();
        submit(new Command.Remove(List.of(new Command.Removal(
                WEB, memberId, member.incarnation(), member.assignmentEpoch(), LeaveReason.CRASHED, Evidence.NONE))));
    }
}
