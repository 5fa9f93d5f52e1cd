package io.groupmembership.node.http.auth;

import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.access.AccessAuthority;
import io.groupmembership.node.access.AccessControl;
import io.groupmembership.node.access.AccessMode;
import io.groupmembership.node.access.CertificateOnlyAuthority;
import io.groupmembership.node.access.PodSource;
import io.groupmembership.node.access.PolicyFileAuthority;
import io.groupmembership.node.access.PolicyReader.PolicyException;
import io.groupmembership.node.access.RateLimiter;
import io.groupmembership.node.access.TrustedProxies;
import io.groupmembership.node.access.kubernetes.ApiServerTimeout;
import io.groupmembership.node.access.kubernetes.KubernetesAuthority;
import io.groupmembership.node.access.kubernetes.KubernetesPodSource;
import io.groupmembership.node.monitor.ProbeNetworks;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Produces the CDI beans for access control from the settings, and reloads their files while the node runs. */
@ApplicationScoped
public class AccessProducers {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    @Produces
    @Singleton
    AccessControl control(Vertx vertx, NodeSettings settings, ApiServerTimeout timeout, MeterRegistry metrics) {
        AccessMode mode = AccessMode.of(settings);
        Optional<AccessAuthority> authority = switch (mode) {
            case OPEN -> Optional.empty();
            case CERTIFICATE -> Optional.of(new CertificateOnlyAuthority());
            case POLICY ->
                Optional.of(new PolicyFileAuthority(
                        settings.policyFile()
                                .orElseThrow(() -> new PolicyException("gm.access=policy requires gm.policy-file")),
                        settings.dataDir().resolve(VolumeIdentity.POLICY_FILE_NAME)));
            case KUBERNETES -> Optional.of(kubernetes(vertx, settings, timeout, metrics));
        };
        if (!mode.hasRules()) {
            return AccessControl.withoutRateLimits(authority);
        }
        return new AccessControl(
                authority,
                new RateLimiter(positive("gm.address-rate", settings.addressRate()), System::nanoTime),
                new RateLimiter(positive("gm.caller-rate", settings.callerRate()), System::nanoTime));
    }

    /** This bean is created at startup, so that an invalid setting stops the node. */
    @Produces
    @Singleton
    @Startup
    TrustedProxies proxies(NodeSettings settings) {
        return TrustedProxies.of(settings.trustedProxies().orElse(List.of()));
    }

    @Produces
    @Singleton
    ProbeNetworks networks(NodeSettings settings) {
        try {
            return settings.probeNetworks()
                    .map(ProbeNetworks::of)
                    .orElse(AccessMode.of(settings).hasRules() ? ProbeNetworks.LOOPBACK : ProbeNetworks.ANY);
        } catch (IllegalArgumentException e) {
            throw new PolicyException(String.valueOf(e.getMessage()));
        }
    }

    @Produces
    @Singleton
    ApiServerTimeout apiServerTimeout() {
        return ApiServerTimeout.DEFAULT;
    }

    private static KubernetesAuthority kubernetes(
            Vertx vertx, NodeSettings settings, ApiServerTimeout timeout, MeterRegistry metrics) {
        KubernetesAuthority kubernetes = new KubernetesAuthority(
                vertx,
                url(settings.kubernetesUrl()),
                settings.kubernetesCredentials(),
                timeout,
                settings.allowedNamespaces(),
                System::nanoTime);
        FunctionCounter.builder("gm.access.questions", kubernetes, KubernetesAuthority::calls)
                .description("Calls of the Kubernetes API server")
                .register(metrics);
        FunctionCounter.builder("gm.access.questions.failed", kubernetes, KubernetesAuthority::failures)
                .description("Calls of the Kubernetes API server that failed or were not made")
                .register(metrics);
        return kubernetes;
    }

    /** Nodes look up members' pods even if access is open, provided that they have a service account. */
    @Produces
    @Singleton
    PodSource pods(Vertx vertx, NodeSettings settings, ApiServerTimeout timeout) {
        boolean needed = AccessMode.of(settings) == AccessMode.KUBERNETES;
        if (!needed && !Files.isReadable(settings.kubernetesCredentials().resolve("token"))) {
            return PodSource.NONE;
        }
        return new KubernetesPodSource(
                vertx,
                url(settings.kubernetesUrl()),
                settings.kubernetesCredentials(),
                timeout,
                needed,
                System::nanoTime);
    }

    private static URI url(String text) {
        try {
            URI url = URI.create(text);
            if ("https".equals(url.getScheme()) && url.getHost() != null) {
                return url;
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        throw new PolicyException("gm.kubernetes-url must be https://host:port, not '" + text + "'");
    }

    private static int positive(String name, int value) {
        if (value < 1) {
            throw new PolicyException(name + " must be 1 or more, not " + value);
        }
        return value;
    }

    void onStart(@Observes StartupEvent start, Vertx vertx, AccessControl control, PodSource pods) {
        control.authority().ifPresent(AccessAuthority::connect);
        pods.connect();
        long _ = vertx.setPeriodic(
                REFRESH_INTERVAL.toMillis(),
                _ -> vertx.executeBlocking(() -> {
                    control.authority().ifPresent(AccessAuthority::refresh);
                    pods.refresh();
                    return true;
                }));
    }
}
