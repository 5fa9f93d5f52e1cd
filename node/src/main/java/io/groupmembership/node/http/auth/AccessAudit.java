package io.groupmembership.node.http.auth;

import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.ResourceAttributes;
import io.groupmembership.node.access.TrustedProxies;
import io.groupmembership.node.http.request.RequestId;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.output.QueuedOutput;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs refused requests and changes, with the caller: one line of JSON each, in the log category "audit". Allowed reads
 * are not logged, and tokens never are.
 */
@ApplicationScoped
public class AccessAudit {
    private static final Logger AUDIT = LoggerFactory.getLogger("audit");
    private static final int MAX_CHARACTERS = 512;

    private final MeterRegistry metrics;
    private final TrustedProxies proxies;

    AccessAudit(MeterRegistry metrics, TrustedProxies proxies) {
        this.metrics = metrics;
        this.proxies = proxies;
    }

    public void logAllowed(RoutingContext http, Caller caller, ResourceAttributes wanted, String reason) {
        if (wanted.isWrite()) {
            QueuedOutput.audit(() -> write(http, caller, wanted, "allow", reason));
        }
    }

    /**
     * Logs and counts a refused request.
     *
     * @param kind the value of the metric's tag "reason"
     */
    public void logDenied(RoutingContext http, Caller caller, ResourceAttributes wanted, String kind, String reason) {
        Counter.builder("gm.access.denied")
                .description("Requests that were denied")
                .tag("reason", kind)
                .register(metrics)
                .increment();
        write(http, caller, wanted, "deny", reason);
    }

    private void write(RoutingContext http, Caller caller, ResourceAttributes wanted, String decision, String reason) {
        if (!AUDIT.isInfoEnabled()) {
            return;
        }
        Map<String, String> line = new LinkedHashMap<>();
        line.put("time", Instant.now().toString());
        line.put("caller", caller.user());
        caller.pod().ifPresent(pod -> line.put("pod", pod.namespace() + "/" + pod.name()));
        line.put("verb", wanted.verb());
        line.put("resource", wanted.resource());
        line.put("namespace", wanted.namespace());
        line.put("name", wanted.name());
        line.put("decision", decision);
        line.put("reason", reason);
        String remote = remote(http);
        line.put("remote", remote);
        if (!remote.equals(peer(http))) {
            line.put("proxy", peer(http));
        }
        line.put("requestId", RequestId.of(http));
        line.replaceAll((field, text) -> text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS));
        AUDIT.info("{}", new String(StrictJson.write(line), StandardCharsets.UTF_8));
    }

    /** Returns the client's IP address, even if the client is behind trusted proxies. */
    public String remote(RoutingContext http) {
        return proxies.client(peer(http), http.request().headers().getAll("X-Forwarded-For"));
    }

    private static String peer(RoutingContext http) {
        return Optional.ofNullable(http.request().remoteAddress())
                .map(SocketAddress::hostAddress)
                .orElse("unknown");
    }
}
