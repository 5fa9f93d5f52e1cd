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

    /** The limit for the first answer. It includes the agent's own first TLS handshake, which is slow on a busy machine. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(5);

    /** After the first answer, the other servers get this many times as long as that one took. */
    private static final int PATIENCE = 3;

    private final NodeList nodes;
    private boolean isWarm;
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
        Map<ServerUrl, Optional<String>> ready = askAll(servers, isWarm ? TIMEOUT : FIRST_TIMEOUT);
        if (ready.isEmpty() && !isWarm) {
            // the join is about to be quicker than the first question was, so it must not be the first to get an answer
            ready = askAll(servers, TIMEOUT);
        }
        isWarm = true;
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

    /**
     * Returns the servers that are ready, each with the hash of its cluster if it sends one. The first answer shows how
     * fast this agent is, and so how long the others may take.
     */
    private Map<ServerUrl, Optional<String>> askAll(List<ServerUrl> servers, Duration firstTimeout)
            throws InterruptedException {
        Map<ServerUrl, Optional<String>> ready = new ConcurrentHashMap<>();
        CountDownLatch pending = new CountDownLatch(servers.size());
        CountDownLatch answeredOrOver = new CountDownLatch(1);
        long begunNanos = System.nanoTime();
        List<HttpCall> calls = servers.stream().map(nodes::call).toList();
        for (HttpCall call : calls) {
            Thread.ofPlatform().name("compare-clusters").daemon().start(() -> {
                try (call) {
                    call.send(NodeRequest.get("/q/health/ready"), TIMEOUT, firstTimeout.multipliedBy(PATIENCE));
                    call.skipBody();
                    if (call.status() == 200) {
                        ready.put(call.node(), call.header(ClusterHeader.HASH));
                    }
                    answeredOrOver.countDown();
                } catch (IOException e) {
                    // the join reports a server that fails
                } finally {
                    pending.countDown();
                    if (pending.getCount() == 0) {
                        answeredOrOver.countDown();
                    }
                }
            });
        }
        if (answeredOrOver.await(firstTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
            long tookNanos = System.nanoTime() - begunNanos;
            boolean _ =
                    pending.await(Math.max(TIMEOUT.toNanos(), PATIENCE * tookNanos) - tookNanos, TimeUnit.NANOSECONDS);
        }
        calls.forEach(Closeables::closeQuietly);
        return Map.copyOf(ready);
    }
}
