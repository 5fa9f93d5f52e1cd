package io.groupmembership.node.watch;

import io.groupmembership.membership.kv.KeyPosition;
import io.groupmembership.membership.kv.KvEntry;
import io.groupmembership.membership.state.KeyWatchCursor;
import io.groupmembership.membership.state.KeyWatchCursor.Event;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.protocol.api.Keys;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Encodes the server-sent events of keys. */
final class KeyEventEncoder {
    /**
     * Only lists of up to this many events are shared. A longer one is rarely sent twice, and its identity would take
     * as much memory as its bytes.
     */
    private static final int MAX_SHARED_EVENTS = 4;

    private KeyEventEncoder() {}

    /**
     * Returns a key for sharing the encoded events: equal keys mean equal bytes. It refers to no values, which it could
     * keep in memory after their deletion.
     */
    static Object identity(List<Event> events) {
        record Change(String key, Optional<Long> version, Optional<KeyPosition> position) {}
        return events.size() > MAX_SHARED_EVENTS
                ? new Object()
                : events.stream()
                        .map(event -> event instanceof Event.Changed(var key, var entry, var position)
                                ? new Change(key, entry.map(KvEntry::version), position)
                                : event)
                        .toList();
    }

    static Buffer encode(List<Event> events) {
        Buffer bytes = Buffer.buffer();
        for (Event event : events) {
            switch (event) {
                // the empty id makes a client forget its last one: it can't resume until the list is complete
                case Event.Reset() -> bytes.appendString("event: reset\nid:\ndata: {}");
                case Event.Synced(KeyPosition position) ->
                    bytes.appendString("event: synced\nid: " + position.id() + "\ndata: {}");
                case Event.Changed(String storeKey, Optional<KvEntry> entry, Optional<KeyPosition> position) -> {
                    String key = storeKey.substring(storeKey.indexOf('/') + 1);
                    Object data = entry.isPresent()
                            ? Keys.Key.withValue(
                                    key, entry.get().version(), entry.get().value())
                            : Map.of("key", key);
                    bytes.appendString(entry.isPresent() ? "event: put\n" : "event: delete\n");
                    position.ifPresent(at -> bytes.appendString("id: " + at.id() + "\n"));
                    bytes.appendString("data: ").appendBytes(StrictJson.write(data));
                }
            }
            bytes.appendString("\n\n");
        }
        return bytes;
    }

    /**
     * Encodes a keep-alive with a new id, so that the watcher of a quiet key can resume even if other keys fill the
     * history.
     */
    static Buffer keepAlive(KeyWatchCursor cursor) {
        return Buffer.buffer(": keepalive\nid: " + cursor.position().id() + "\n\n");
    }
}
