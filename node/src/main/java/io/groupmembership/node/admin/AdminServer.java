package io.groupmembership.node.admin;

import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.tls.NodeTls;
import io.groupmembership.protocol.HostPort;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Listens on the node's admin port, which is separate from the clients' port. */
@ApplicationScoped
class AdminServer {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);
    private static final int IDLE_SECONDS = 120;
    private static final int HEADER_BYTES = 16 * 1024;

    private final Vertx vertx;
    private final NodeIdentity identity;
    private final AdminRoutes routes;
    private final NodeTls tls;
    private @Nullable HttpServer server;

    AdminServer(Vertx vertx, NodeIdentity identity, AdminRoutes routes, NodeTls tls) {
        this.vertx = vertx;
        this.identity = identity;
        this.routes = routes;
        this.tls = tls;
    }

    /** Opens the port. A node that can't listen does not start; the exception names the port. */
    void start(@Observes StartupEvent event) {
        HostPort at = new HostPort(identity.bind(), identity.self().adminPort());
        HttpServerOptions options = new HttpServerOptions()
                .setHost(at.host())
                .setPort(at.port())
                .setIdleTimeout(IDLE_SECONDS)
                .setHttp2ClearTextEnabled(false)
                .setMaxHeaderSize(HEADER_BYTES);
        tls.applyForAdministrators(options);
        try {
            server = await(vertx.createHttpServer(options)
                    .requestHandler(routes.router(vertx))
                    .listen());
        } catch (CompletionException e) {
            String reason = e.getCause() == null ? e.getMessage() : e.getCause().getMessage();
            throw new InvalidSetupException("the admin port " + at + " can't be opened (" + reason
                    + "): stop the program that listens there, or give the node other ports");
        }
    }

    private static <T> T await(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }

    void stop(@Observes ShutdownEvent event) {
        if (server != null) {
            server.close()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .completeOnTimeout(null, STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
