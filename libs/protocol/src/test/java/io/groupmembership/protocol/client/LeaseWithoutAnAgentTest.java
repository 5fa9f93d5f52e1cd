package io.groupmembership.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LeaseWithoutAnAgentTest {
    @Test
    void aWrongAddressIsLoggedAndNoTaskRuns() throws Exception {
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.start();
        URI url = URI.create("http://127.0.0.1:" + other.getAddress().getPort());
        BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        Logger logger = Logger.getLogger(Lease.class.getName());
        logger.setFilter(entry -> messages.add(entry.getMessage()));
        try (Lease lease = Lease.of(url, Lease.Listener.NONE);
                Lease withoutListener = Lease.of(url)) {
            assertThat(messages.poll(30, TimeUnit.SECONDS)).contains(url.toString(), "is this the local API");
            assertThat(lease.runIfLeader(_ -> fail("it has run"))).isFalse();
            assertThatThrownBy(() -> withoutListener.runIfLeader(_ -> {})).hasMessageContaining("Listener.NONE");
        } finally {
            logger.setFilter(null);
            other.stop(0);
        }
    }
}
