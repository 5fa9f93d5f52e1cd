package io.groupmembership.operator.node;

import io.groupmembership.client.http.HttpClientTransport;
import io.groupmembership.operator.connection.WriteGate;
import io.groupmembership.protocol.HostPort;
import java.net.URI;
import java.net.http.HttpClient;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * The client for the nodes of one cluster.
 *
 * @param scheme the scheme of the nodes' URLs: http or https
 */
public record NodeHttpClient(HttpClient client, String scheme) implements AutoCloseable {
    public static NodeHttpClient plain() {
        return new NodeHttpClient(HttpClientTransport.clientBuilder().build(), "http");
    }

    /** @param context verifies the nodes' certificates, and has the client's own */
    public static NodeHttpClient tls(SSLContext context) {
        SSLParameters parameters = new SSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        return new NodeHttpClient(
                HttpClientTransport.clientBuilder()
                        .sslContext(context)
                        .sslParameters(parameters)
                        .build(),
                "https");
    }

    public NodeHttpClient behind(WriteGate gate) {
        return new NodeHttpClient(gate.guard(client), scheme);
    }

    /** The base URL of a node's port. */
    public URI node(String address, int port) {
        return URI.create(scheme + "://" + new HostPort(address, port));
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
