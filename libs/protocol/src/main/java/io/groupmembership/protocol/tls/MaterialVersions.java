package io.groupmembership.protocol.tls;

import java.util.Optional;
import java.util.stream.Stream;

/** The current material, and the previous one for handshakes that began with it. */
public record MaterialVersions(TlsMaterial current, Optional<TlsMaterial> previous) {
    public MaterialVersions(TlsMaterial first) {
        this(first, Optional.empty());
    }

    public MaterialVersions replacedBy(TlsMaterial next) {
        return new MaterialVersions(next, Optional.of(current));
    }

    public Optional<TlsMaterial> ofVersion(long version) {
        return Stream.concat(Stream.of(current), previous.stream())
                .filter(material -> material.version() == version)
                .findFirst();
    }
}
