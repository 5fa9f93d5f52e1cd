package io.groupmembership.operator.event;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Suppresses an event that equals the last one of its object. After a while it is let through again, because Kubernetes
 * soon deletes events.
 */
final class EventDeduplicator {
    static final Duration REPEAT_INTERVAL = Duration.ofMinutes(30);

    private static final int MAX_REMEMBERED = 10_000;

    private record LastEvent(String content, Instant at) {}

    private final InstantSource clock;
    private final Map<String, LastEvent> last = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, LastEvent> eldest) {
            return size() > MAX_REMEMBERED;
        }
    };

    EventDeduplicator(InstantSource clock) {
        this.clock = clock;
    }

    /** Whether to write this event now; if so, remembers it. */
    synchronized boolean recordIfNew(String uid, String content) {
        Instant now = clock.instant();
        LastEvent before = last.get(uid);
        if (before != null && before.content.equals(content) && now.isBefore(before.at.plus(REPEAT_INTERVAL))) {
            return false;
        }
        last.put(uid, new LastEvent(content, now));
        return true;
    }
}
