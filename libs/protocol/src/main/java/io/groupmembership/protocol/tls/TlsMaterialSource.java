package io.groupmembership.protocol.tls;

import java.util.Optional;

/** The certificate and the trusted CAs of one side of a connection, whatever their source. Thread-safe. */
public interface TlsMaterialSource {
    TlsMaterial current();

    /**
     * The material of a version, so that a handshake ends with the one it began with; empty if it is older than the
     * previous version.
     */
    Optional<TlsMaterial> ofVersion(long version);
}
