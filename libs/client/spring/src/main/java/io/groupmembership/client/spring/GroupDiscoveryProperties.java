package io.groupmembership.client.spring;

import io.groupmembership.client.MembershipClient;
import io.groupmembership.protocol.ServerUrls;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;

/**
 * The properties {@code groupmembership.*}. {@link io.groupmembership.client.ClientBuilder} has their defaults.
 *
 * @param servers URLs of the nodes
 * @param namespace the namespace of the groups
 * @param secure whether the members use TLS
 * @param agent the URL of this process's agent
 * @param ca the CAs of the nodes (PEM)
 * @param certificate the client certificate (PEM)
 * @param key its private key (PEM)
 * @param tokenFile contains a bearer token
 */
@ConfigurationProperties("groupmembership")
public record GroupDiscoveryProperties(
        @Nullable List<URI> servers,
        @Nullable String namespace,
        boolean secure,
        @Nullable String agent,
        @Nullable Path ca,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path tokenFile) {
    /** Binds the servers as text, because {@code 127.0.0.1:7701} is not a URI. */
    @ConstructorBinding
    GroupDiscoveryProperties(
            String @Nullable [] servers,
            @Nullable String namespace,
            boolean secure,
            @Nullable String agent,
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Path tokenFile) {
        this(urls(servers, ca != null, tokenFile != null), namespace, secure, agent, ca, certificate, key, tokenFile);
    }

    /** Creates properties without an agent, TLS or a token. */
    public GroupDiscoveryProperties(@Nullable List<URI> servers, @Nullable String namespace, boolean secure) {
        this(servers, namespace, secure, null, null, null, null, null);
    }

    private static @Nullable List<URI> urls(String @Nullable [] servers, boolean hasCa, boolean hasToken) {
        String text = servers == null ? "" : String.join(",", servers);
        try {
            return text.isBlank()
                    ? null
                    : ServerUrls.parseEach(text, hasCa, hasToken).stream()
                            .map(url -> URI.create(url.toString()))
                            .toList();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("groupmembership.servers: " + e.getMessage());
        }
    }

    MembershipClient client() {
        return MembershipClient.builder()
                .servers(servers)
                .namespace(namespace)
                .agent(agent)
                .ca(ca)
                .certificate(certificate, key)
                .tokenFile(tokenFile)
                .build();
    }
}
