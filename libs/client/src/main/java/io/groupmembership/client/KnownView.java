package io.groupmembership.client;

import io.groupmembership.protocol.api.Member;
import io.groupmembership.protocol.api.View;
import io.groupmembership.protocol.api.ViewChange;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The view that results from the events of a group's stream. Not thread-safe. */
final class KnownView {
    /** The members by incarnation, which is the join order. */
    private final TreeMap<Long, Member> members = new TreeMap<>();

    private View last = new View("", "", 0, null, List.of());
    private String position = "";

    /** Replaces the whole view. Always returns true, because the result counts as a change. */
    boolean replace(View view) {
        members.clear();
        view.members().forEach(member -> members.put(member.incarnation(), member));
        last = view;
        return true;
    }

    /**
     * Applies the changes of one view; returns false if they are already known.
     *
     * @throws IOException if an earlier view is missing, so that the stream must start over
     */
    boolean change(ViewChange change) throws IOException {
        if (change.view() <= last.view()) {
            return false;
        }
        if (change.view() != last.view() + 1) {
            position = "";
            throw new IOException("view " + change.view() + " follows view " + last.view());
        }
        change.left().forEach(left -> members.remove(left.incarnation()));
        change.joined().forEach(member -> members.put(member.incarnation(), member));
        List<Member> amended = change.amended() == null ? List.of() : change.amended();
        amended.forEach(member -> members.put(member.incarnation(), member));
        last = new View(change.namespace(), change.group(), change.view(), change.leader(), List.of());
        return true;
    }

    View view() {
        return new View(last.namespace(), last.group(), last.view(), last.leader(), List.copyOf(members.values()));
    }

    /** Remembers the id of an event that has been processed. */
    void reached(String id) {
        position = id.isEmpty() ? position : id;
    }

    /** The id of the event after which to resume; empty to start with the current view. */
    Optional<String> position() {
        return position.isEmpty() ? Optional.empty() : Optional.of(position);
    }
}
