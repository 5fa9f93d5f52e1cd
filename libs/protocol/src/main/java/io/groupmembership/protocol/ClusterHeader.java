package io.groupmembership.protocol;

/**
 * The header that says which cluster the ids of a stream belong to. Ids start over in a new cluster, so a client sends
 * it back with {@code Last-Event-ID}, and gets a {@code reset} from any other cluster.
 */
public final class ClusterHeader {
    public static final String NAME = "Gm-Cluster-Id";

    private ClusterHeader() {}
}
