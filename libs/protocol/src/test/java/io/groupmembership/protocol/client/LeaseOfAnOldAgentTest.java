package io.groupmembership.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.groupmembership.protocol.clock.BootClock;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** An older agent ignores the request for a stream, and answers once. */
@EnabledOnOs(OS.LINUX)
class LeaseOfAnOldAgentTest {
    @Test
    void theLeasePollsAndCallsItsListener() throws Exception {
        AtomicBoolean leads = new AtomicBoolean(true);
        long ends = BootClock.system().nanos() + TimeUnit.MINUTES.toNanos(10);
        HttpServer agent = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        agent.createContext("/v1/self", exchange -> {
            byte[] body = """
                    {"state":"member","incarnation":17,"leader":%s,"leaseEndsBoottimeNanos":%d,"leaseRemainingMillis":600000,"clock":"boottime"}""".formatted(leads.get(), ends).getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(exchange.getRequestMethod().equals("GET") ? 200 : 405, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        agent.start();
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        Lease.Listener listener = new Lease.Listener() {
            @Override
            public void gained(long token) {
                calls.add("gained " + token);
            }

            @Override
            public void lost(long token) {
                calls.add("lost " + token);
            }
        };
        try (Lease lease =
                Lease.of(URI.create("http://127.0.0.1:" + agent.getAddress().getPort()), listener)) {
            assertThat(calls.poll(10, TimeUnit.SECONDS)).isEqualTo("gained 17");
            assertThat(lease.leadership()).contains(17L);

            leads.set(false);

            assertThat(calls.poll(10, TimeUnit.SECONDS)).isEqualTo("lost 17");
            assertThat(lease.leadership()).isEmpty();
            assertThat(lease.isValid()).isTrue();
        } finally {
            agent.stop(0);
        }
    }
}
