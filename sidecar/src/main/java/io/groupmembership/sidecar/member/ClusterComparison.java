package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.sidecar.cluster.Closeables;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.cluster.NodeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Finds out before the first join whether the servers belong to several working clusters, each of which would name a
 * leader of its own. It asks for the readiness of all servers at once, which needs no right. A ready node has a majority.
 */
final class ClusterComparison {
    private static final Duration TIMEOUT = Duration.ofMillis(950);

    private final NodeList nodes;
    private boolean isSettled;

    ClusterComparison(NodeList nodes) {
        this.nodes = nodes;
        isSettled = nodes.size() == 1;
    }

    /** Ends the comparisons, because the agent has joined. */
    void settle() {
        isSettled = true;
    }

    /** Returns why the agent must not join now. If no server is ready, the next call asks them again. */
    Optional<String> conflict() throws InterruptedException {
        if (isSettled) {
            return Optional.empty();
        }
        List<ServerUrl> servers = nodes.currentFirst();
        Map<ServerUrl, Optional<String>> ready = askAll(servers);
        Map<String, ServerUrl> byCluster = new LinkedHashMap<>();
        for (ServerUrl server : servers) {
            ready.getOrDefault(server, Optional.empty()).ifPresent(hash -> byCluster.putIfAbsent(hash, server));
        }
        if (byCluster.size() > 1) {
            return Optional.of(
                    byCluster.values().stream().map(ServerUrl::toString).collect(Collectors.joining(" and "))
                            + " belong to different clusters, and each would name a leader."
                            + " List the nodes of only one in --server or GM_SERVER");
        }
        // the join must not go to a cluster that gets its majority a moment later, nor wait for a silent server again
        servers.stream().filter(ready::containsKey).findFirst().ifPresent(nodes::select);
        isSettled = !ready.isEmpty();
        return Optional.empty();
    }

    /** Returns the servers that are ready, each with the hash of its cluster if it sends one. */
    private Map<ServerUrl, Optional<String>> askAll(List<ServerUrl> servers) throws InterruptedException {
        Map<ServerUrl, Optional<String>> ready = new ConcurrentHashMap<>();
        CountDownLatch pending = new CountDownLatch(servers.size());
        List<HttpCall> calls = servers.stream().map(nodes::call).toList();
        for (HttpCall call : calls) {
            Thread.ofPlatform().name("compare-clusters").daemon().start(() -> {
                try (call) {
                    call.send(NodeRequest.get("/q/health/ready"), TIMEOUT, TIMEOUT);
                    call.skipBody();
                    if (call.status() == 200) {
                        ready.put(call.node(), call.header(ClusterHeader.HASH));
                    }
                } catch (IOException e) {
                    // the join reports a server that fails
                } finally {
                    pending.countDown();
                }
            });
        }
        boolean _ = pending.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        calls.forEach(Closeables::closeQuietly);
        return Map.copyOf(ready);
    }
}
