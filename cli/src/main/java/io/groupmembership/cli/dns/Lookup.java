package io.groupmembership.cli.dns;

/** What is known about a group. */
sealed interface Lookup {
    record Found(Endpoints endpoints) implements Lookup {}

    /** As it was read last. No node answers now, so the leader may be another one. */
    record Stale(Endpoints endpoints) implements Lookup {}

    record NoSuchGroup() implements Lookup {}

    /** The nodes don't show it to this caller. */
    record Forbidden() implements Lookup {}

    /** No node has answered. */
    record Unknown() implements Lookup {}

    /** Finds groups by valid names. It may wait for a moment. */
    @FunctionalInterface
    interface Source {
        Lookup find(String namespace, String group);
    }
}
