package io.groupmembership.bench;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.server.ServerOptions;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.Machine;
import io.groupmembership.protocol.ServerUrls;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.MemberHash;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeTransport;
import io.groupmembership.sidecar.heartbeat.DatagramHandler;
import io.groupmembership.sidecar.member.LifecycleLoop;
import io.groupmembership.sidecar.member.LockedAgentState;
import io.groupmembership.sidecar.member.MemberPaths;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.RuleFactory;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.membership.AnnouncedAddresses;
import io.groupmembership.sidecar.rules.output.AgentLog;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The shipped agent without a command or a local API, on virtual threads. It differs on the wire in two ways: it shares
 * its UDP port with the others, and does not repeat acks.
 */
final class BenchAgent implements MemberPool.Member {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** What all agents of a test share. */
    static final class SharedContext implements AgentLog {
        final LongAdder fenced = new LongAdder();
        final LongAdder removed = new LongAdder();
        volatile String lastWarning = "";

        private final Function<String, NodeList> nodes;
        private final HeartbeatResponder heartbeats;
        private final SecureRandom random = new SecureRandom();

        /** @param nodes returns the list of nodes for a member id */
        SharedContext(Function<String, NodeList> nodes, HeartbeatResponder heartbeats) {
            this.nodes = nodes;
            this.heartbeats = heartbeats;
        }

        SharedContext(ServerOptions.Target target, HeartbeatResponder heartbeats) {
            this(_ -> nodes(target), heartbeats);
            if (target.connector().authorization().isPresent()) {
                throw new CliFailure(
                        ExitCode.USAGE, "--token-file: the agents of this test need --certificate instead");
            }
        }

        private void onStateLine(String line) {
            fenced.add(line.startsWith(MemberState.FENCED.word()) ? 1 : 0);
            removed.add(line.startsWith(MemberState.REMOVED.word()) ? 1 : 0);
        }

        @Override
        public void warn(String text) {
            lastWarning = text;
        }

        @Override
        public void warnThrottled(String text) {
            warn(text);
        }

        /** Creates a list of nodes for one agent. Each has its own, because agents don't share TLS sessions. */
        private static NodeList nodes(ServerOptions.Target target) {
            Connector connector = target.connector();
            List<ServerUrl> urls = target.servers().stream()
                    .flatMap(server -> ServerUrls.parseEach(server.toString(), false).stream())
                    .toList();
            try {
                NodeTransport transport = NodeTransport.of(connector.files(), Optional.empty(), _ -> {});
                return new NodeList(urls, transport.withServerName(connector.serverName()), new Random());
            } catch (TlsException e) {
                throw new CliFailure(ExitCode.ERROR, String.valueOf(e.getMessage()));
            }
        }
    }

    private final SharedContext context;
    private final LockedAgentState agentState;
    private final long memberHash;
    private final Thread thread;

    /** Starts the agent, which joins in the background. */
    BenchAgent(SharedContext context, BenchGroup group, String memberId) {
        this(context, group, memberId, Map.of());
    }

    BenchAgent(SharedContext context, BenchGroup group, String memberId, Map<String, String> metadata) {
        this.context = context;
        NodeList nodes = context.nodes.apply(memberId);
        agentState = new LockedAgentState(
                new BenchAgentSettings(group.name(), memberId, nodes.size()),
                new RuleFactory(Machine.UNKNOWN, context.random),
                context::onStateLine,
                context,
                BootClock.system());
        memberHash = MemberHash.of(BenchGroup.NAMESPACE, group.name(), memberId);
        DatagramHandler answers = new DatagramHandler(memberHash, BootClock.system(), agentState);
        context.heartbeats.add(memberHash, answers);
        AnnouncedAddresses addresses =
                new AnnouncedAddresses("127.0.0.1:9", HeartbeatMode.UDP.word(), group.heartbeatAddress(), false);
        MemberPaths path = new MemberPaths(BenchGroup.NAMESPACE, group.name(), memberId);
        LifecycleLoop membership = new LifecycleLoop(nodes, path, agentState, metadata, _ -> addresses, answers);
        thread = Thread.ofVirtual().start(() -> {
            try {
                context.warn(membership.run().message());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Waits until the agent has its lease and its stream. */
    BenchAgent awaitJoined() throws InterruptedException {
        await("join", BenchAgent::isServed);
        return this;
    }

    private static boolean isServed(AgentState agent) {
        return agent.member().leaseEnd().isPresent() && agent.lifecycle().isInformed();
    }

    boolean lacksLeaseOrStream() {
        return !agentState.apply(BenchAgent::isServed);
    }

    void sleepWhileIdle() {
        agentState.sleepWhileIdle();
    }

    void awaitLead() throws InterruptedException {
        await("lead", agent -> agent.snapshot().leads());
    }

    private void await(String what, Predicate<AgentState> condition) throws InterruptedException {
        if (agentState
                .await(agent -> Optional.of(agent).filter(condition).map(_ -> true), TIMEOUT)
                .isEmpty()) {
            throw new CliFailure(
                    ExitCode.ERROR,
                    "an agent did not " + what + " in " + TIMEOUT.toMinutes() + " minutes. " + context.lastWarning);
        }
    }

    @Override
    public boolean lacksStream() {
        return !agentState.apply(agent -> agent.lifecycle().isInformed());
    }

    @Override
    public void leave() throws InterruptedException {
        leave(TIMEOUT);
    }

    void leave(Duration timeout) throws InterruptedException {
        agentState.update(agent -> agent.lifecycle().stop(timeout));
        boolean _ = thread.join(TIMEOUT);
        context.heartbeats.remove(memberHash);
    }
}
