package io.groupmembership.node;

import io.groupmembership.node.http.connection.ConnectionLimiter;
import io.groupmembership.node.raft.ratis.RaftConnections;
import io.groupmembership.node.tls.DroppedAuthorities;
import io.groupmembership.node.tls.NodeCertificates;
import io.groupmembership.node.tls.NodeTls;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads this node's certificates while the node runs, even without connections, and warns before they expire. It ends
 * the connections whose CA is no longer trusted.
 */
@ApplicationScoped
class CertificateReloader {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateReloader.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final Duration WARNING_INTERVAL = Duration.ofHours(1);

    private String lastWarning = "";
    private Instant warnedAt = Instant.EPOCH;

    void onStart(@Observes StartupEvent start, Vertx vertx, NodeTls tls) {
        tls.reloading().ifPresent(reloading -> {
            warnIfExpiring(reloading);
            DroppedAuthorities dropped = reloading.droppedAuthorities();
            vertx.setPeriodic(
                    PERIOD.toMillis(),
                    _ -> vertx.executeBlocking(() -> {
                        tls.refresh();
                        dropped.check().ifPresent(isUntrusted -> {
                            LOG.info(
                                    "ca.crt has changed, so connections with a certificate that is no longer trusted are closed");
                            ConnectionLimiter.closeIf(vertx, isUntrusted);
                            RaftConnections.closeIf(isUntrusted);
                        });
                        warnIfExpiring(reloading);
                        return true;
                    }));
        });
    }

    private synchronized void warnIfExpiring(NodeCertificates tls) {
        Instant now = Instant.now();
        tls.life()
                .warning(now)
                .filter(warning -> !warning.equals(lastWarning) || now.isAfter(warnedAt.plus(WARNING_INTERVAL)))
                .ifPresent(warning -> {
                    lastWarning = warning;
                    warnedAt = now;
                    LOG.warn("this node's certificate {}: renew it, for example with gm certs renew", warning);
                });
    }
}
