package io.groupmembership.node.monitor;

import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the key for datagrams to a member: the one that it last answered with, and at first the cluster's current
 * key. While it does not answer, each key is tried in turn. So a new secret does not fence members that don't know the
 * new key yet: a ping is repeated within its round.
 */
final class HeartbeatKeySelector {
    private List<HeartbeatKey> keys;
    private @Nullable ClusterSecrets secrets;
    private int chosen;
    private boolean unanswered;

    /** @param keys the member's keys, the cluster's current one first */
    HeartbeatKeySelector(List<HeartbeatKey> keys) {
        this.keys = keys;
    }

    /** Records the secrets that the keys are derived from. Returns whether they have changed. */
    boolean updateSecrets(ClusterSecrets now) {
        boolean changed = secrets == null || !secrets.equals(now);
        secrets = now;
        return changed;
    }

    /** Replaces the keys; the cluster's current one comes first. The chosen key stays, if it still exists. */
    void setKeys(List<HeartbeatKey> newKeys) {
        int before = keys.isEmpty() ? 0 : keys.get(chosen).id();
        keys = newKeys;
        chosen = Math.max(0, keys.stream().map(HeartbeatKey::id).toList().indexOf(before));
    }

    void chooseInUse() {
        chosen = 0;
    }

    /** Returns the key for the next ping or probe, which counts as sent. */
    HeartbeatKey next() {
        if (unanswered) {
            chosen = (chosen + 1) % keys.size();
        }
        unanswered = true;
        return keys.get(chosen);
    }

    /** Returns the key for datagrams that need no answer. */
    HeartbeatKey chosen() {
        return keys.get(chosen);
    }

    /** Returns the key with this id; null if it is not one of the member's. */
    @Nullable HeartbeatKey find(int keyId) {
        for (HeartbeatKey key : keys) {
            if (key.id() == keyId) {
                return key;
            }
        }
        return null;
    }

    /** Records an authentic answer under this key. */
    void onAnswer(HeartbeatKey key) {
        chosen = keys.indexOf(key);
        unanswered = false;
    }
}
