package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;

/** Finds the division that another node's request is for. */
final class Divisions {
    private Divisions() {}

    /**
     * Returns empty if the request is for another group. Callers should pass such a request on unchanged: Ratis refuses
     * it, and says why.
     */
    static Optional<RaftServer.Division> of(RaftServer server, RaftRpcRequestProto request) {
        try {
            return Optional.of(server.getDivision(
                    RaftGroupId.valueOf(request.getRaftGroupId().getId())));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
