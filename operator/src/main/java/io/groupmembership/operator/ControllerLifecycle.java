package io.groupmembership.operator;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.operator.certificate.WebhookCertificates;
import io.groupmembership.operator.cluster.ClusterReconciler;
import io.groupmembership.operator.connection.WriteGate;
import io.groupmembership.operator.kubernetes.RequiredVersion;
import io.groupmembership.operator.settings.BareDurations;
import io.groupmembership.operator.settings.OperatorSettings;
import io.javaoperatorsdk.operator.Operator;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops the controller. */
@ApplicationScoped
public class ControllerLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerLifecycle.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    // exit codes
    private static final int EXIT_LEAD_LOST = 1;
    private static final int EXIT_KUBERNETES_TOO_OLD = 2;

    private final KubernetesClient kubernetes;
    private final OperatorSettings settings;
    private final ClusterReconciler clusters;
    private final GroupMirrors groups;
    private final WriteGate gate;
    private final WebhookCertificates certificates;
    private final ControllerMetrics metrics;
    private final String instance;
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("gm-certificates").daemon().factory());
    private final OperatorLeaderElection leadership = new OperatorLeaderElection(
            this::onLeadAcquired, () -> Runtime.getRuntime().halt(EXIT_LEAD_LOST));
    private @Nullable Operator operator;

    ControllerLifecycle(
            KubernetesClient kubernetes,
            OperatorSettings settings,
            ClusterReconciler clusters,
            GroupMirrors groups,
            WriteGate gate,
            MeterRegistry meters,
            @ConfigProperty(name = "pod.name") Optional<String> podName) {
        this.kubernetes = kubernetes;
        this.settings = settings;
        this.clusters = clusters;
        this.groups = groups;
        this.gate = gate;
        this.certificates = WebhookCertificates.of(
                kubernetes, settings.systemNamespace(), settings.certificateTimes(), InstantSource.system());
        this.metrics = new ControllerMetrics(meters);
        this.instance =
                podName.orElseGet(() -> "operator-" + ProcessHandle.current().pid());
    }

    void start(@Observes StartupEvent event) {
        BareDurations.refuse(ConfigProvider.getConfig());
        executor.execute(this::checkVersion);
        if (settings.role() != OperatorSettings.Role.CONTROLLER) {
            return;
        }
        metrics.register();
        groups.startCaches();
        Operator started = new Operator(configuration -> configuration
                .withKubernetesClient(kubernetes)
                .withCloseClientOnStop(false)
                .withMetrics(metrics)
                .withReconciliationTerminationTimeout(STOP_TIMEOUT)
                .withLeaderElectionConfiguration(
                        leadership.election(kubernetes, settings.systemNamespace(), instance)));
        Set<String> namespaces = settings.watched().ofClusters().names();
        started.register(clusters, controller -> {
            if (!namespaces.isEmpty()) {
                controller.settingNamespaces(namespaces);
            }
        });
        started.start();
        operator = started;
    }

    private void checkVersion() {
        try {
            RequiredVersion.refusal(kubernetes).ifPresent(refusal -> {
                LOG.error(refusal);
                Quarkus.asyncExit(EXIT_KUBERNETES_TOO_OLD);
            });
        } catch (KubernetesClientException e) {
            LOG.debug("can't read the version of Kubernetes: {}", e.getMessage());
        }
    }

    private void onLeadAcquired() {
        metrics.onLeadAcquired();
        groups.startSweeps();
        executor.execute(this::reconcileCertificates);
    }

    private void reconcileCertificates() {
        Duration delay = RETRY_DELAY;
        try {
            delay = certificates.reconcile();
        } catch (KubernetesClientException e) {
            LOG.warn("can't maintain the webhook's certificates: {}", e.getMessage());
        } catch (RuntimeException | Error e) {
            LOG.warn("can't maintain the webhook's certificates", e);
        }
        var _ = executor.schedule(this::reconcileCertificates, Math.max(1, delay.toMillis()), TimeUnit.MILLISECONDS);
    }

    void stop(@Observes ShutdownEvent event) throws InterruptedException {
        if (operator != null) {
            leadership.handOver(kubernetes, settings.systemNamespace(), instance, gate);
            operator.stop();
            groups.stop();
        }
        executor.shutdownNow();
    }

    /** Whether all of the controller's watches are running. */
    boolean isHealthy() {
        return operator == null || operator.getRuntimeInfo().allEventSourcesAreHealthy();
    }
}
