package io.groupmembership.client;

import io.groupmembership.client.http.HttpClientTransport;
import io.groupmembership.protocol.SavedText;
import io.groupmembership.protocol.ServerUrls;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.SmallFile;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.protocol.tls.UnreadableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link MembershipClient}. Null leaves a setting unset.
 *
 * <ol>
 *   <li>If {@code servers} is set, the client asks these nodes.
 *   <li>Otherwise, if {@code agent} is set, it asks that agent.
 *   <li>Otherwise, unset settings come from the environment: {@code GM_SERVER}, {@code GM_NAMESPACE}, {@code GM_CA},
 *       {@code GM_CERTIFICATE}, {@code GM_KEY} and {@code GM_TOKEN_FILE}. Without {@code GM_SERVER}, the client asks the
 *       agent at {@code GM_AGENT}, by default {@code http://127.0.0.1:7117}.
 * </ol>
 *
 * <p>The client reloads its files when they change.
 */
public final class ClientBuilder {
    private static final URI SIDECAR = URI.create("http://127.0.0.1:7117");

    private enum Setting {
        SERVERS("servers", "GM_SERVER"),
        AGENT("agent", "GM_AGENT"),
        NAMESPACE("namespace", "GM_NAMESPACE"),
        CA("ca", "GM_CA"),
        CERTIFICATE("certificate", "GM_CERTIFICATE"),
        KEY("key", "GM_KEY"),
        TOKEN_FILE("token-file", "GM_TOKEN_FILE");

        final String word;
        final String variable;

        Setting(String word, String variable) {
            this.word = word;
            this.variable = variable;
        }
    }

    private final Map<String, String> environment;
    private final Map<Setting, String> given = new HashMap<>();
    private Duration timeout = Servers.DEFAULT_TIMEOUT;

    ClientBuilder(Map<String, String> environment) {
        this.environment = environment;
    }

    /** The nodes, separated by commas: URLs, or {@code host:port}, which means TLS if there is a CA or a token. */
    public ClientBuilder servers(@Nullable String urls) {
        return set(Setting.SERVERS, urls);
    }

    public ClientBuilder servers(@Nullable List<URI> urls) {
        return servers(urls == null ? null : urls.stream().map(URI::toString).collect(Collectors.joining(",")));
    }

    /**
     * The local API of this process's agent. A lease needs it, also if there are servers. In a pod, the default is the
     * sidecar.
     */
    public ClientBuilder agent(@Nullable String url) {
        return set(Setting.AGENT, url);
    }

    /** Sets the namespace. The default is that of the agent, or {@code default} if the client asks the nodes. */
    public ClientBuilder namespace(@Nullable String namespace) {
        return set(Setting.NAMESPACE, namespace);
    }

    /** The CAs to trust (PEM); by default those of the Java runtime. No server may then have {@code http://}. */
    public ClientBuilder ca(@Nullable Path file) {
        return set(Setting.CA, file);
    }

    /** The client certificate (PEM), and its private key (PEM, not encrypted). */
    public ClientBuilder certificate(@Nullable Path certificate, @Nullable Path key) {
        return set(Setting.CERTIFICATE, certificate).set(Setting.KEY, key);
    }

    /** Contains a bearer token. */
    public ClientBuilder tokenFile(@Nullable Path file) {
        return set(Setting.TOKEN_FILE, file);
    }

    /** Sets the timeout for one call, with all its attempts; 10 s by default. */
    public ClientBuilder timeout(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("timeout must be positive");
        }
        this.timeout = timeout;
        return this;
    }

    private ClientBuilder set(Setting setting, @Nullable Object value) {
        given.remove(setting);
        if (value != null && !value.toString().isBlank()) {
            given.put(setting, value.toString());
        }
        return this;
    }

    /**
     * Reads the files, but calls no server.
     *
     * @throws IllegalArgumentException if a setting is invalid; the message names it
     */
    public MembershipClient build() {
        Optional<URI> agent = value(Setting.AGENT).map(this::agentUrl);
        Optional<String> namespace = value(Setting.NAMESPACE);
        Optional<String> urls = value(Setting.SERVERS);
        // if this process's agent has no local API, the one at the default port is another member's
        Optional<URI> presumed = environment.containsKey("GM_NO_LISTEN") ? Optional.empty() : Optional.of(SIDECAR);
        if (urls.isPresent()) {
            Servers nodes = Servers.of(nodeUrls(urls.get()), http(), token());
            // a member leads whether or not its application listens, so a pod must find its sidecar
            boolean inPod = environment.containsKey("KUBERNETES_SERVICE_HOST");
            Optional<URI> own = agent.or(() -> inPod ? presumed : Optional.empty());
            return new MembershipClient(nodes, own, Optional.of(namespace.orElse("default")), timeout);
        }
        for (Setting setting : List.of(Setting.CA, Setting.CERTIFICATE, Setting.KEY, Setting.TOKEN_FILE)) {
            if (given.containsKey(setting)) {
                throw invalid(setting, "requires servers: an agent uses its own credentials");
            }
        }
        return new MembershipClient(
                Servers.ofAgent(agent.orElse(SIDECAR)), agent.or(() -> presumed), namespace, timeout);
    }

    /** The environment describes one cluster. Its credentials must not go to servers that were set here. */
    private Optional<String> value(Setting setting) {
        boolean inherits =
                setting == Setting.AGENT || !(given.containsKey(Setting.SERVERS) || given.containsKey(Setting.AGENT));
        return Optional.ofNullable(given.get(setting))
                .or(() -> Optional.ofNullable(environment.get(setting.variable))
                        .filter(text -> inherits && !text.isBlank()));
    }

    private IllegalArgumentException invalid(Setting setting, @Nullable String problem) {
        return new IllegalArgumentException(
                (given.containsKey(setting) ? setting.word : setting.variable) + ": " + problem);
    }

    private URI agentUrl(String text) {
        List<URI> urls = parse(Setting.AGENT, text, false, false);
        if (urls.size() > 1) {
            throw invalid(Setting.AGENT, "must be one URL");
        }
        return urls.get(0);
    }

    private List<URI> nodeUrls(String text) {
        return parse(
                Setting.SERVERS,
                text,
                value(Setting.CA).isPresent(),
                value(Setting.TOKEN_FILE).isPresent());
    }

    private List<URI> parse(Setting setting, String text, boolean hasCa, boolean hasToken) {
        try {
            return ServerUrls.parseEach(text, hasCa, hasToken).stream()
                    .map(url -> URI.create(url.toString()))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw invalid(setting, e.getMessage());
        }
    }

    private HttpClient http() {
        Optional<Path> certificate = value(Setting.CERTIFICATE).map(Path::of);
        Optional<Path> key = value(Setting.KEY).map(Path::of);
        Optional<Path> ca = value(Setting.CA).map(Path::of);
        if (certificate.isEmpty() && key.isPresent()) {
            throw invalid(Setting.KEY, "requires a certificate");
        }
        if (certificate.isPresent() && (key.isEmpty() || ca.isEmpty())) {
            throw invalid(Setting.CERTIFICATE, "requires a key and a CA");
        }
        HttpClient.Builder http = HttpClientTransport.clientBuilder();
        if (ca.isPresent()) {
            try {
                http.sslContext(ReloadingTls.of(new TlsFiles(ca.get(), certificate, key))
                                .sslContext())
                        .sslParameters(ReloadingTls.limited(new SSLParameters()));
            } catch (TlsException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }
        return http.build();
    }

    private Supplier<Optional<String>> token() {
        Optional<Path> file = value(Setting.TOKEN_FILE).map(Path::of);
        Supplier<Optional<String>> token = () -> file.map(ClientBuilder::readToken);
        try {
            var unused = token.get();
        } catch (UncheckedIOException e) {
            throw invalid(Setting.TOKEN_FILE, e.getMessage());
        }
        return token;
    }

    private static String readToken(Path file) {
        try {
            return SavedText.token(SmallFile.read(file, SmallFile.MOST_TOKEN_KIB));
        } catch (IOException e) {
            throw new UncheckedIOException(file + ": " + UnreadableFile.reason(e), e);
        }
    }
}
