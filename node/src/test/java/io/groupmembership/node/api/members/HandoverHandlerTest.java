package io.groupmembership.node.api.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amend;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.CommandRequest.IdempotencyKey;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.InMemoryReplica;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.protocol.HeartbeatMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A leader gives up one token, whatever the format level, and whether or not it names the token. */
@Timeout(30)
class HandoverHandlerTest {
    private static final GroupKey GROUP = new GroupKey("default", "payments");
    private static final Optional<IdempotencyKey> KEY = Optional.of(new IdempotencyKey(1, 2, 3));
    private static final Optional<FormatSupport> HELD = Optional.of(FormatSupport.ofThisRelease(OptionalInt.of(2)));
    private static final Duration LEASE = Duration.ofMillis(GroupPolicy.DEFAULT.leaseMillis());

    private final InMemoryReplica replica = new InMemoryReplica();
    private final StateReader reads = new StateReader(replica);
    private final HandoverHandler handovers = new HandoverHandler(reads, new StateWriter(replica));
    private final AtomicLong clockNanos = new AtomicLong();
    private final LegacyHandoverHandler oldAgents =
            new LegacyHandoverHandler(replica, reads, handovers, clockNanos::get);
    private final long a = join();
    private final Amend giveUp = amend(HandoverHandler.WITHOUT_TOKEN);

    @AfterEach
    void stop() {
        replica.stop();
    }

    private long join() {
        replica.addListener(oldAgents);
        MemberSpec spec = MemberSpec.of(
                "a", "10.0.0.1:1", HeartbeatMode.UDP, "10.0.0.1:1", Optional.of(new UUID(1, 1)), Map.of());
        submit(new Command.Join(GROUP, List.of(new Command.Joiner(spec, OptionalLong.empty()))));
        return member().incarnation();
    }

    private Amend amend(Amendment... amendments) {
        return new Amend(GROUP, "a", OptionalLong.of(a), List.of(amendments));
    }

    private void submit(Command command) {
        replica.submit(new CommandRequest(Optional.empty(), command)).join();
    }

    private Member member() {
        return replica.read(state -> state.member(GROUP, "a")).orElseThrow();
    }

    private FormatLevel level() {
        return replica.read(MembershipState::level);
    }

    /** Returns the new token. */
    private long leadAgain() {
        submit(amend(new Amendment.Drained(false), new Amendment.Leads(true)));
        assertThat(member().leadOrder()).isGreaterThan(a);
        return member().leadOrder();
    }

    @Test
    void thePresentTokenIsGivenUpAtLevelThreeAndALateRepetitionChangesNothing() {
        handovers.giveUp(giveUp, a, Optional.empty()).join();
        assertThat(member().leadOrder()).isEqualTo(LeadEligibility.NEVER);
        assertThat(level()).isEqualTo(FormatLevel.LEVEL_3);

        long next = leadAgain();
        handovers.giveUp(giveUp, a, Optional.empty()).join();
        assertThat(member().leadOrder()).isEqualTo(next);
    }

    static Stream<Optional<FormatSupport>> obstacles() {
        return Stream.of(HELD, Optional.of(FormatSupport.upTo(FormatLevel.LEVEL_2)), Optional.empty());
    }

    @ParameterizedTest
    @MethodSource("obstacles")
    void aHeldOlderOrSilentNodeDoesNotStopAHandover(Optional<FormatSupport> obstacle) {
        submit(amend(new Amendment.Drained(true)));
        replica.setFormats(obstacle);

        handovers.giveUp(giveUp, a, KEY).join();
        assertThat(member().leadOrder()).isEqualTo(LeadEligibility.NEVER);

        long next = leadAgain();
        handovers.giveUp(giveUp, a, Optional.empty()).join();
        assertThat(member().leadOrder()).isEqualTo(next);
        assertThat(level()).isEqualTo(FormatLevel.LEVEL_2);
    }

    @Test
    void aStaleTokenDoesNotRaiseTheLevelEvenBesideARealChange() {
        handovers.giveUp(giveUp, a + 1, KEY).join();
        assertThat(level()).isEqualTo(FormatLevel.LEVEL_1);

        handovers
                .giveUp(amend(new Amendment.Drained(true), HandoverHandler.WITHOUT_TOKEN), a + 1, Optional.empty())
                .join();
        assertThat(member().leading()).isEqualTo(new LeadEligibility(true, false, a));
        assertThat(level()).isEqualTo(FormatLevel.LEVEL_2);
    }

    @Test
    void theKeyOfAStaleTokenStopsALateRepetitionWithoutTheToken() {
        submit(giveUp);
        long next = leadAgain();
        handovers.giveUp(giveUp, a, KEY).join();

        replica.submit(new CommandRequest(KEY, giveUp)).join();

        assertThat(member().leadOrder()).isEqualTo(next);
    }

    @Test
    void aNodeThatPausesAfterComparingTheTokenEndsNoLaterTerm() {
        replica.setFormats(HELD);
        List<CommandRequest> late = new ArrayList<>();
        StateWriter paused = new StateWriter(replica) {
            @Override
            public CompletableFuture<Result> propose(CommandRequest request) {
                late.add(request);
                return CompletableFuture.completedFuture(new Result.Done());
            }
        };
        new HandoverHandler(reads, paused).giveUpAtPresentLevel(giveUp, a).join();
        handovers.giveUpAtPresentLevel(giveUp, a).join();
        long next = leadAgain();

        replica.submit(late.getFirst()).join();

        assertThat(member().leadOrder()).isEqualTo(next);
    }

    @Test
    void anOldAgentHandsOverOneLeaseAfterTheDrainWithoutRaisingTheLevel() {
        submit(amend(new Amendment.Drained(true)));

        clockNanos.set(LEASE.minusSeconds(8).toNanos());
        assertThatThrownBy(() -> oldAgents.giveUp(giveUp).join())
                .cause()
                .isInstanceOfSatisfying(ProblemException.class, refusal -> {
                    assertThat(refusal.problem().status()).isEqualTo(503);
                    assertThat(refusal.headers()).containsEntry("Retry-After", "2");
                });
        assertThat(member().leadOrder()).isEqualTo(a);

        clockNanos.set(LEASE.toNanos());
        oldAgents.giveUp(giveUp).join();
        assertThat(member().leadOrder()).isEqualTo(LeadEligibility.NEVER);
        assertThat(level()).isEqualTo(FormatLevel.LEVEL_2);
    }

    @Test
    void theRequestOfAnOldAgentWaitsForTheLastSecondsOfTheLease() {
        submit(amend(new Amendment.Drained(true)));
        // each reading is 50 ms later than the one before
        LegacyHandoverHandler waiting =
                new LegacyHandoverHandler(replica, reads, handovers, () -> clockNanos.getAndAdd(50_000_000));
        assertThatThrownBy(() -> waiting.giveUp(giveUp).join()).hasCauseInstanceOf(ProblemException.class);
        clockNanos.set(LEASE.minusMillis(100).toNanos());

        waiting.giveUp(giveUp).join();

        assertThat(member().leadOrder()).isEqualTo(LeadEligibility.NEVER);
        assertThat(Duration.ofNanos(clockNanos.get())).isGreaterThan(LEASE);
    }

    @Test
    void aLateRequestOfAnOldAgentIsAnsweredAndChangesNothing() {
        assertThat(oldAgents.giveUp(giveUp).join())
                .isEqualTo(new Result.Amended(a, 1, new LeadEligibility(false, false, a)));
        assertThat(oldAgents
                        .giveUp(new Amend(GROUP, "a", OptionalLong.of(a + 1), giveUp.amendments()))
                        .join())
                .isEqualTo(new Result.Refused(Result.Refusal.OTHER_INCARNATION, a));
        assertThat(level()).isEqualTo(FormatLevel.LEVEL_1);
    }
}
