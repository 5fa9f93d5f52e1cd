package io.groupmembership.node.raft.adversary;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.junit.jupiter.api.Test;

/** Each rule fails on a history that breaks it. The node f is the follower, and a and b lead or stand for election. */
class ObserverTest {
    private static final TermIndex OLD = TermIndex.valueOf(1, 0);
    private static final TermIndex NEW = TermIndex.valueOf(1, 1);
    private static final TermIndex RIVAL = TermIndex.valueOf(2, 1);

    private final Findings findings = new Findings();
    private final Observer observer = new Observer(findings);

    @Test
    void twoVotesInATerm() {
        vote("a", 2, OLD, OLD);
        assertBreaks("voted twice", () -> vote("b", 2, OLD, OLD));
    }

    @Test
    void aVoteForAShorterLog() {
        assertBreaks("voted for a log that lacks", () -> vote("a", 2, OLD, NEW));
    }

    @Test
    void aVoteThatIgnoresALaterConfirmation() {
        Observer.Delivery append = append("a", 1, NEW);
        flush(NEW);
        vote("b", 2, OLD, OLD);
        assertBreaks("voted for a log that lacks", () -> confirm(append));
    }

    @Test
    void aVoteThatIgnoresAnEarlierConfirmation() {
        store("a", 1, NEW);
        assertBreaks("voted for a log that lacks", () -> vote("b", 2, OLD, OLD));
    }

    @Test
    void anAppendAfterAVote() {
        var _ = append("a", 1, NEW);
        vote("b", 2, OLD, OLD);
        assertBreaks("after a vote in a later term", () -> flush(NEW));
    }

    @Test
    void aConfirmationBeforeTheFlush() {
        store("a", 1, NEW);
        Observer.Delivery replacing = append("b", 2, RIVAL);
        assertBreaks("before its flush", () -> confirm(replacing));
    }

    @Test
    void aConfirmationOfAnEntryThatWasReplacedSinceItsFlush() {
        store("a", 1, NEW);
        store("b", 2, RIVAL);
        Observer.Delivery again = append("a", 3, NEW);
        assertBreaks("before its flush", () -> confirm(again));
    }

    @Test
    void aConfirmationToADeposedLeader() {
        Observer.Delivery append = append("a", 1, NEW);
        vote("b", 2, NEW, NEW);
        flush(NEW);
        assertBreaks("deposed leader", () -> confirm(append));
    }

    @Test
    void aForgottenTerm() {
        vote("a", 2, OLD, OLD);
        assertBreaks("forgot term 2", () -> observer.onStart("f", 1, "", List.of()));
    }

    @Test
    void aForgottenVote() {
        vote("a", 2, OLD, OLD);
        assertBreaks("forgot a vote", () -> observer.onStart("f", 2, "", List.of()));
    }

    @Test
    void twoLeadersInATerm() {
        store("a", 1, OLD);
        assertBreaks("both lead term 1", () -> store("b", 1, OLD));
    }

    @Test
    void aCommitBeforeTheFlush() {
        assertBreaks("committed (t:1, i:1) before its flush", () -> observer.onCommit("f", NEW, 1));
    }

    @Test
    void aReplacedCommit() {
        commit(NEW);
        assertBreaks("committed (t:2, i:1) in the place of", () -> commit(RIVAL));
    }

    @Test
    void aLeaderThatReplacesACommit() {
        commit(NEW);
        assertBreaks("leads with (t:2, i:1) in the place of", () -> append("b", 2, RIVAL));
    }

    @Test
    void aLeaderThatLacksACommit() {
        commit(NEW);
        vote("b", 2, OLD, OLD);
        assertBreaks("without the committed entry", () -> append("b", 2, OLD));
    }

    private void assertBreaks(String rule, Runnable lastStep) {
        findings.assertNone();
        lastStep.run();
        assertThatThrownBy(findings::assertNone).hasMessageContaining(rule);
    }

    private void vote(String candidate, long term, TermIndex candidateLast, TermIndex ownLast) {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setCandidateTerm(term)
                .setCandidateLastEntry(candidateLast.toProto())
                .build();
        reply(
                deliver(candidate, request),
                RequestVoteReplyProto.newBuilder()
                        .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(true))
                        .setTerm(term)
                        .setLastEntry(ownLast.toProto())
                        .build());
    }

    private Observer.Delivery append(String leader, long term, TermIndex entry) {
        return deliver(
                leader,
                AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(term)
                        .addEntries(LogProtoUtils.toLogEntryProto(-1, entry.getTerm(), entry.getIndex()))
                        .build());
    }

    private void confirm(Observer.Delivery append) {
        reply(
                append,
                AppendEntriesReplyProto.newBuilder()
                        .setResult(AppendResult.SUCCESS)
                        .build());
    }

    private void store(String leader, long term, TermIndex entry) {
        Observer.Delivery append = append(leader, term, entry);
        flush(entry);
        confirm(append);
    }

    private void flush(TermIndex entry) {
        observer.onFlush("f", List.of(entry));
    }

    private void commit(TermIndex entry) {
        flush(entry);
        observer.onCommit("f", entry, entry.getTerm());
    }

    private Observer.Delivery deliver(String sender, Object body) {
        Message request = new Message(sender, "f", 0, body);
        observer.onRequest(request);
        return observer.onDelivery(request);
    }

    private void reply(Observer.Delivery delivery, Object body) {
        observer.onReply(delivery, new Message("f", delivery.request().from(), 0, body));
    }
}
