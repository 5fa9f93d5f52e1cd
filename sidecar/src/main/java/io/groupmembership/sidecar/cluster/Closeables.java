package io.groupmembership.sidecar.cluster;

import java.io.Closeable;
import java.io.IOException;

/** Closes sockets and calls that are no longer needed. */
public final class Closeables {

    private Closeables() {}

    public static void closeQuietly(Closeable resource) {
        try {
            resource.close();
        } catch (IOException e) {
            // nothing more can be done with it
        }
    }
}
