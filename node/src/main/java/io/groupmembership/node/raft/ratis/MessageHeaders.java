package io.groupmembership.node.raft.ratis;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Reads the peers' ids from each kind of Ratis's messages that the nodes exchange. */
final class MessageHeaders {
    private MessageHeaders() {}

    /** Returns the part of a request that names its sender and its recipient. */
    static Optional<RaftRpcRequestProto> ofRequest(Object message) {
        return Optional.ofNullable(
                switch (message) {
                    case AppendEntriesRequestProto entries -> entries.getServerRequest();
                    case InstallSnapshotRequestProto chunk -> chunk.getServerRequest();
                    case RequestVoteRequestProto vote -> vote.getServerRequest();
                    case StartLeaderElectionRequestProto transfer -> transfer.getServerRequest();
                    case RaftClientRequestProto batchOrMessage -> batchOrMessage.getRpcRequest();
                    case SetConfigurationRequestProto change -> change.getRpcRequest();
                    default -> null;
                });
    }

    /** Returns the peer that has sent a reply. */
    static Optional<ByteString> replier(Object message) {
        return Optional.ofNullable(
                switch (message) {
                    case AppendEntriesReplyProto entries ->
                        entries.getServerReply().getReplyId();
                    case InstallSnapshotReplyProto chunk ->
                        chunk.getServerReply().getReplyId();
                    case RequestVoteReplyProto vote -> vote.getServerReply().getReplyId();
                    case StartLeaderElectionReplyProto transfer ->
                        transfer.getServerReply().getReplyId();
                    // its header only repeats the request's, but a server lists its own commit index first
                    case RaftClientReplyProto reply
                    when reply.getCommitInfosCount() > 0 ->
                        reply.getCommitInfos(0).getServer().getId();
                    default -> null;
                });
    }
}
