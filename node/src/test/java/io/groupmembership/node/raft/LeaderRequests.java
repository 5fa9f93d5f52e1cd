package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/** Builds the requests of a test that plays the leader. */
public record LeaderRequests(RaftPeerId leader, RaftServer.Division follower) {
    /** A request that follows an entry of this term, or starts the log if the index is negative. */
    public AppendEntriesRequestProto.Builder after(long term, long index) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(follower.getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(follower.getGroup().getGroupId().toByteString())));
        return index < 0
                ? request
                : request.setPreviousLog(
                        TermIndexProto.newBuilder().setTerm(term).setIndex(index));
    }

    /** Makes the follower ask for votes at once, without a pre-vote, as in a leadership transfer. */
    public void startElection() throws IOException {
        StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(after(0, -1).getServerRequest())
                .setLeaderLastEntry(
                        follower.getRaftLog().getLastEntryTermIndex().toProto())
                .build();
        assertThat(follower.getRaftServer()
                        .startLeaderElection(request)
                        .getServerReply()
                        .getSuccess())
                .isTrue();
    }
}
