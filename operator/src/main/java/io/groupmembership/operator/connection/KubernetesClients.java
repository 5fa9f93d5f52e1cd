package io.groupmembership.operator.connection;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.groupmembership.crds.ApiGroup;
import java.net.http.HttpClient;
import java.util.concurrent.TimeUnit;

/** Creates the client for the API server, for the controller and the webhook alike. */
public final class KubernetesClients {
    private static final int REQUEST_MILLIS = 15_000;

    /** Half of the time that the leader has to renew its lease, so that it can try again on a new connection. */
    private static final int LEASE_REQUEST_MILLIS = 5_000;

    private KubernetesClients() {}

    /** @param server the API server's address, and the credentials */
    public static KubernetesClient create(Config server, WriteGate gate) {
        Config config = new ConfigBuilder(server)
                .withRequestTimeout(REQUEST_MILLIS)
                .withConnectionTimeout(REQUEST_MILLIS)
                // the part before the slash becomes the field manager of created and updated objects
                .withUserAgent(ApiGroup.OPERATOR + "/" + ApiGroup.VERSION)
                .build();
        if (config.getNoProxy() != null) {
            config.setNoProxy(NoProxy.normalize(config.getNoProxy()));
        }
        return new KubernetesClientBuilder()
                .withConfig(config)
                .withHttpClientFactory(new ReconnectingFactory(gate))
                .withHttpClientBuilderConsumer(http -> http.addOrReplaceInterceptor("lease", new LeaseTimeout()))
                .build();
    }

    private static final class ReconnectingFactory extends JdkHttpClientFactory {
        private final WriteGate gate;

        ReconnectingFactory(WriteGate gate) {
            this.gate = gate;
        }

        @Override
        protected HttpClient.Builder createNewHttpClientBuilder() {
            return ReconnectingClient.builder(super.createNewHttpClientBuilder(), gate);
        }
    }

    private static final class LeaseTimeout implements Interceptor {
        @Override
        public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
            if (builder instanceof HttpRequest.Builder call
                    && request.uri().getPath().contains("/apis/coordination.k8s.io/")) {
                call.timeout(LEASE_REQUEST_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }
}
