package io.groupmembership.e2e.client;

import java.time.Duration;
import java.util.List;

/** The nodes of a cluster that clients may ask. */
public interface Nodes {
    /** The timeout of every wait. It is generous, because nothing here measures speed. */
    Duration TIMEOUT = Duration.ofSeconds(60);

    /** Returns the APIs of the nodes that run now. */
    List<NodeApi> apis();
}
