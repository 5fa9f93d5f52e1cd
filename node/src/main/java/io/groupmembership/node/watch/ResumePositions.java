package io.groupmembership.node.watch;

import io.groupmembership.membership.kv.KeyPosition;
import io.groupmembership.node.http.problem.Problems;
import java.util.Optional;

/** Parses the header Last-Event-ID into the position from which a stream resumes. */
final class ResumePositions {
    static final String LAST_EVENT_ID = "Last-Event-ID";

    /** The position of a new watcher. */
    static final long NONE = -1;

    /** A position that no cluster reaches, so the watcher gets a reset. */
    static final long UNKNOWN = Long.MAX_VALUE;

    private static final int MAX_DIGITS = 18;

    private ResumePositions() {}

    /**
     * The number of the last event that the client has, or {@link #NONE}. Numbers that are too large count as the
     * largest one. Throws a problem that names the header if it is not a number.
     */
    static long position(Optional<String> lastEventId) {
        if (lastEventId.isEmpty()) {
            return NONE;
        }
        String text = lastEventId.get().strip();
        if (text.isEmpty() || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw Problems.invalidHeader(LAST_EVENT_ID, "must be the id of an event of this stream, which is a number");
        }
        return text.length() > MAX_DIGITS ? UNKNOWN : Long.parseLong(text);
    }

    /** Like {@link #position}, for a stream of keys. A client that was sent an empty id may send that back. */
    static KeyPosition keyPosition(Optional<String> lastEventId) {
        String id = lastEventId.orElse("").strip();
        return id.isEmpty()
                ? KeyPosition.NONE
                : KeyPosition.parse(id)
                        .orElseThrow(() ->
                                Problems.invalidHeader(LAST_EVENT_ID, "must be the id of an event of this stream"));
    }
}
