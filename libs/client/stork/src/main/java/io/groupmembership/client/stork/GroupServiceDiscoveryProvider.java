package io.groupmembership.client.stork;

import io.groupmembership.client.MembershipClient;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.config.ServiceConfig;
import io.smallrye.stork.api.config.ServiceDiscoveryAttribute;
import io.smallrye.stork.api.config.ServiceDiscoveryType;
import io.smallrye.stork.spi.ServiceDiscoveryProvider;
import io.smallrye.stork.spi.StorkInfrastructure;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Makes the members of a group the instances of a service:
 *
 * <pre>
 * quarkus.stork.payments.service-discovery.type=groupmembership
 * quarkus.stork.payments.service-discovery.servers=http://127.0.0.1:7701,http://127.0.0.1:7702
 * </pre>
 *
 * <p>In a pod with a sidecar, the type is enough.
 */
@ServiceDiscoveryType("groupmembership")
@ServiceDiscoveryAttribute(
        name = "servers",
        description = "URLs of the nodes, separated by commas (default: the environment, or the agent)")
@ServiceDiscoveryAttribute(name = "agent", description = "The URL of this process's agent")
@ServiceDiscoveryAttribute(name = "ca", description = "The file with the CAs of the nodes (PEM)")
@ServiceDiscoveryAttribute(name = "certificate", description = "The file with the client certificate (PEM)")
@ServiceDiscoveryAttribute(name = "key", description = "The file with its private key (PEM)")
@ServiceDiscoveryAttribute(name = "token-file", description = "The file with a bearer token")
@ServiceDiscoveryAttribute(name = "group", description = "The group (default: the name of the service)")
@ServiceDiscoveryAttribute(
        name = "namespace",
        description = "The group's namespace. Without servers, the default is that of the environment or the agent",
        defaultValue = "default")
@ServiceDiscoveryAttribute(
        name = "secure",
        description = "Whether the members use TLS: true or false",
        defaultValue = "false")
public final class GroupServiceDiscoveryProvider implements ServiceDiscoveryProvider<GroupmembershipConfiguration> {
    @Override
    public ServiceDiscovery createServiceDiscovery(
            GroupmembershipConfiguration configuration,
            String serviceName,
            ServiceConfig serviceConfig,
            StorkInfrastructure infrastructure) {
        String group = configuration.getGroup() == null ? serviceName : configuration.getGroup();
        String secure = configuration.getSecure();
        if (!secure.equalsIgnoreCase("true") && !secure.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException("secure: must be true or false");
        }
        MembershipClient client = MembershipClient.builder()
                .servers(configuration.getServers())
                .agent(configuration.getAgent())
                // without its default, which would replace the agent's
                .namespace(configuration.parameters().get("namespace"))
                .ca(path(configuration.getCa()))
                .certificate(path(configuration.getCertificate()), path(configuration.getKey()))
                .tokenFile(path(configuration.getTokenFile()))
                .build();
        return new GroupServiceDiscovery(client.watch(group), Boolean.parseBoolean(secure));
    }

    private static @Nullable Path path(@Nullable String text) {
        return text == null ? null : Path.of(text);
    }
}
