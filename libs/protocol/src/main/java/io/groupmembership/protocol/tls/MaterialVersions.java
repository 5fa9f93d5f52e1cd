package io.groupmembership.protocol.tls;

import java.util.Optional;
import java.util.stream.Stream;

/** The current material, and the previous one for handshakes that began with it. */
record MaterialVersions(TlsMaterial current, Optional<TlsMaterial> previous) {
    MaterialVersions(TlsMaterial first) {
        this(first, Optional.empty());
    }

    MaterialVersions replacedBy(TlsMaterial next) {
        return new MaterialVersions(next, Optional.of(current));
    }

    Optional<TlsMaterial> ofVersion(long version) {
        return Stream.concat(Stream.of(current), previous.stream())
                .filter(material -> material.version() == version)
                .findFirst();
    }
}
