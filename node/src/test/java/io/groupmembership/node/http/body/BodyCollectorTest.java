package io.groupmembership.node.http.body;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.node.api.RawHttp;
import io.groupmembership.node.http.memory.FairQuota;
import io.groupmembership.node.http.response.ResponseCleanup;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BodyCollectorTest {
    private static final int BYTES = 100_000;

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close();
    }

    @Test
    void aBodyThatTricklesTimesOutAndLosesItsConnection() throws Exception {
        CompletableFuture<Integer> status = new CompletableFuture<>();
        Router router = Router.router(vertx);
        router.route().handler(http -> {
            ResponseCleanup.onEnd(http, () -> status.complete(http.response().getStatusCode()));
            BodyCollector.reserve(http, new FairQuota(10 * BYTES), BYTES);
        });
        BodyCollector.collect(router.route(), BYTES, Duration.ofSeconds(1));
        int port = vertx.createHttpServer()
                .requestHandler(router)
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(1, TimeUnit.MINUTES)
                .actualPort();

        try (Socket socket = RawHttp.send(port, "POST / HTTP/1.1\nContent-Length: " + BYTES)) {
            await("the connection is closed").until(() -> isClosedAfterAnotherByte(socket));
        }

        assertThat(status).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(408);
    }

    private static boolean isClosedAfterAnotherByte(Socket socket) throws IOException {
        socket.setSoTimeout(100);
        try {
            socket.getOutputStream().write('a');
            return socket.getInputStream().read(new byte[1024]) < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
