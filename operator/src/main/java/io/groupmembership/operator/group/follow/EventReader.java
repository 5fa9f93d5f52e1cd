package io.groupmembership.operator.group.follow;

import io.groupmembership.protocol.events.EventStream;
import io.groupmembership.protocol.events.EventStream.Event;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads a node's events one by one. A single event may contain a view of a million members, so its data goes straight
 * from the connection into the packed table, and is never kept as text. Ignores unknown types.
 */
final class EventReader {
    private static final int MAX_DIGITS = 18;

    private final EventStream events;
    private final ViewReader views;

    /** @param maxMembers the limit for one view */
    EventReader(InputStream in, int maxMembers) {
        this.events = new EventStream(in);
        this.views = new ViewReader(maxMembers);
    }

    /**
     * Waits for the next event.
     *
     * @return empty at the end of the stream
     * @throws IOException if the connection broke, or the data is not a valid event
     */
    Optional<WatchEvent> next() throws IOException {
        while (true) {
            Optional<Event<Optional<WatchEvent>>> read = events.next(this::read);
            if (read.isEmpty()) {
                return Optional.empty();
            }
            OptionalLong id = id(read.get().id());
            Optional<WatchEvent> event = read.get().data();
            if (event == null) {
                return Optional.of(new WatchEvent.NoGroups(id));
            }
            if (event.isPresent()) {
                return Optional.of(withId(event.get(), id));
            }
        }
    }

    private Optional<WatchEvent> read(String type, InputStream data) throws IOException {
        Optional<WatchEvent> event = Optional.ofNullable(views.read(type, data));
        if (event.isPresent() && data.read() >= 0) {
            throw new IOException("an event has more than one view");
        }
        return event;
    }

    private static WatchEvent withId(WatchEvent event, OptionalLong id) {
        return switch (event) {
            case WatchEvent.FullView whole -> new WatchEvent.FullView(whole.group(), whole.view(), whole.members(), id);
            case WatchEvent.Change change ->
                new WatchEvent.Change(
                        change.group(), change.view(), change.joined(), change.left(), change.amended(), id);
            case WatchEvent.NoGroups nothing -> new WatchEvent.NoGroups(id);
        };
    }

    private static OptionalLong id(String text) throws IOException {
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        if (text.length() > MAX_DIGITS || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new IOException("an event has the id '" + text + "', which is not a log index");
        }
        return OptionalLong.of(Long.parseLong(text));
    }
}
