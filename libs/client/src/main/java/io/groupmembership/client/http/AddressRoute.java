package io.groupmembership.client.http;

import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;

/**
 * How to reach one of a name's other {@link NodeAddresses}. The JDK connects only to the first address of a URL, and
 * always takes the Host header from that URL.
 *
 * @param needsCheck whether requests may reach a reverse proxy's default host instead of a node
 */
record AddressRoute(HttpClient client, String baseUrl, AtomicBoolean needsCheck) {
    static AddressRoute of(URI server, HttpClient original) {
        String name = server.getHost();
        String address = server.getFragment();
        int port = server.getPort();
        String portAndPath = (port < 0 ? "" : ":" + port) + server.getRawPath();
        HttpClient.Builder builder =
                HttpClientTransport.clientBuilder().sslContext(NamedPeerContext.of(original.sslContext(), name));
        original.connectTimeout().ifPresent(builder::connectTimeout);
        original.executor().ifPresent(builder::executor);
        if (server.getScheme().equalsIgnoreCase("http")) {
            original.authenticator().ifPresent(builder::authenticator);
            // a request for a proxy keeps the name, and every server must accept that form (RFC 9112, 3.2.2)
            builder.proxy(ProxySelector.of(new InetSocketAddress(address, port < 0 ? 80 : port)));
            return new AddressRoute(builder.build(), "http://" + name + portAndPath, new AtomicBoolean(false));
        }
        SSLParameters parameters = original.sslParameters();
        parameters.setServerNames(List.of(new SNIHostName(name.replaceFirst("\\.$", ""))));
        builder.proxy(HttpClient.Builder.NO_PROXY).sslParameters(parameters);
        String host = address.contains(":") ? "[" + address + "]" : address;
        return new AddressRoute(builder.build(), "https://" + host + portAndPath, new AtomicBoolean(true));
    }
}
