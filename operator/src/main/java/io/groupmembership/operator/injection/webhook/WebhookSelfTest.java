package io.groupmembership.operator.injection.webhook;

import io.fabric8.kubernetes.api.model.admission.v1.AdmissionResponse;
import io.fabric8.kubernetes.api.model.admission.v1.AdmissionReview;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Sends a built-in pod to this webhook's own TLS port. The first handshake and the first injection load so many classes
 * that, on a busy machine, the API server would give up on a real pod.
 */
final class WebhookSelfTest {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final String REVIEW = """
            {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": {
              "uid": "self-test", "namespace": "self-test", "operation": "CREATE", "resource": {"resource": "pods"},
              "object": {
                "apiVersion": "v1", "kind": "Pod",
                "metadata": {
                  "labels": {"groupmembership.io/group": "self-test"},
                  "annotations": {"groupmembership.io/run": "while-leader"}},
                "spec": {"containers": [{
                  "name": "app", "command": ["app"], "resources": {"limits": {"cpu": "1"}},
                  "readinessProbe": {"httpGet": {"port": 8080}}}]}}}}
            """;

    private final IntSupplier port;
    private final TlsConfigurationRegistry certificates;
    private final KubernetesSerialization json;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile Optional<String> failure = Optional.of("the built-in pod is not injected yet");

    WebhookSelfTest(IntSupplier port, TlsConfigurationRegistry certificates, KubernetesClient kubernetes) {
        this.port = port;
        this.certificates = certificates;
        this.json = kubernetes.getKubernetesSerialization();
    }

    /** Runs the test, unless it has passed or is running. Returns why it has not passed. */
    Optional<String> failure() {
        if (failure.isPresent() && running.compareAndSet(false, true)) {
            try {
                inject();
                failure = Optional.empty();
            } catch (IOException | GeneralSecurityException e) {
                failure = Optional.of("can't inject the built-in pod: " + e);
            } finally {
                running.set(false);
            }
        }
        return failure;
    }

    private void inject() throws IOException, GeneralSecurityException {
        // this also prepares the Kubernetes client, which reads the group's other pods for a real one
        String review = json.asJson(json.unmarshal(REVIEW, AdmissionReview.class));
        URI url = URI.create("https://127.0.0.1:" + port.getAsInt() + "/mutate/self-test");
        HttpsURLConnection call = (HttpsURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
        try {
            call.setSSLSocketFactory(trustOwnCertificate().getSocketFactory());
            // the certificate names only the Service
            call.setHostnameVerifier((host, _) -> host.equals(url.getHost()));
            call.setConnectTimeout(TIMEOUT_MILLIS);
            call.setReadTimeout(TIMEOUT_MILLIS);
            call.setRequestProperty("Content-Type", "application/json");
            call.setDoOutput(true);
            call.getOutputStream().write(review.getBytes(StandardCharsets.UTF_8));
            AdmissionResponse response =
                    json.unmarshal(call.getInputStream(), AdmissionReview.class).getResponse();
            if (response.getPatch() == null) {
                throw new IOException("the answer is " + json.asJson(response));
            }
        } finally {
            call.disconnect();
        }
    }

    private SSLContext trustOwnCertificate() throws GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(certificates
                .get("webhook")
                .map(TlsConfiguration::getKeyStore)
                .orElseThrow(() -> new GeneralSecurityException("quarkus.tls.webhook has no certificate")));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
