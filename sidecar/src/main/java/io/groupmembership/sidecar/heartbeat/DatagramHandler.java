package io.groupmembership.sidecar.heartbeat;

import io.groupmembership.protocol.clock.LeaseClock;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.heartbeat.DatagramSeal;
import io.groupmembership.protocol.heartbeat.DatagramType;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.lease.Drift;
import io.groupmembership.protocol.lease.MemberHeartbeat;
import io.groupmembership.protocol.lease.SeatHeartbeats;
import io.groupmembership.sidecar.heartbeat.HeartbeatCounts.DatagramResult;
import io.groupmembership.sidecar.member.HeartbeatTarget;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.membership.UnseenChanges;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Processes a datagram from any path, which results in an answer, a longer lease, or nothing.
 *
 * <p>A datagram only has an effect if a node sent it to this member and its current incarnation, signed with a key of
 * that incarnation; the {@link MemberHeartbeat} of its seat then decides what to do. All others are counted and
 * dropped: the address may have belonged to somebody else a minute ago, and answering strangers would let them use this
 * agent for attacks on others. An answer is as large as its request.
 *
 * <p>A datagram for this member with an unknown key triggers a request for the key, but not too often, because anybody
 * can send such a datagram. The lock of the {@link LockedAgentState} guards this object too.
 */
public final class DatagramHandler implements HeartbeatTarget {
    private static final long KEY_REQUEST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** A ping asks for its ack to be resent after a fifth of the interval. */
    private static final int REPEATS_IN_AN_INTERVAL = 5;

    /** The way back to the sender of a datagram. */
    sealed interface ReturnPath {
        record Udp(SocketAddress sender) implements ReturnPath {}

        record Tcp(InboundConnection connection) implements ReturnPath {}

        default DatagramPath protocol() {
            return this instanceof Tcp ? DatagramPath.TCP : DatagramPath.UDP;
        }
    }

    /** The last ack to one monitor, kept in case it must be resent. */
    private static final class LastAck {
        private final Datagram datagram = new Datagram();
        private @Nullable ReturnPath path;
    }

    private final long memberHash;
    private final LeaseClock clock;
    private final LockedAgentState state;
    private final HeartbeatCounts counts = new HeartbeatCounts();
    private final SeatHeartbeats heartbeat = new SeatHeartbeats(() -> new MemberHeartbeat(Drift.BOUND));
    private final DatagramSeal hmac = new DatagramSeal();
    private final HeartbeatKeys keys = new HeartbeatKeys();
    private final List<LastAck> lastAcks =
            Stream.generate(LastAck::new).limit(SeatHeartbeats.LAST_SEAT + 1).toList();
    private Runnable adopted = () -> {};
    private boolean keyRequested;
    private long keyRequestedNanos;

    public DatagramHandler(long memberHash, LeaseClock clock, LockedAgentState state) {
        this.memberHash = memberHash;
        this.clock = clock;
        this.state = state;
    }

    @Override
    public void adopt(long incarnation, Optional<HeartbeatKey> key) {
        if (heartbeat.adopt(incarnation)) {
            keys.clear();
        }
        if (incarnation == heartbeat.incarnation()) {
            key.ifPresent(keys::add);
            adopted.run();
        }
    }

    /** @param listener must not block */
    public void onAdoption(Runnable listener) {
        state.update(_ -> adopted = listener);
    }

    /** Whether this is a ping for an incarnation that the answer to a join may still bring. */
    public boolean isEarly(Datagram received) {
        return received.isWellFormed()
                && received.type() == DatagramType.PING
                && received.memberHash() == memberHash
                && state.apply(_ -> received.incarnation() > heartbeat.incarnation());
    }

    @Override
    public void stopAnswering() {
        heartbeat.end();
        keys.clear();
    }

    public HeartbeatCounts counts() {
        return counts;
    }

    /** Handles a datagram that came over UDP. Returns whether to send the answer back. */
    public boolean receiveByUdp(Datagram received, Datagram answer, SocketAddress sender) {
        return receive(received, answer, new ReturnPath.Udp(sender)) == DatagramResult.ANSWERED;
    }

    /** @param answer receives the signed answer, if there is one */
    DatagramResult receive(Datagram received, Datagram answer, ReturnPath from) {
        DatagramResult result = state.apply(agent -> handle(agent, received, answer, from));
        counts.add(result);
        return result;
    }

    private DatagramResult handle(AgentState agent, Datagram received, Datagram answer, ReturnPath from) {
        if (!received.isWellFormed()) {
            return DatagramResult.MALFORMED;
        }
        boolean forMe = received.memberHash() == memberHash
                && heartbeat.holds(received.incarnation())
                && received.type().isForMember();
        if (!forMe) {
            return DatagramResult.MISADDRESSED;
        }
        HeartbeatKey key = keys.find(received.keyId());
        if (key == null) {
            requestKey(agent);
            return DatagramResult.UNKNOWN_KEY;
        }
        if (!hmac.isAuthentic(received, key)) {
            return DatagramResult.FORGED;
        }
        if (received.offersWork()) {
            agent.lifecycle().expectWork();
            agent.apiCheck().request();
        }
        return switch (received.type()) {
            case PING -> acknowledge(agent, received, answer, key, from);
            case PROBE ->
                answer(
                        agent,
                        received,
                        answer,
                        key,
                        heartbeat.seat(received.seat()).probed(received.incarnation()));
            case CONFIRMATION -> confirm(agent, received, from.protocol());
            case ACK, PROBE_ANSWER -> DatagramResult.MISADDRESSED;
        };
    }

    private DatagramResult acknowledge(
            AgentState agent, Datagram ping, Datagram answer, HeartbeatKey key, ReturnPath from) {
        long nowNanos = clock.nanos();
        long repeatAfterNanos = TimeUnit.MILLISECONDS.toNanos(ping.millis());
        long number = heartbeat
                .seat(ping.seat())
                .pinged(ping.incarnation(), ping.epoch(), ping.sequence(), repeatAfterNanos, nowNanos);
        DatagramResult result = answer(agent, ping, answer, key, number);
        if (result == DatagramResult.ANSWERED) {
            LastAck last = lastAcks.get(ping.seat());
            last.datagram.beAgain(answer, number, nowNanos);
            last.path = from;
            long intervalNanos = repeatAfterNanos * REPEATS_IN_AN_INTERVAL;
            agent.onPing(ping.incarnation(), ping.fingerprint(), intervalNanos, from.protocol());
            agent.onHeartbeat(ping.incarnation(), ping.view(), ping.ownPosition(), intervalNanos);
            agent.checkForChange(
                    ping.incarnation(),
                    new UnseenChanges.Ping(ping.seat(), ping.epoch(), ping.view(), ping.ownPosition()));
        }
        return result;
    }

    /** The time until an ack must be resent; 0 or less if it is due, and {@link Long#MAX_VALUE} if there is none. */
    long nanosUntilResend() {
        return state.apply(_ -> earliestResend());
    }

    private long earliestResend() {
        long nanos = Long.MAX_VALUE;
        for (int seat = 0; seat < lastAcks.size(); seat++) {
            if (heartbeat.seat(seat).awaitsConfirmation()) {
                nanos = Math.min(nanos, heartbeat.seat(seat).repeatDueNanos() - clock.nanos());
            }
        }
        return nanos;
    }

    /** If an ack must be resent, writes it to {@code ack}, signed, and returns its path; otherwise returns null. */
    @Nullable ReturnPath nextResend(Datagram ack) {
        return state.apply(agent -> Optional.ofNullable(resendIfDue(agent, ack)))
                .orElse(null);
    }

    private @Nullable ReturnPath resendIfDue(AgentState agent, Datagram ack) {
        for (int seat = 0; seat < lastAcks.size(); seat++) {
            LastAck last = lastAcks.get(seat);
            HeartbeatKey key = keys.find(last.datagram.keyId());
            long number = heartbeat.seat(seat).repeated(clock.nanos());
            if (number != MemberHeartbeat.NONE && key != null) {
                ack.beAgain(last.datagram, number, clock.nanos());
                reportAvailability(agent, ack);
                hmac.seal(ack, key);
                return last.path;
            }
        }
        return null;
    }

    private DatagramResult answer(AgentState agent, Datagram received, Datagram answer, HeartbeatKey key, long number) {
        if (number == MemberHeartbeat.NONE) {
            return DatagramResult.STALE;
        }
        answer.beAnswerTo(received, number, clock.nanos());
        reportAvailability(agent, answer);
        hmac.seal(answer, key);
        return DatagramResult.ANSWERED;
    }

    private static void reportAvailability(AgentState agent, Datagram answer) {
        Availability availability = agent.availability().current();
        answer.setAvailability(availability);
        answer.setRunningWork(agent.availability().runningWork(availability));
    }

    private DatagramResult confirm(AgentState agent, Datagram confirmation, DatagramPath path) {
        long nowNanos = clock.nanos();
        boolean counted = heartbeat
                .seat(confirmation.seat())
                .confirmed(
                        confirmation.incarnation(),
                        confirmation.epoch(),
                        confirmation.sequence(),
                        confirmation.memberSentNanos(),
                        TimeUnit.MILLISECONDS.toNanos(confirmation.millis()),
                        nowNanos);
        if (!counted) {
            return DatagramResult.STALE;
        }
        agent.onHeartbeat(confirmation.incarnation(), confirmation.view(), confirmation.ownPosition(), 0);
        agent.application()
                .onLeaseGranted(
                        TimeUnit.MILLISECONDS.toNanos(confirmation.millis()),
                        confirmation.seat() != SeatHeartbeats.ONLY_SEAT);
        if (heartbeat.isValid(nowNanos)) {
            agent.onConfirmation(heartbeat.incarnation(), nowNanos + heartbeat.leftNanos(nowNanos), path);
        }
        return DatagramResult.CONFIRMED;
    }

    private void requestKey(AgentState agent) {
        long nowNanos = clock.nanos();
        if (!keyRequested || nowNanos - keyRequestedNanos >= KEY_REQUEST_INTERVAL_NANOS) {
            keyRequested = true;
            keyRequestedNanos = nowNanos;
            agent.lifecycle().requestKey();
        }
    }
}
