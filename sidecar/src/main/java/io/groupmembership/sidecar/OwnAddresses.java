package io.groupmembership.sidecar;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.heartbeat.HeartbeatPlace;
import io.groupmembership.sidecar.heartbeat.HeartbeatResponder;
import io.groupmembership.sidecar.heartbeat.HttpProbes;
import io.groupmembership.sidecar.heartbeat.MemberAnswers;
import io.groupmembership.sidecar.member.AddressChoice;
import io.groupmembership.sidecar.member.ErrorLines;
import io.groupmembership.sidecar.rules.Addresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The member's addresses, according to its options and this machine's network. Never loopback for remote nodes. */
record OwnAddresses(AgentOptions options, NodeList nodes) {
    /** For a member whose application answers heartbeats. The options name its address. */
    AddressChoice ofApplication() {
        return remoteNodes -> {
            String heartbeatAddress = ofApplicationHeartbeats();
            refuseLoopback(withoutPath(heartbeatAddress), remoteNodes);
            return addresses(heartbeatAddress);
        };
    }

    /** Where an application answers heartbeats itself. */
    String ofApplicationHeartbeats() {
        return options.heartbeatAddress()
                .orElseGet(() -> options.address().orElseThrow().toString());
    }

    private Addresses addresses(String heartbeatAddress) {
        HostPort application = options.address().orElseGet(() -> withoutPath(heartbeatAddress));
        return new Addresses(application.toString(), options.heartbeat().word(), heartbeatAddress, options.keep());
    }

    private static HostPort withoutPath(String address) {
        return HostPort.parse(address.split("/", 2)[0]);
    }

    private List<HostPort> servers() {
        return nodes.inTurn().stream().map(ServerUrl::place).toList();
    }

    private void refuseLoopback(HostPort announced, List<HostPort> remoteNodes)
            throws AddressChoice.Unusable, IOException {
        if (!announced.isLoopback() || (remoteNodes.isEmpty() && !HeartbeatPlace.areElsewhere(servers()))) {
            return;
        }
        String node =
                (remoteNodes.isEmpty() ? servers() : remoteNodes).getFirst().host();
        String option = optionWith(announced.host()).orElseThrow(() -> new IOException("no route to the node " + node));
        throw new AddressChoice.Unusable(option + ": " + announced.host() + " is loopback, which the node at " + node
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
                : options.address().map(_ -> "--address");
    }

    /** For an agent that answers heartbeats itself. Its sockets follow the chosen address. Not thread-safe. */
    final class OfAgent implements AddressChoice, AutoCloseable {
        private final MemberAnswers answers;
        private final HttpProbes probes;
        private final ErrorLines errors;
        private @Nullable Listening listening;

        private record Listening(HeartbeatPlace place, HeartbeatResponder responder) {}

        OfAgent(MemberAnswers answers, HttpProbes probes, ErrorLines errors) {
            this.answers = answers;
            this.probes = probes;
            this.errors = errors;
        }

        @Override
        public Addresses choose(List<HostPort> remoteNodes) throws IOException, Unusable {
            HeartbeatPlace place = place(remoteNodes);
            refuseLoopback(new HostPort(place.host(), place.port()), remoteNodes);
            if (listening == null || !listening.place().equals(place)) {
                close();
                listening = new Listening(place, listen(place.bind()));
            }
            return addresses(place.advertised(listening.responder().address().getPort()));
        }

        private HeartbeatPlace place(List<HostPort> remoteNodes) throws IOException {
            try {
                return HeartbeatPlace.choose(
                        options.heartbeatAddress().map(HostPort::parse),
                        options.heartbeatListen(),
                        options.address(),
                        Stream.concat(servers().stream(), remoteNodes.stream()).toList());
            } catch (IOException e) {
                if (listening == null) {
                    throw e;
                }
                // an outage of DNS must not keep a member out whose address has not changed
                return listening.place();
            }
        }

        private HeartbeatResponder listen(InetSocketAddress bind) throws Unusable {
            try {
                HeartbeatResponder responder = new HeartbeatResponder(bind, answers, probes);
                responder
                        .tcpProblem()
                        .ifPresent(problem -> errors.say("heartbeats use only UDP, because " + bind
                                + " is not free for TCP: " + ErrorLines.describe(problem)));
                return responder;
            } catch (IOException e) {
                String option = options.heartbeatListen().isPresent() ? "--heartbeat-listen" : "--heartbeat-address";
                throw new Unusable(option + ": can't listen on " + bind + ": " + ErrorLines.describe(e));
            }
        }

        @Override
        public void close() {
            Listening last = listening;
            listening = null;
            try {
                if (last != null) {
                    last.responder().close();
                }
            } catch (IOException e) {
                // the sockets are of no more use anyway
            }
        }
    }
}
