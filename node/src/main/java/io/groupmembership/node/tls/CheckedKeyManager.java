package io.groupmembership.node.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Presents the certificate in the files, with one exception: if the other nodes would refuse it, the previous one stays
 * in use for as long as they accept that. Thread-safe.
 */
final class CheckedKeyManager extends X509ExtendedKeyManager {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedKeyManager.class);
    private static final List<String> KEY_TYPES = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS", "DSA", "XDH");

    /** @param alias changes whenever the files do */
    private record Identity(String alias, List<X509Certificate> chain, PrivateKey key) {}

    private final X509KeyManager files;
    private final PeerAcceptance peers;
    private final InstantSource clock;
    private volatile Identity loaded;
    private volatile Identity inUse;

    /** This is kept for the handshakes that began with it. */
    private volatile Identity replaced;

    private volatile Optional<String> warning = Optional.empty();

    CheckedKeyManager(X509KeyManager files, PeerAcceptance peers, InstantSource clock) {
        this.files = files;
        this.peers = peers;
        this.clock = clock;
        this.loaded = load(aliasOfFiles());
        this.inUse = loaded;
        this.replaced = loaded;
        this.warning = peers.refusalReason(loaded.chain, clock.instant()).map(reason -> warning(reason, false));
    }

    private String aliasOfFiles() {
        return KEY_TYPES.stream()
                .flatMap(type -> Stream.ofNullable(files.chooseServerAlias(type, null, null)))
                .findFirst()
                .orElseThrow();
    }

    private Identity load(String alias) {
        return new Identity(
                alias,
                List.of(Objects.requireNonNull(files.getCertificateChain(alias))),
                Objects.requireNonNull(files.getPrivateKey(alias)));
    }

    /** Decides again which certificate to present. Call this regularly, because certificates expire. */
    synchronized void refresh() {
        loaded = load(aliasOfFiles());
        Instant now = clock.instant();
        Optional<String> refusal = peers.refusalReason(loaded.chain, now);
        boolean keepsPrevious =
                refusal.isPresent() && peers.refusalReason(inUse.chain, now).isEmpty();
        if (!keepsPrevious && !inUse.alias.equals(loaded.alias)) {
            replaced = inUse;
            inUse = loaded;
        }
        Optional<String> current = refusal.map(reason -> warning(reason, keepsPrevious));
        if (!current.equals(warning)) {
            current.ifPresent(LOG::warn);
        }
        warning = current;
    }

    private static String warning(String reason, boolean keepsPrevious) {
        return "the other nodes would refuse the certificate in gm.tls-dir, because it " + reason
                + (keepsPrevious
                        ? ": replace it. The previous one stays in use until it expires, or until this node restarts"
                        : ": replace it now. It is in use, so new connections between the nodes fail");
    }

    Optional<String> warning() {
        return warning;
    }

    X509Certificate certificate() {
        return current().chain.getFirst();
    }

    private Identity current() {
        if (!aliasOfFiles().equals(loaded.alias)) {
            refresh();
        }
        return inUse;
    }

    private @Nullable String alias(String... keyTypes) {
        Identity identity = current();
        String algorithm = identity.key.getAlgorithm();
        return Stream.of(keyTypes).anyMatch(type -> type.equals(algorithm) || type.startsWith(algorithm + "_"))
                ? identity.alias
                : null;
    }

    private Optional<Identity> identity(@Nullable String alias) {
        return Stream.of(inUse, replaced).filter(one -> one.alias.equals(alias)).findFirst();
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(@Nullable String alias) {
        return identity(alias)
                .map(one -> one.chain.toArray(X509Certificate[]::new))
                .orElse(null);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(@Nullable String alias) {
        return identity(alias).map(Identity::key).orElse(null);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return alias(types);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return alias(type);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return alias(types);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return alias(type);
    }

    @Override
    public String @Nullable [] getClientAliases(String type, Principal @Nullable [] issuers) {
        return getServerAliases(type, issuers);
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
        String alias = alias(type);
        return alias == null ? null : new String[] {alias};
    }
}
