package io.groupmembership.node.monitor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.ChangeApplier;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeMonitor;
import io.groupmembership.membership.detection.PendingChanges;
import io.groupmembership.membership.detection.PingViewNumbers;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.protocol.heartbeat.DatagramSeal;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The event loop of the failure detector: one thread, one UDP socket, and TCP connections if UDP does not get through.
 * Each pass
 *
 * <ol>
 *   <li>continues TCP and HTTP attempts that are ready, until the tick of the timers is over,
 *   <li>reads the acks, so that no member is judged while its answer is still in the socket,
 *   <li>applies the changes since the last pass,
 *   <li>runs the members that are due, and begins as many connections as allowed,
 *   <li>reports its findings and, every tick, that the node is alive.
 * </ol>
 *
 * <p>With few members, the loop sleeps until an ack comes or somebody is due. With many, acks are read once per tick
 * and don't wake it, which saves 4,000 wake-ups a second at 20,000 members. While all timers are routine, it skips
 * ticks. Each step is bounded, so that a burst in one delays the others only by milliseconds. A late ping never counts
 * against its member.
 */
public final class HeartbeatDetector implements FailureDetector {
    private static final Logger LOG = System.getLogger(HeartbeatDetector.class.getName());

    private static final int MAX_PROBE_CONNECTIONS = 1_024;
    private static final int MAX_AGENT_CONNECTIONS = 16_384;
    private static final int CHANGES_PER_PASS = 4_096;

    /**
     * How many timers run in one pass. The acks to their pings must fit into the buffer of the socket, for which many
     * systems grant only 208 KiB.
     */
    private static final int TIMERS_PER_PASS = 128;

    private static final int DATAGRAMS_PER_PASS = 16_384;
    private static final int PROBES_PER_PASS = 1_024;
    private static final int MAX_QUEUED_PROBES = 65_536;

    /** The loop's longest sleep. It bounds the delay of events that don't wake the loop, such as a resolved name. */
    private static final long IDLE_MILLIS = 100;

    /**
     * The number of ticks for which a node with many members collects findings: 50 ms. A message for each pass would
     * crowd out its beats. Only ticks in which the loop has run count, so a node that lacks processor time sends fewer
     * messages.
     */
    private static final int TICKS_PER_MESSAGE = 6;

    private static final long HALF_LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(ClusterTiming.NODE_LEASE_MILLIS / 2);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * A detector's node and cluster settings.
     *
     * @param clock nanoseconds; it must keep running while the machine is suspended
     * @param networks the networks that members without an agent may be in
     */
    public record Settings(
            String nodeId, ClusterTiming timing, MemberKeyProvider keys, LongSupplier clock, ProbeNetworks networks) {}

    /**
     * Values that tests replace: the random offsets of pings, the resolution of names, and the limits for both kinds of
     * connections.
     */
    record Tuning(
            RandomGenerator random, HostResolver.Lookup lookup, int maxProbeConnections, int maxAgentConnections) {
        static Tuning defaults() {
            return new Tuning(
                    new SplittableRandom(new SecureRandom().nextLong()),
                    InetAddress::getAllByName,
                    MAX_PROBE_CONNECTIONS,
                    Math.min(MAX_AGENT_CONNECTIONS, halfOfTheDescriptors()));
        }

        /** Returns half of the limit on open files. The other half is for the log, the other nodes and the clients. */
        private static int halfOfTheDescriptors() {
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                    ? (int) Math.min(Integer.MAX_VALUE, system.getMaxFileDescriptorCount() / 2)
                    : MAX_AGENT_CONNECTIONS;
        }
    }

    private record QueuedProbe(MonitoredMember member, String by) {}

    private record QueuedResult(PeerMessage.ProbeResult finding, String by) {}

    private final MonitorListener listener;
    private final LongSupplier clock;
    private final long beatNanos;
    private final RandomGenerator random;
    private final PendingChanges pending = new PendingChanges();
    private final Queue<QueuedProbe> probeRequests = new ArrayBlockingQueue<>(MAX_QUEUED_PROBES);
    private final Queue<QueuedResult> probeResults = new ArrayBlockingQueue<>(MAX_QUEUED_PROBES);
    private final Queue<Long> replaceable = new ArrayBlockingQueue<>(PROBES_PER_PASS);
    private final UdpSocket udp;
    private final AgentConnections agentConnections;
    private final Selector selector;
    private final SelectionKey acks;
    private final InetSocketAddress localAddress;
    private final HostResolver hosts;
    private final AgentlessProber agentlessProber;
    private final TimerQueue timers;
    private final MonitorDriver driver;
    private final OnDemandProber prober;
    private final ChangeApplier changes;
    private final LoopCounters counters;
    private final Consumer<SelectionKey> onReady;
    private final Thread thread;
    private final Datagram in = new Datagram();

    private boolean workLeft;
    private boolean receivedDatagram;
    private long nextBeatNanos;
    private long tickEndNanos;
    private int ticksSinceMessage;
    private volatile boolean beating = true;

    /** Whether the loop may sleep for longer than a tick, so that changes must wake it. */
    private volatile boolean sleepsLong = true;

    private volatile boolean closing;
    private volatile MonitorStats published;

    private HeartbeatDetector(
            UdpSocket udp,
            AgentConnections agentConnections,
            Selector selector,
            MonitorListener listener,
            Settings settings,
            Tuning tuning)
            throws IOException {
        this.udp = udp;
        this.agentConnections = agentConnections;
        this.selector = selector;
        this.listener = listener;
        clock = settings.clock();
        random = tuning.random();
        // slightly more often than the leader's ticks, so that each tick has a beat of this node
        beatNanos = TimeUnit.MILLISECONDS.toNanos(settings.timing().tickMillis() * 9 / 10);
        nextBeatNanos = clock.getAsLong();

        localAddress = udp.localAddress();
        acks = udp.register(selector);
        hosts = new HostResolver(tuning.lookup());
        counters = new LoopCounters(clock.getAsLong());
        timers = new TimerQueue();
        agentlessProber =
                new AgentlessProber(selector, tuning.maxProbeConnections(), clock, counters, settings.networks());
        PingViewNumbers groups = new PingViewNumbers();
        LoopContext context = new LoopContext(
                clock,
                udp,
                agentConnections,
                agentlessProber,
                hosts,
                counters,
                settings.keys(),
                new Datagram(),
                new Datagram(),
                new DatagramSeal());
        driver = new MonitorDriver(
                context,
                groups,
                timers,
                settings.nodeId(),
                actions -> new NodeMonitor(
                        settings.nodeId(),
                        settings.timing(),
                        NodeMonitor.LeaseFactory.DEFAULT,
                        actions,
                        // random, because otherwise the members of a batch would always be pinged in one burst
                        member -> random.nextLong(member.intervalNanos())));
        prober = new OnDemandProber(context, timers);
        changes = new ChangeApplier(driver.monitor(), groups, driver.lastChanges);
        onReady = key -> {
            if (!key.equals(acks)) {
                agentlessProber.onReady(key);
            }
        };
        published = collectStats(true);
        thread = Thread.ofPlatform().name("monitor").daemon().unstarted(this::run);
    }

    /**
     * Starts a detector without members.
     *
     * @param udpAddress the address for pings and acks. The wildcard reaches IPv4 and IPv6 members, any other address
     *     only members of its own family
     * @throws IOException if it can't bind that address
     */
    public static HeartbeatDetector open(InetSocketAddress udpAddress, MonitorListener listener, Settings settings)
            throws IOException {
        return open(udpAddress, listener, settings, Tuning.defaults());
    }

    static HeartbeatDetector open(
            InetSocketAddress udpAddress, MonitorListener listener, Settings settings, Tuning tuning)
            throws IOException {
        UdpSocket udp = new UdpSocket(udpAddress);
        HeartbeatDetector detector;
        try {
            detector = new HeartbeatDetector(
                    udp,
                    new AgentConnections(tuning.maxAgentConnections()),
                    Selector.open(),
                    listener,
                    settings,
                    tuning);
        } catch (IOException | RuntimeException e) {
            udp.close();
            throw e;
        }
        detector.thread.start();
        return detector;
    }

    /** Returns the address for acks, with the actual port if the caller asked for any. */
    public InetSocketAddress localAddress() {
        return localAddress;
    }

    @Override
    public void monitor(MonitoredMember member) {
        pending.monitor(member);
        wake();
    }

    @Override
    public void forget(long incarnation) {
        pending.forget(incarnation);
    }

    /** Keeps the addresses of a member's host until the returned action runs; empty if that host is not a name. */
    public Optional<Runnable> holdName(MemberSpec member) {
        try {
            String host = ProbeAddress.parse(member.heartbeatAddress(), member.mode())
                    .hostPort()
                    .host();
            return HostPort.isAddress(host) ? Optional.empty() : Optional.of(hosts.hold(host));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // its monitor reports the invalid address
        }
    }

    @Override
    public void retainOnly(Collection<MonitoredMember> members) {
        pending.retainOnly(members);
        wake();
    }

    @Override
    public void onViewChanged(GroupKey group, long view) {
        pending.onViewChanged(group, view);
    }

    @Override
    public void onOwnStateChanged(Set<Long> incarnations, long position) {
        pending.onOwnStateChanged(incarnations, position);
    }

    @Override
    public void onFingerprintChanged(long incarnation, long fingerprint) {
        pending.onFingerprintChanged(incarnation, fingerprint);
        wake();
    }

    @Override
    public void onPolicyChanged(GroupKey group, GroupPolicy policy) {
        pending.onPolicyChanged(group, policy);
        wake();
    }

    @Override
    public void setLiveNodes(List<NodeRecord> live) {
        pending.setLiveNodes(live);
    }

    @Override
    public void onBeatApplied(long nonce) {
        pending.onBeatApplied(nonce);
    }

    @Override
    public void probe(MonitoredMember member, String requester) {
        boolean _ = probeRequests.offer(new QueuedProbe(member, requester));
        wake();
    }

    @Override
    public void onProbeResults(String by, List<PeerMessage.ProbeResult> findings) {
        findings.forEach(finding -> {
            boolean _ = probeResults.offer(new QueuedResult(finding, by));
        });
        wake();
    }

    @Override
    public void onReplaceable(long incarnation) {
        boolean _ = replaceable.offer(incarnation);
    }

    /** Ends the loop's sleep, unless that lasts only until the end of a tick. */
    void wake() {
        if (sleepsLong) {
            selector.wakeup();
        }
    }

    /** Stops this node's beats, because it is about to shut down. */
    public void stopBeating() {
        beating = false;
    }

    /** Returns the detector's metrics, as of the last pass of its loop. */
    public MonitorStats stats() {
        return published;
    }

    @Override
    public void close() {
        closing = true;
        pending.close();
        selector.wakeup();
        if (Thread.currentThread().equals(thread)) {
            return;
        }
        try {
            if (!thread.join(CLOSE_TIMEOUT)) {
                // only a listener that breaks its contract can take this long
                LOG.log(Level.WARNING, "The monitor''s loop did not end within {0} and is interrupted", CLOSE_TIMEOUT);
                thread.interrupt();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try (udp;
                agentConnections;
                selector;
                hosts;
                agentlessProber) {
            while (!closing) {
                try {
                    pass();
                } catch (IOException | RuntimeException e) {
                    logFailure("a pass of the monitor's loop", e);
                    LockSupport.parkNanos(TimerQueue.TICK_NANOS);
                }
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "A socket of the monitor did not close", e);
        } finally {
            pending.close();
            published = collectStats(false);
        }
    }

    private void pass() throws IOException {
        if (workLeft) {
            selector.selectNow(onReady);
        } else {
            awaitWork();
        }
        // one time for the whole pass: all that has arrived by now is read before any member is judged
        long nowNanos = clock.getAsLong();
        if (agentlessProber.openCount() > 0) {
            selector.selectNow(onReady);
        }
        counters.advance(nowNanos);
        hosts.applyResults(nowNanos);
        boolean acksLeft = readDatagrams();
        boolean tcpLeft = agentConnections.readAll();
        driver.setUnreadAcks(acksLeft || tcpLeft);
        boolean changesLeft = changes.apply(pending, CHANGES_PER_PASS, clock);
        boolean probesLeft = drainQueues(nowNanos);
        boolean timersLeft = timers.runDue(TIMERS_PER_PASS, nowNanos);
        agentlessProber.startWaiting();
        workLeft = acksLeft || tcpLeft || changesLeft || timersLeft || probesLeft;
        notifyListener(nowNanos);
        published = collectStats(true);
    }

    private void awaitWork() throws IOException {
        // connections are checked in each tick; a flood of datagrams must not wake the loop more often than that
        boolean hasNoConnections =
                agentConnections.openCount() + agentlessProber.openCount() + agentlessProber.waitingCount() == 0;
        boolean untilDue = timers.areFew() && !receivedDatagram && hasNoConnections;
        int skippedTicks =
                !timers.areFew() && timers.areRoutine() && hasNoConnections ? TimerQueue.ROUTINE_TICKS - 1 : 0;
        sleepsLong = timers.areFew() || skippedTicks > 0;

        int interest = untilDue ? SelectionKey.OP_READ : 0;
        if (acks.interestOps() != interest) {
            acks.interestOps(interest);
        }
        long untilNanos = untilDue
                ? timers.nextNanos()
                : TimerQueue.tickEndNanos(clock.getAsLong()) + skippedTicks * TimerQueue.TICK_NANOS;
        if (sleepsLong && beating) {
            untilNanos = Math.min(untilNanos, nextBeatNanos);
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(untilNanos - clock.getAsLong()) + 1;
        selector.select(onReady, Math.clamp(millis, 1, IDLE_MILLIS));
        if (skippedTicks > 0 && clock.getAsLong() - untilNanos >= 0) {
            ticksSinceMessage += skippedTicks;
        }
    }

    /**
     * Reads the datagrams that have arrived, and returns whether there may be more. No member counts as silent until
     * all of them are read.
     */
    private boolean readDatagrams() throws IOException {
        receivedDatagram = false;
        for (int read = 0; read < DATAGRAMS_PER_PASS; read++) {
            if (!udp.receive(in)) {
                return false;
            }
            receivedDatagram = true;
            if (!in.isWellFormed()) {
                counters.malformed++;
                continue;
            }
            switch (in.type()) {
                case ACK -> driver.onAck(in);
                case PROBE_ANSWER -> prober.onAnswer(in);
                case PING, CONFIRMATION, PROBE -> counters.malformed++;
            }
        }
        return true;
    }

    private boolean drainQueues(long nowNanos) {
        for (Long member = replaceable.poll(); member != null; member = replaceable.poll()) {
            driver.monitor().markReplaceable(member, nowNanos);
        }
        for (int done = 0; done < PROBES_PER_PASS; done++) {
            QueuedProbe request = probeRequests.poll();
            QueuedResult finding = probeResults.poll();
            if (request == null && finding == null) {
                return false;
            }
            if (request != null) {
                prober.begin(request.member(), request.by(), nowNanos);
            }
            if (finding != null) {
                driver.monitor()
                        .onProbeResult(
                                finding.finding().incarnation(),
                                finding.finding().assignmentEpoch(),
                                finding.by(),
                                finding.finding().reached(),
                                nowNanos);
            }
        }
        return true;
    }

    private void notifyListener(long nowNanos) {
        try {
            driver.flushSeatReports(listener);
            prober.flushAvailability(listener);
            boolean beats = beating && nowNanos - nextBeatNanos >= 0;
            if (TimerQueue.tickEndNanos(nowNanos) != tickEndNanos) {
                tickEndNanos = TimerQueue.tickEndNanos(nowNanos);
                ticksSinceMessage++;
            }
            if (beats || timers.areFew() || ticksSinceMessage >= TICKS_PER_MESSAGE) {
                ticksSinceMessage = 0;
                driver.flushReports(listener);
                prober.flushResults(listener);
            }
            if (beats) {
                nextBeatNanos = nowNanos + beatNanos;
                long nonce = random.nextLong();
                driver.monitor().onBeatSent(nonce, nowNanos);
                listener.onBeat(nonce, driver.monitor().missingByGroup());
            }
        } catch (RuntimeException e) {
            logFailure("The listener of the monitor", e);
        }
    }

    private void logFailure(String what, Exception e) {
        counters.loopFailures++;
        // log the 1st, 2nd, 4th, 8th...: a failure in every pass must not fill the disk
        if (Long.bitCount(counters.loopFailures) == 1) {
            LOG.log(Level.ERROR, what + " failed with an exception; the loop continues", e);
        }
    }

    private MonitorStats collectStats(boolean running) {
        return new MonitorStats(
                driver.size(),
                driver.carriedByTcp(),
                agentConnections.openCount(),
                counters.pingsSent,
                counters.acks,
                counters.misses,
                counters.reports,
                counters.malformed,
                counters.strayAcks,
                counters.forged,
                counters.confirmations,
                counters.probesSent,
                counters.lateTicks,
                counters.unsent,
                counters.sendFailures,
                agentlessProber.openCount(),
                agentlessProber.waitingCount(),
                hosts.failures(),
                counters.loopFailures,
                counters.maxLagMillis(),
                counters.lapsedLeases,
                driver.monitor().isLeaseHeld(clock.getAsLong()),
                !driver.monitor().isLeaseHeld(clock.getAsLong() + HALF_LEASE_NANOS),
                running);
    }
}
