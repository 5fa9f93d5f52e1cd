package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.monitor.ProbeNetworks;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Checks that nodes may connect to the joiners' heartbeat addresses. Names are resolved on separate threads, for at
 * most {@value #MAX_LOOKUPS} requests at a time. A name that does not resolve in time may join: its address is checked
 * again at each heartbeat.
 */
@Singleton
class ProbeNetworkGuard {
    private static final int MAX_LOOKUPS = 32;
    private static final long TIMEOUT_SECONDS = 3;

    /** These are not virtual threads, because a lookup would block the carriers that elections need too. */
    private final Executor threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("gm-lookup-", 0).factory());

    private final Semaphore lookups = new Semaphore(MAX_LOOKUPS);
    private final ProbeNetworks networks;

    ProbeNetworkGuard(ProbeNetworks networks) {
        this.networks = networks;
    }

    /** Completes if all are allowed, and fails with a problem that names the field otherwise. */
    CompletableFuture<?> check(List<Joiner> joiners) {
        List<String> hosts = networks == ProbeNetworks.ANY
                ? List.of()
                : joiners.stream()
                        .filter(joiner -> joiner.spec().mode() != HeartbeatMode.UDP)
                        .map(joiner -> host(joiner.spec().heartbeatAddress()))
                        .distinct()
                        .toList();
        if (hosts.stream().allMatch(HostPort::isAddress)) {
            // these need no permit, which hanging lookups may have taken
            return CompletableFuture.runAsync(() -> hosts.forEach(this::check), Runnable::run);
        }
        if (!lookups.tryAcquire()) {
            throw Problems.overloaded("too many joiners' addresses are being resolved");
        }
        CompletableFuture<Void> checked = CompletableFuture.runAsync(
                () -> {
                    try {
                        hosts.forEach(this::check);
                    } finally {
                        lookups.release();
                    }
                },
                threads);
        return checked.copy().completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private void check(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (!networks.permits(address)) {
                    throw Problems.invalidField(
                            "heartbeatAddress",
                            "must be in the networks that nodes may connect to, gm.probe-networks: " + host);
                }
            }
        } catch (UnknownHostException e) {
            // a name that does not resolve can't be connected to
        }
    }

    /** Parses a validated address of the form host:port or host:port/path. */
    static HostPort hostPort(String address) {
        int slash = address.indexOf('/');
        return HostPort.parse(slash < 0 ? address : address.substring(0, slash));
    }

    static String host(String address) {
        return hostPort(address).host();
    }
}
