package io.groupmembership.e2e.chaos;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.testing.TlsContexts;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;

/**
 * Gives the nodes of a rig host names and TLS. The certificates have no IP addresses, so a process that connects to a
 * remembered address must still know the name. As on Kubernetes, they share a wildcard name, so TLS does not tell one
 * node from another.
 *
 * @param client an administrator's client for the test itself, which connects by address and checks the rig's domain
 */
record NamedHosts(NameServers dns, Path directory, HttpClient client) {
    private static final Duration LIFETIME = Duration.ofDays(365);
    private static final String ADMIN = "admin";

    static NamedHosts create(Network network, Path directory) throws IOException {
        // a fault may set a node's clock back
        Instant yesterday = Instant.now().minus(Duration.ofDays(1));
        CertificateAuthority ca = CertificateAuthority.create("rig", LIFETIME, yesterday);
        for (int place = 1; place <= ChaosCluster.PLACES; place++) {
            String name = NameServers.name(place);
            List<String> names = List.of("*." + NameServers.DOMAIN, NameServers.DOMAIN);
            CertificateRequest request = CertificateRequest.node("node-" + place, names, List.of(), LIFETIME);
            write(directory.resolve(name), ca, ca.issue(request, yesterday));
        }
        KeyedCertificate admin = ca.issue(
                CertificateRequest.client(ADMIN, List.of(CertificateRequest.ADMINISTRATORS), LIFETIME), yesterday);
        write(directory.resolve(ADMIN), ca, admin);
        return new NamedHosts(NameServers.start(network, directory), directory, newClient(ca, admin));
    }

    private static void write(Path directory, CertificateAuthority ca, KeyedCertificate issued) throws IOException {
        Files.createDirectory(directory);
        Files.writeString(directory.resolve("ca.crt"), ca.keyed().certificatePem());
        Files.writeString(directory.resolve("tls.crt"), issued.certificatePem());
        Path key = Files.writeString(directory.resolve("tls.key"), issued.keyPem());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    }

    private static HttpClient newClient(CertificateAuthority ca, KeyedCertificate admin) throws IOException {
        SSLParameters parameters = new SSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(NameServers.DOMAIN)));
        try {
            return HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(Duration.ofSeconds(10))
                    .sslContext(TlsContexts.of(admin.key(), admin.certificate(), ca.certificate()))
                    .sslParameters(parameters)
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    Path tlsDirectory(int place) {
        return directory.resolve(NameServers.name(place));
    }

    /** Runs the agent, gm or Java client that follows with the rig's name servers, as an administrator. */
    List<String> clientPrefix() {
        Path files = directory.resolve(ADMIN);
        List<String> words = new ArrayList<>(dns.commandPrefix());
        words.add("env");
        words.add("GM_CA=" + files.resolve("ca.crt"));
        words.add("GM_CERTIFICATE=" + files.resolve("tls.crt"));
        words.add("GM_KEY=" + files.resolve("tls.key"));
        return words;
    }

    /** Returns the value of {@code --server}. */
    static String servers(List<ChaosNode> nodes) {
        return nodes.stream()
                .map(node -> "https://" + NameServers.name(node.place) + ":"
                        + ChaosNode.ports().http())
                .collect(Collectors.joining(","));
    }
}
