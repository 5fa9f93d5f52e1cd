package io.groupmembership.membership.detection;

import io.groupmembership.membership.NodeRecord;
import java.util.List;
import java.util.stream.Stream;

/** Records of live nodes whose machines are unknown. */
public final class LiveNodes {
    private LiveNodes() {}

    public static List<NodeRecord> named(String... nodeIds) {
        return Stream.of(nodeIds)
                .map(id -> new NodeRecord(0, id, id, id, NodeRecord.hashKey(id, id, "test"), true, 1, 0, 0, -1))
                .toList();
    }
}
