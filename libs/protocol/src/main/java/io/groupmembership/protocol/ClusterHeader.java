package io.groupmembership.protocol;

/**
 * The header that says which cluster the ids of a stream belong to. Ids start over in a new cluster, so a client sends
 * it back with {@code Last-Event-ID}, and gets a {@code reset} from any other cluster.
 */
public final class ClusterHeader {
    public static final String NAME = "Gm-Cluster-Id";

    /**
     * A hash of the cluster's id, in every response. An agent recognizes its cluster by
     * it before it sends credentials, and notices servers of different clusters. The id itself is not for everybody, because the heartbeat secret may be derived from it.
     */
    public static final String HASH = "Gm-Cluster-Hash";

    private ClusterHeader() {}
}
