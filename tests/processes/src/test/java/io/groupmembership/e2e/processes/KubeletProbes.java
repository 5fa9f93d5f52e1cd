package io.groupmembership.e2e.processes;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/** Probes nodes at the operator's periods, each time on a new connection as the kubelet does, and counts failures. */
final class KubeletProbes implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 5_000;

    final AtomicInteger notLive = new AtomicInteger();
    final AtomicInteger notReady = new AtomicInteger();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(6);

    KubeletProbes(List<URI> nodes, SSLContext trust) {
        for (URI node : nodes) {
            repeat(node.resolve("/q/health/live"), 10, trust, notLive);
            repeat(node.resolve("/q/health/ready"), 2, trust, notReady);
        }
    }

    private void repeat(URI url, int seconds, SSLContext trust, AtomicInteger failures) {
        var _ = threads.scheduleWithFixedDelay(
                () -> failures.addAndGet(passes(url, trust) ? 0 : 1), 0, seconds, TimeUnit.SECONDS);
    }

    static boolean passes(URI url, SSLContext trust) {
        long begunNanos = System.nanoTime();
        try {
            HttpURLConnection call = (HttpURLConnection) url.toURL().openConnection();
            if (call instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(trust.getSocketFactory());
            }
            call.setConnectTimeout(TIMEOUT_MILLIS);
            call.setReadTimeout(TIMEOUT_MILLIS);
            call.setRequestProperty("Connection", "close");
            int status = call.getResponseCode();
            call.disconnect();
            return status == 200 && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos) < TIMEOUT_MILLIS;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
