package io.groupmembership.sidecar.localapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.client.Lease;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.Candidacy.Step;
import io.groupmembership.sidecar.FakeNode;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.member.AgentStateDriver;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.MemberPaths;
import io.groupmembership.sidecar.member.TestSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What an application believes, beside a real local API and by the real clock. */
@EnabledOnOs(OS.LINUX)
class LeaseOfAnApplicationTest {
    /** Whether the agent's time is before the start of this process. */
    private volatile boolean isEarly;

    private final LockedAgentState state =
            new TestSettings().state(() -> isEarly ? 1 : BootClock.system().nanos());
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private FakeNode node;
    private LocalApi api;
    private Lease lease;

    @BeforeEach
    void open(TestInfo test) throws IOException {
        // This must precede the lease's request, because only the agent of a pod reads the start time in it.
        TestSettings.of(state).isPod = test.getDisplayName().startsWith("inAPod");
        node = new FakeNode();
        api = new LocalApi(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                state,
                new MemberPaths("default", "payments", "a"),
                new NodeList(List.of(node.address()), new Random(1)),
                false);
        lease = Lease.of(agent());
    }

    private URI agent() {
        return URI.create("http://127.0.0.1:" + api.address().getPort());
    }

    @AfterEach
    void close() {
        lease.close();
        api.close();
        node.close();
    }

    private void confirm(Duration term) {
        AgentStateDriver.confirmed(state, 17, BootClock.system().nanos() + term.toNanos(), DatagramPath.UDP);
    }

    @Test
    void itIsValidAsLongAsTheAgentSaysAndNoLongerThoughTheAgentIsGone() {
        assertThat(lease.isValid()).isFalse();
        AgentStateDriver.member(state, 17, 3, "a");
        confirm(Duration.ofSeconds(3));
        await().until(lease::isValid);
        assertThat(lease.incarnation()).contains(17L);

        api.close();

        assertThat(lease.isValid())
                .as("an agent that is gone takes nothing back")
                .isTrue();
        // the library may end it slightly sooner, because it allows for the time that the agent's answer took
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> state.apply(agent -> agent.member().leaseEnd().isEmpty()));
        assertThat(lease.isValid()).isFalse();
        assertThat(lease.incarnation()).isEmpty();
    }

    @Test
    void inAPodTheLeaseOfTheRunBeforeIsNotLentToThisOne() {
        // under the agent's lock, because the lease's first request replaces the instance, and may arrive at any time
        UUID instance = state.apply(agent -> {
            isEarly = true;
            AgentStateDriver.member(state, 17, 3, "a");
            isEarly = false;
            return agent.snapshot().instance();
        });
        confirm(Duration.ofSeconds(60));
        await().until(() -> !state.snapshot().instance().equals(instance));
        assertThat(lease.isValid()).isFalse();

        AgentStateDriver.member(state, 18, 5, "a");
        AgentStateDriver.confirmed(
                state, 18, state.snapshot().atNanos() + Duration.ofMinutes(1).toNanos(), DatagramPath.UDP);

        await().until(lease::isValid);
        assertThat(lease.incarnation()).contains(18L);
    }

    @Test
    void aFreshConfirmationIsHeardOf() {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm(Duration.ofMillis(1_500));
        await().until(lease::isValid);
        await().until(() -> !lease.isValid());
        confirm(Duration.ofSeconds(60));
        await().until(lease::isValid);
    }

    @Test
    void aRemovedMemberHasNoLease() {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm(Duration.ofSeconds(60));
        await().until(lease::isValid);
        AgentStateDriver.removed(state);
        await().until(() -> !lease.isValid());
    }

    @Test
    void aLeaseThatIsClosedStaysInvalid() {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm(Duration.ofSeconds(60));
        await().until(lease::isValid);
        lease.close();
        assertThat(lease.isValid()).isFalse();
        assertThat(lease.incarnation()).isEmpty();
    }

    /** Replaces the lease with one that has callbacks, and lets the member lead. */
    private void leadWithCallbacks(Duration term, LongConsumer onLoss) {
        // if the first lease's request reached the agent after its closing, it would get a promise that nobody returns
        AgentStateDriver.member(state, 17, 3, "b");
        confirm(Duration.ofMinutes(1));
        await().until(lease::isValid);
        lease.close();
        // The new lease must never hear of that minute, which may be longer than the term.
        confirm(term);
        lease = Lease.of(agent(), new Lease.Listener() {
            @Override
            public void gained(long token) {
                calls.add("gained " + token + " " + lease.leadership());
            }

            @Override
            public void lost(long token) {
                calls.add("lost " + token + " " + lease.leadership());
                onLoss.accept(token);
            }
        });
        lead(term);
        // The lease shows the lead just before it calls the listener.
        await().until(() -> !calls.isEmpty());
    }

    private void lead(Duration term) {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm(term);
        await().until(() -> lease.leadership().isPresent());
    }

    private boolean mayHandOver() {
        return AgentStateDriver.next(state) instanceof Step.GiveUp;
    }

    private void assertKeepsWaiting() {
        await().during(Duration.ofMillis(300)).until(() -> !mayHandOver());
    }

    @Test
    void aDrainIsAcknowledgedOnlyAfterTheCallbackHasReturned() {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        leadWithCallbacks(Duration.ofMinutes(10), _ -> stopped.join());

        AgentStateDriver.drained(state, 17);
        await().until(() -> calls.size() == 2);
        assertThat(calls).containsExactly("gained 17 Optional[17]", "lost 17 Optional.empty");
        assertKeepsWaiting();
        assertThat(lease.isValid()).isTrue();

        stopped.complete(true);
        await().until(this::mayHandOver);
    }

    @Test
    void aCallbackThatFailsAcknowledgesNothing() {
        leadWithCallbacks(Duration.ofMinutes(10), _ -> {
            throw new IllegalStateException("expected by the test");
        });

        AgentStateDriver.drained(state, 17);
        await().until(() -> calls.size() == 2);
        lease.close();

        assertKeepsWaiting();
    }

    @Test
    void withoutACallbackOnlyClosingGivesThePromiseBack() {
        lead(Duration.ofMinutes(10));

        AgentStateDriver.drained(state, 17);
        await().until(() -> lease.leadership().isEmpty());
        assertKeepsWaiting();

        lease.close();
        assertThat(mayHandOver()).isTrue();
    }

    @Test
    void closingCallsTheCallbackAndGivesThePromiseBack() {
        leadWithCallbacks(Duration.ofMinutes(10), _ -> {});

        lease.close();
        AgentStateDriver.drained(state, 17);

        assertThat(calls).endsWith("lost 17 Optional.empty");
        assertThat(mayHandOver()).isTrue();
    }

    @Test
    void theCallbackIsCalledAtTheEndOfTheLeaseThoughTheAgentIsGone() {
        leadWithCallbacks(Duration.ofSeconds(3), _ -> {});

        api.close();

        await().until(() -> calls.contains("lost 17 Optional.empty"));
    }

    @Test
    void drainingEndsTheLeadAtOnceAndThePromiseStillRunsOut() throws IOException {
        lead(Duration.ofMinutes(10));

        lease.drain();

        assertThat(lease.leadership()).isEmpty();
        assertThat(state.snapshot().leads()).isFalse();
        assertThat(mayHandOver()).isFalse();
        lease.undrain();
        assertThat(node.amendments())
                .extracting(FakeNode.Seen::body)
                .containsExactly("{\"drained\":true}", "{\"drained\":false}");
    }

    @Test
    void aDrainThatFailsSaysWhyAndChangesNothing() {
        lead(Duration.ofMinutes(10));
        node.close();

        assertThatThrownBy(lease::drain).isInstanceOf(IOException.class).hasMessageContaining("no node can answer");
        assertThat(lease.leadership()).contains(17L);
    }
}
