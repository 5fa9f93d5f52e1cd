package io.groupmembership.cli.dns;

/** The result of looking up a group. */
sealed interface GroupLookup {
    record Found(Endpoints endpoints) implements GroupLookup {}

    /** The group as it was last read. No node answers now, so the leader may be another one. */
    record Stale(Endpoints endpoints) implements GroupLookup {}

    record NoSuchGroup() implements GroupLookup {}

    /** The nodes don't show it to this caller. */
    record Forbidden() implements GroupLookup {}

    /** No node has answered. */
    record Unknown() implements GroupLookup {}

    /** Finds groups by valid names. It may wait for a moment. */
    @FunctionalInterface
    interface Source {
        GroupLookup find(String namespace, String group);
    }
}
