package io.groupmembership.sidecar.heartbeat;

import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import org.jspecify.annotations.Nullable;

/** The keys of one incarnation: the latest one, and the previous one, which nodes may still use. */
final class HeartbeatKeys {
    private @Nullable HeartbeatKey latest;
    private @Nullable HeartbeatKey previous;

    void add(HeartbeatKey key) {
        if (latest == null || latest.id() != key.id()) {
            previous = latest;
        }
        latest = key;
    }

    @Nullable HeartbeatKey find(int id) {
        if (latest != null && latest.id() == id) {
            return latest;
        }
        return previous != null && previous.id() == id ? previous : null;
    }

    void clear() {
        latest = null;
        previous = null;
    }
}
