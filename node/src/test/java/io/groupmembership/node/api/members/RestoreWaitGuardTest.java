package io.groupmembership.node.api.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.node.api.InMemoryReplica;
import io.groupmembership.node.api.state.FairScheduler;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.protocol.HeartbeatMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Who may join a cluster that has just begun a new epoch. */
class RestoreWaitGuardTest {
    private static final GroupKey GROUP = new GroupKey("default", "payments");
    private static final Command NEW_EPOCH = new Command.Recover(1, 0, true);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final List<Joiner> WITH_LEASE = joiner(HeartbeatMode.UDP);

    private final InMemoryReplica replica = new InMemoryReplica();
    private final AtomicLong clockNanos = new AtomicLong();
    private final RestoreWaitGuard earlier =
            new RestoreWaitGuard(replica, new StateReader(replica, new FairScheduler()), clockNanos::get);

    @AfterEach
    void stop() {
        replica.stop();
    }

    private static List<Joiner> joiner(HeartbeatMode mode) {
        MemberSpec spec = MemberSpec.of("a", "10.0.0.1:1", mode, "10.0.0.1:1", Optional.of(new UUID(1, 1)), Map.of());
        return List.of(new Joiner(spec, OptionalLong.empty()));
    }

    @Test
    void membersWithALeaseWaitForTheLongestLeaseOfAnyGroup() {
        replica.submitTogether(List.of(new Command.PutPolicy(GROUP, new GroupPolicy(10_000, 4, 10)), NEW_EPOCH));
        clockNanos.set(Duration.ofMillis(30_500).toNanos());

        assertThatThrownBy(() -> earlier.admit(WITH_LEASE).join())
                .cause()
                .isInstanceOfSatisfying(ProblemException.class, refusal -> {
                    assertThat(refusal.problem().status()).isEqualTo(503);
                    assertThat(refusal.problem().detail()).contains("restored", "in 10 s");
                    assertThat(refusal.headers()).containsEntry("Retry-After", "10");
                });
        assertThat(earlier.admit(joiner(HeartbeatMode.TCP))).isCompleted();

        clockNanos.set(Duration.ofSeconds(40).toNanos());
        assertThat(earlier.admit(WITH_LEASE)).succeedsWithin(TIMEOUT);
        assertThat(earlier.admit(WITH_LEASE))
                .as("later joins don't read the state")
                .isCompleted();
    }

    @Test
    void nobodyWaitsInAClusterThatWasNeverRestored() {
        assertThat(earlier.admit(WITH_LEASE)).succeedsWithin(TIMEOUT);
    }

    @Test
    void aNodeThatRestartsDoesNotWaitIfAnotherHasAdmittedAMemberWithALease() {
        replica.submitTogether(List.of(NEW_EPOCH, new Command.Join(GROUP, WITH_LEASE)));

        assertThat(earlier.admit(WITH_LEASE)).succeedsWithin(TIMEOUT);
    }

    @Test
    void theEndIsRecordedSoThatARestartedNodeDoesNotWaitAgain() throws InterruptedException {
        replica.submitTogether(List.of(NEW_EPOCH));
        assertThat(earlier.recordEnd()).isFalse();

        clockNanos.set(Duration.ofSeconds(15).toNanos());
        assertThat(earlier.recordEnd()).isTrue();

        RestoreWaitGuard restarted =
                new RestoreWaitGuard(replica, new StateReader(replica, new FairScheduler()), clockNanos::get);
        assertThat(restarted.admit(WITH_LEASE)).succeedsWithin(TIMEOUT);
    }

    @Test
    void aNodeThatHasNotCaughtUpConcludesNothingFromItsEmptyState() throws InterruptedException {
        replica.setMood(InMemoryReplica.Mood.NO_MAJORITY);
        assertThat(earlier.recordEnd()).isFalse();
        assertThat(earlier.admit(WITH_LEASE)).failsWithin(TIMEOUT);

        replica.setMood(InMemoryReplica.Mood.WORKING);
        replica.submitTogether(List.of(NEW_EPOCH));
        assertThatThrownBy(() -> earlier.admit(WITH_LEASE).join()).hasMessageContaining("may still hold leases");
    }
}
