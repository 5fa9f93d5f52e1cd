package io.groupmembership.bench;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.ServerUrls;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.protocol.heartbeat.DatagramSeal;
import io.groupmembership.protocol.heartbeat.DatagramType;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.sidecar.heartbeat.DatagramHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Answers the heartbeats of all the load tool's members, so that none is removed while it runs. Agents get their
 * datagrams. For other members it answers pings and probes with a valid HMAC: they have no lease of their own, so
 * they need neither confirmations nor the order of pings.
 */
final class HeartbeatResponder implements AutoCloseable {
    /**
     * How long pings accumulate before they are read. Waking up for each ping would take processor time from the nodes,
     * which real members on other machines don't.
     */
    private static final long LINGER_NANOS = 1_000_000;

    private final DatagramChannel channel;
    private final Selector selector = Selector.open();
    private final MemberKeys keys = new MemberKeys();

    /** The agents, by the hash of the member's name. */
    private final Map<Long, DatagramHandler> agents = new ConcurrentHashMap<>();

    /** The first pings that have overtaken the answer to the join. As in the agent, they wait for it. */
    private final Map<Long, Runnable> earlyPings = new ConcurrentHashMap<>();

    /** Listens on the address that leads to this node, because nodes refuse loopback from another machine. */
    @SuppressWarnings("ThreadPriorityCheck") // only the largest crowds need the priority
    HeartbeatResponder(URI node) throws IOException {
        channel = DatagramChannel.open().bind(new InetSocketAddress(addressToward(node), 0));
        // one socket stands for all members, and must not drop a burst of their pings
        channel.setOption(StandardSocketOptions.SO_RCVBUF, 4 * 1024 * 1024);
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        Thread.ofPlatform()
                .daemon()
                .name("heartbeats")
                .priority(Thread.MAX_PRIORITY)
                .start(this::answer);
    }

    /** The address for the members' heartbeats. */
    String address() throws IOException {
        InetSocketAddress bound = (InetSocketAddress) channel.getLocalAddress();
        return new HostPort(bound.getAddress().getHostAddress().split("%", 2)[0], bound.getPort()).toString();
    }

    /** Finds the local address that routes to a node, without sending anything. */
    private static InetAddress addressToward(URI node) throws IOException {
        HostPort place = ServerUrls.parse(node.toString(), false).places().getFirst();
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.connect(new InetSocketAddress(InetAddress.getByName(place.host()), place.port()));
            return ((InetSocketAddress) probe.getLocalAddress()).getAddress();
        }
    }

    /** The members whose heartbeats are answered: add their keys here. */
    MemberKeys keys() {
        return keys;
    }

    void add(long memberHash, DatagramHandler agent) {
        agents.put(memberHash, agent);
        agent.onAdoption(
                () -> Optional.ofNullable(earlyPings.remove(memberHash)).ifPresent(Runnable::run));
    }

    void remove(long memberHash) {
        agents.remove(memberHash);
        earlyPings.remove(memberHash);
    }

    private void deliver(DatagramHandler agent, Datagram received, SocketAddress node) {
        if (agent.isEarly(received)) {
            Datagram kept = new Datagram();
            kept.toReceive().put(received.toSend());
            earlyPings.put(received.memberHash(), () -> deliver(agent, kept, node));
        }
        Datagram answer = new Datagram();
        try {
            if (agent.receiveByUdp(received, answer, node)) {
                channel.send(answer.toSend(), node);
            }
        } catch (IOException e) {
            // treat it as a lost datagram
        }
    }

    private void answer() {
        BootClock clock = BootClock.system();
        DatagramSeal seal = new DatagramSeal();
        Datagram received = new Datagram();
        Datagram answer = new Datagram();
        long answers = 0;
        while (true) {
            try {
                SocketAddress node = channel.receive(received.toReceive());
                if (node == null) {
                    LockSupport.parkNanos(LINGER_NANOS);
                    selector.select(_ -> {});
                    continue;
                }
                DatagramHandler agent = received.isWellFormed() ? agents.get(received.memberHash()) : null;
                if (agent != null) {
                    deliver(agent, received, node);
                    continue;
                }
                HeartbeatKey key = keyOf(received);
                if (key != null && seal.isAuthentic(received, key)) {
                    answers++;
                    answer.beAnswerTo(received, answers, clock.nanos());
                    seal.seal(answer, key);
                    channel.send(answer.toSend(), node);
                }
            } catch (ClosedChannelException | ClosedSelectorException e) {
                return;
            } catch (IOException e) {
                // treat it as a lost datagram
            }
        }
    }

    /** The key of the member that a ping or probe is for; null if it must not be answered. */
    private @Nullable HeartbeatKey keyOf(Datagram received) {
        if (!received.isWellFormed()
                || (received.type() != DatagramType.PING && received.type() != DatagramType.PROBE)) {
            return null;
        }
        HeartbeatKey key = keys.find(received.incarnation());
        return key != null && key.id() == received.keyId() ? key : null;
    }

    @Override
    public void close() throws IOException {
        selector.close();
        channel.close();
    }
}
