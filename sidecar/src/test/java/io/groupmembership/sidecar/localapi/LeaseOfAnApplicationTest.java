package io.groupmembership.sidecar.localapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.client.Lease;
import io.groupmembership.protocol.client.TestLeases;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.sidecar.FakeNode;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.member.AgentStateDriver;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.MemberPaths;
import io.groupmembership.sidecar.member.TestSettings;
import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

/** What an application believes, beside a real local API and by a clock that only the test moves. */
@EnabledOnOs(OS.LINUX)
class LeaseOfAnApplicationTest {
    private static final Duration TERM = Duration.ofMinutes(1);

    private final ManualClock clock = new ManualClock();

    /** Whether the agent's time is before the start of this process. */
    private volatile boolean isEarly;

    private final LockedAgentState state = new TestSettings().state(() -> isEarly ? 1 : clock.nanos());
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private FakeNode node;
    private LocalApi api;
    private Lease lease;

    @BeforeEach
    void open(TestInfo test) throws IOException {
        // The agent compares its time with the real start of this process.
        clock.advance(Duration.ofNanos(BootClock.system().nanos()));
        // This must precede the lease's request, because only the agent of a pod reads the start time in it.
        TestSettings.of(state).isPod = test.getDisplayName().startsWith("inAPod");
        node = new FakeNode();
        api = new LocalApi(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                state,
                new MemberPaths("default", "payments", "a"),
                new NodeList(List.of(node.address()), new Random(1)),
                false);
        lease = TestLeases.of(agent(), clock, Optional.empty());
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

    private void confirm() {
        AgentStateDriver.confirmed(state, 17, clock.nanos() + TERM.toNanos(), DatagramPath.UDP);
    }

    @Test
    void itIsValidAsLongAsTheAgentSaysAndNoLongerThoughTheAgentIsGone() {
        assertThat(lease.isValid()).isFalse();
        AgentStateDriver.member(state, 17, 3, "a");
        confirm();
        await().until(lease::isValid);
        assertThat(lease.incarnation()).contains(17L);

        api.close();
        // The library ends the lease slightly early, because it allows for an imprecise clock.
        Duration margin = Duration.ofMillis(20);
        clock.advance(TERM.minus(margin));

        assertThat(lease.isValid())
                .as("an agent that is gone takes nothing back")
                .isTrue();
        clock.advance(margin);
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
        confirm();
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
        confirm();
        await().until(lease::isValid);
        clock.advance(TERM);
        assertThat(lease.isValid()).isFalse();
        confirm();
        await().until(lease::isValid);
    }

    @Test
    void aRemovedMemberHasNoLease() {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm();
        await().until(lease::isValid);
        AgentStateDriver.removed(state);
        await().until(() -> !lease.isValid());
    }

    @Test
    void aLeaseThatIsClosedStaysInvalid() {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm();
        await().until(lease::isValid);
        lease.close();
        assertThat(lease.isValid()).isFalse();
        assertThat(lease.incarnation()).isEmpty();
    }

    /** Replaces the lease with one that has callbacks, and lets the member lead. */
    private void leadWithCallbacks(LongConsumer onLoss) {
        // if the first lease's request reached the agent after its closing, it would get a promise that nobody returns
        AgentStateDriver.member(state, 17, 3, "b");
        confirm();
        await().until(lease::isValid);
        lease.close();
        Lease.Listener listener = new Lease.Listener() {
            @Override
            public void gained(long token) {
                calls.add("gained " + token + " " + lease.leadership());
            }

            @Override
            public void lost(long token) {
                calls.add("lost " + token + " " + lease.leadership());
                onLoss.accept(token);
            }
        };
        lease = TestLeases.of(agent(), clock, Optional.of(listener));
        lead();
        // The lease shows the lead just before it calls the listener.
        await().until(() -> !calls.isEmpty());
    }

    private void lead() {
        AgentStateDriver.member(state, 17, 3, "a");
        confirm();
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
        leadWithCallbacks(_ -> stopped.join());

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
        leadWithCallbacks(_ -> {
            throw new IllegalStateException("expected by the test");
        });

        AgentStateDriver.drained(state, 17);
        await().until(() -> calls.size() == 2);
        lease.close();

        assertKeepsWaiting();
    }

    @Test
    void withoutACallbackOnlyClosingGivesThePromiseBack() {
        lead();

        AgentStateDriver.drained(state, 17);
        await().until(() -> lease.leadership().isEmpty());
        assertKeepsWaiting();

        lease.close();
        assertThat(mayHandOver()).isTrue();
    }

    @Test
    void closingCallsTheCallbackAndGivesThePromiseBack() {
        leadWithCallbacks(_ -> {});

        lease.close();
        AgentStateDriver.drained(state, 17);

        assertThat(calls).endsWith("lost 17 Optional.empty");
        assertThat(mayHandOver()).isTrue();
    }

    @Test
    void theCallbackIsCalledAtTheEndOfTheLeaseThoughTheAgentIsGone() {
        leadWithCallbacks(_ -> {});

        api.close();
        clock.advance(TERM);

        await().until(() -> calls.contains("lost 17 Optional.empty"));
    }

    @Test
    void drainingEndsTheLeadAtOnceAndThePromiseStillRunsOut() throws IOException {
        lead();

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
        lead();
        node.close();

        assertThatThrownBy(lease::drain).isInstanceOf(IOException.class).hasMessageContaining("no node can answer");
        assertThat(lease.leadership()).contains(17L);
    }
}
