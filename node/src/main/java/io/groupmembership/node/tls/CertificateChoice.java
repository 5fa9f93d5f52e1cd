package io.groupmembership.node.tls;

import io.groupmembership.protocol.tls.MaterialVersions;
import io.groupmembership.protocol.tls.TlsMaterial;
import io.groupmembership.protocol.tls.TlsMaterialSource;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the certificate in the files, with one exception: if the other nodes would refuse it, the previous one stays
 * in use for as long as they accept that. Thread-safe.
 */
final class CertificateChoice implements TlsMaterialSource {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateChoice.class);

    private final TlsMaterialSource files;
    private final PeerAcceptance peers;
    private final InstantSource clock;
    private volatile long checkedVersion;
    private volatile MaterialVersions inUse;
    private volatile Optional<String> warning;

    CertificateChoice(TlsMaterialSource files, PeerAcceptance peers, InstantSource clock) {
        this.files = files;
        this.peers = peers;
        this.clock = clock;
        TlsMaterial loaded = files.current();
        this.checkedVersion = loaded.version();
        this.inUse = new MaterialVersions(loaded);
        this.warning = refusalReason(loaded, clock.instant()).map(reason -> warning(reason, false));
    }

    /** Decides again which certificate to present. Call this regularly, because certificates expire. */
    synchronized void refresh() {
        TlsMaterial loaded = files.current();
        Instant now = clock.instant();
        Optional<String> refusal = refusalReason(loaded, now);
        boolean keepsPrevious =
                refusal.isPresent() && refusalReason(inUse.current(), now).isEmpty();
        if (!keepsPrevious && inUse.current().version() != loaded.version()) {
            inUse = inUse.replacedBy(loaded);
        }
        checkedVersion = loaded.version();
        Optional<String> current = refusal.map(reason -> warning(reason, keepsPrevious));
        if (!current.equals(warning)) {
            current.ifPresent(LOG::warn);
        }
        warning = current;
    }

    private Optional<String> refusalReason(TlsMaterial material, Instant now) {
        return peers.refusalReason(material.identity().orElseThrow().chain(), now);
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

    @Override
    public TlsMaterial current() {
        if (files.current().version() != checkedVersion) {
            refresh();
        }
        return inUse.current();
    }

    @Override
    public Optional<TlsMaterial> ofVersion(long version) {
        return inUse.ofVersion(version);
    }
}
