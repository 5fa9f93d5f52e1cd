package io.groupmembership.client;

import java.io.IOException;
import java.net.URI;
import java.util.List;

/** Lists the names of the existing groups. {@link MembershipClient#groups} does that with TLS and tokens too. */
public final class GroupList {
    private GroupList() {}

    /** Asks the nodes in turn until one answers. They must accept anonymous requests in plain text. */
    public static List<String> ofNodes(List<URI> nodes, String namespace) throws IOException, InterruptedException {
        if (nodes.isEmpty()) {
            throw new IOException("no node is configured");
        }
        return MembershipClient.builder()
                .servers(nodes)
                .namespace(namespace)
                .build()
                .groups();
    }
}
