package io.groupmembership.sidecar;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.sidecar.cluster.Closeables;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.heartbeat.DatagramHandler;
import io.groupmembership.sidecar.heartbeat.HeartbeatEndpoint;
import io.groupmembership.sidecar.heartbeat.HeartbeatResponder;
import io.groupmembership.sidecar.heartbeat.HttpProbes;
import io.groupmembership.sidecar.member.AddressSelector;
import io.groupmembership.sidecar.member.ErrorLog;
import io.groupmembership.sidecar.rules.membership.AnnouncedAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member's addresses from its options and this machine's network. It never announces loopback to remote
 * nodes.
 */
record MemberAddresses(AgentOptions.Addresses options, boolean keep, NodeList nodes) {
    /** Returns the selector for a member whose application answers heartbeats, at the address in the options. */
    AddressSelector ofApplication() {
        return remoteNodes -> {
            String heartbeatAddress = ofApplicationHeartbeats();
            refuseLoopback(withoutPath(heartbeatAddress), remoteNodes);
            return addresses(heartbeatAddress);
        };
    }

    /** Where an application answers heartbeats itself. */
    String ofApplicationHeartbeats() {
        return options.heartbeatAddress()
                .orElseGet(() -> options.application().orElseThrow().toString());
    }

    private AnnouncedAddresses addresses(String heartbeatAddress) {
        HostPort application = options.application().orElseGet(() -> withoutPath(heartbeatAddress));
        return new AnnouncedAddresses(
                application.toString(), options.heartbeat().word(), heartbeatAddress, keep);
    }

    private static HostPort withoutPath(String address) {
        return HostPort.parse(address.split("/", 2)[0]);
    }

    private List<HostPort> servers() {
        return nodes.currentFirst().stream().map(ServerUrl::place).toList();
    }

    private void refuseLoopback(HostPort announced, List<HostPort> remoteNodes)
            throws AddressSelector.UnusableException, IOException {
        if (!announced.isLoopback() || (remoteNodes.isEmpty() && !HeartbeatEndpoint.areRemote(servers()))) {
            return;
        }
        String node =
                (remoteNodes.isEmpty() ? servers() : remoteNodes).getFirst().host();
        String option = optionWith(announced.host()).orElseThrow(() -> new IOException("no route to the node " + node));
        throw new AddressSelector.UnusableException(
                option + ": " + announced.host() + " is loopback, which the node at " + node
                        + " can't reach. Give this machine's address in the network of the nodes");
    }

    /** The option that has named the announced host; empty if the agent has chosen it. */
    private Optional<String> optionWith(String host) {
        if (options.heartbeatAddress().isPresent()) {
            return Optional.of("--heartbeat-address");
        }
        return options.heartbeatListen()
                        .filter(listen -> listen.host().equals(host))
                        .isPresent()
                ? Optional.of("--heartbeat-listen")
                : options.application().map(_ -> "--address");
    }

    /** Chooses the address of an agent that answers heartbeats itself, and binds its sockets there. Not thread-safe. */
    final class AgentSockets implements AddressSelector, AutoCloseable {
        private final DatagramHandler handler;
        private final HttpProbes probes;
        private final ErrorLog errors;
        private @Nullable Listening listening;

        private record Listening(HeartbeatEndpoint endpoint, HeartbeatResponder responder) {}

        AgentSockets(DatagramHandler handler, HttpProbes probes, ErrorLog errors) {
            this.handler = handler;
            this.probes = probes;
            this.errors = errors;
        }

        @Override
        public AnnouncedAddresses choose(List<HostPort> remoteNodes) throws IOException, UnusableException {
            HeartbeatEndpoint endpoint = place(remoteNodes);
            refuseLoopback(new HostPort(endpoint.host(), endpoint.port()), remoteNodes);
            if (listening == null || !listening.endpoint().equals(endpoint)) {
                close();
                listening = new Listening(endpoint, listen(endpoint.bind()));
            }
            return addresses(endpoint.advertised(listening.responder().address().getPort()));
        }

        private HeartbeatEndpoint place(List<HostPort> remoteNodes) throws IOException {
            try {
                return HeartbeatEndpoint.choose(
                        options.heartbeatAddress().map(HostPort::parse),
                        options.heartbeatListen(),
                        options.application(),
                        Stream.concat(servers().stream(), remoteNodes.stream()).toList());
            } catch (IOException e) {
                if (listening == null) {
                    throw e;
                }
                // an outage of DNS must not keep a member out whose address has not changed
                return listening.endpoint();
            }
        }

        private HeartbeatResponder listen(InetSocketAddress bind) throws UnusableException {
            try {
                HeartbeatResponder responder = new HeartbeatResponder(bind, handler, probes);
                responder
                        .tcpProblem()
                        .ifPresent(problem -> errors.warn("heartbeats use only UDP, because " + bind
                                + " is not free for TCP: " + ErrorLog.describe(problem)));
                return responder;
            } catch (IOException e) {
                String option = options.heartbeatListen().isPresent() ? "--heartbeat-listen" : "--heartbeat-address";
                throw new UnusableException(option + ": can't listen on " + bind + ": " + ErrorLog.describe(e));
            }
        }

        @Override
        public void close() {
            if (listening != null) {
                Closeables.closeQuietly(listening.responder());
                listening = null;
            }
        }
    }
}
