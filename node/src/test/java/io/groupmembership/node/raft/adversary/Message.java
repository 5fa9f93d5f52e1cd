package io.groupmembership.node.raft.adversary;

import io.groupmembership.node.raft.RaftPeers;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * A request or a reply between two nodes.
 *
 * @param from a node's id; {@link #UNNAMED} in forwarded writes and in queries for log positions
 * @param connection a number that all messages of one gRPC call share
 */
record Message(String from, String to, int connection, Object body) {
    static final String UNNAMED = "?";

    static Message request(String to, int connection, Object body) {
        String from = switch (body) {
            case AppendEntriesRequestProto append -> sender(append.getServerRequest());
            case RequestVoteRequestProto vote -> sender(vote.getServerRequest());
            case InstallSnapshotRequestProto chunk -> sender(chunk.getServerRequest());
            case StartLeaderElectionRequestProto transfer -> sender(transfer.getServerRequest());
            default -> UNNAMED;
        };
        return new Message(from, to, connection, body);
    }

    private static String sender(RaftRpcRequestProto header) {
        return RaftPeers.nodeId(RaftPeerId.valueOf(header.getRequestorId()));
    }

    /** Returns the number that a request shares with its reply, within one call. */
    static long callId(Object body) {
        return switch (body) {
            case AppendEntriesRequestProto append -> append.getServerRequest().getCallId();
            case AppendEntriesReplyProto reply -> reply.getServerReply().getCallId();
            case InstallSnapshotRequestProto chunk -> chunk.getSnapshotChunk().getRequestIndex();
            case InstallSnapshotReplyProto reply -> reply.getRequestIndex();
            default -> 0;
        };
    }

    /** Returns the term that the sender has reached; 0 if the message does not say. */
    long term() {
        return switch (body) {
            case AppendEntriesRequestProto append -> append.getLeaderTerm();
            case AppendEntriesReplyProto reply -> reply.getTerm();
            case RequestVoteRequestProto vote -> vote.getCandidateTerm();
            case RequestVoteReplyProto reply -> reply.getTerm();
            case InstallSnapshotRequestProto chunk -> chunk.getLeaderTerm();
            case InstallSnapshotReplyProto reply -> reply.getTerm();
            default -> 0;
        };
    }

    /** Returns the entries that a leader sends; for a snapshot, its last one. */
    List<TermIndex> entries() {
        return switch (body) {
            case AppendEntriesRequestProto append ->
                append.getEntriesList().stream().map(TermIndex::valueOf).toList();
            case InstallSnapshotRequestProto chunk ->
                List.of(TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex()));
            default -> List.of();
        };
    }

    @Override
    public String toString() {
        return from + " > " + to + ", term " + term() + ": " + describeBody();
    }

    /** Whether it only repeats who leads, or is none of Raft's own messages. */
    boolean isRoutine() {
        return switch (body) {
            case AppendEntriesRequestProto append -> append.getEntriesCount() == 0 && !append.hasPreviousLog();
            case AppendEntriesReplyProto reply -> reply.getIsHearbeat() && reply.getResult() == AppendResult.SUCCESS;
            case StartLeaderElectionRequestProto _ -> false;
            default -> term() == 0;
        };
    }

    /** Names the first and the last entry, and each configuration. */
    private static List<String> describe(AppendEntriesRequestProto append) {
        List<LogEntryProto> all = append.getEntriesList();
        return all.stream()
                .filter(entry ->
                        entry.hasConfigurationEntry() || entry.equals(all.getFirst()) || entry.equals(all.getLast()))
                .map(entry -> TermIndex.valueOf(entry) + describe(entry.getConfigurationEntry()))
                .toList();
    }

    private static String describe(RaftConfigurationProto configuration) {
        return configuration.getPeersList().stream()
                        .map(peer -> " " + RaftPeers.nodeId(RaftPeerId.valueOf(peer.getId())))
                        .collect(Collectors.joining())
                + (configuration.getOldPeersCount() > 0 ? " (joint)" : "");
    }

    private String describeBody() {
        return switch (body) {
            case AppendEntriesRequestProto append ->
                "append " + describe(append) + " after " + TermIndex.valueOf(append.getPreviousLog()) + ", commit "
                        + append.getLeaderCommit();
            case AppendEntriesReplyProto reply ->
                reply.getResult() + ", match " + reply.getMatchIndex() + ", next " + reply.getNextIndex();
            case RequestVoteRequestProto vote ->
                (vote.getPreVote() ? "pre-vote" : "vote") + " for " + TermIndex.valueOf(vote.getCandidateLastEntry())
                        + "?";
            case RequestVoteReplyProto reply ->
                (reply.getServerReply().getSuccess() ? "yes" : "no") + ", own log ends at "
                        + TermIndex.valueOf(reply.getLastEntry());
            case InstallSnapshotRequestProto chunk ->
                "chunk " + callId(chunk) + " of the snapshot at " + entries() + ", with entry "
                        + chunk.getLastRaftConfigurationLogEntryProto().getIndex()
                        + describe(chunk.getLastRaftConfigurationLogEntryProto().getConfigurationEntry());
            case InstallSnapshotReplyProto reply -> "chunk " + callId(reply) + ": " + reply.getResult();
            default -> body.getClass().getSimpleName();
        };
    }
}
