package io.groupmembership.sidecar.cluster;

import io.groupmembership.protocol.tls.TlsException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A TLS context that is created at its first use, so that a sidecar can open its ports first. */
final class LazyTlsContext {
    interface Factory {
        SSLContext create() throws TlsException;
    }

    private final Factory factory;
    private @Nullable SSLContext context;

    LazyTlsContext(Factory factory) {
        this.factory = factory;
    }

    synchronized SSLContext get() throws TlsException {
        if (context == null) {
            context = factory.create();
        }
        return context;
    }
}
