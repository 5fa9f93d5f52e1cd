package io.groupmembership.node.monitor;

import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.protocol.heartbeat.DatagramSeal;
import io.groupmembership.protocol.heartbeat.DatagramType;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The event loop's shared sockets, buffers and counters. Used only on the event loop.
 *
 * @param clock returns the time in nanoseconds; it must keep running while the machine is suspended
 * @param out the buffer for outgoing datagrams
 * @param in the buffer for datagrams from connections
 */
record LoopContext(
        LongSupplier clock,
        UdpSocket udp,
        AgentConnections agentConnections,
        AgentlessProber agentlessProber,
        HostResolver hosts,
        LoopCounters counters,
        MemberKeyProvider keys,
        Datagram out,
        Datagram in,
        DatagramSeal signer) {
    long nowNanos() {
        return clock.getAsLong();
    }

    /**
     * Signs and sends the datagram in {@link #out}.
     *
     * @return false if the socket's buffer is full. A datagram that can't be sent for another reason counts as lost
     */
    boolean sendByUdp(HeartbeatKey key, InetSocketAddress target) {
        signer.seal(out, key);
        try {
            if (udp.send(out, target)) {
                return true;
            }
            counters.unsent++;
            return false;
        } catch (IOException e) {
            counters.sendFailures++;
            return true;
        }
    }

    /** Whether a datagram from a connection is valid for its member. Counts those that are not. */
    boolean isExpected(Datagram datagram, DatagramType type, long incarnation) {
        if (!datagram.isWellFormed() || datagram.type() != type) {
            counters.malformed++;
            return false;
        }
        if (datagram.incarnation() != incarnation) {
            counters.strayAcks++;
            return false;
        }
        return true;
    }

    /** Returns the key that signed a member's datagram; null if it is not from that member, which is counted. */
    @Nullable HeartbeatKey authenticate(Datagram datagram, long memberHash, HeartbeatKeySelector selector) {
        HeartbeatKey key = selector.find(datagram.keyId());
        if (datagram.memberHash() != memberHash || key == null) {
            counters.strayAcks++;
            return null;
        }
        if (!signer.isAuthentic(datagram, key)) {
            counters.forged++;
            return null;
        }
        return key;
    }

    /** Signs and sends the datagram in {@link #out}; false if there is no connection. */
    boolean sendByTcp(HeartbeatKey key, AgentConnection tcp) {
        signer.seal(out, key);
        return tcp.send(out);
    }
}
