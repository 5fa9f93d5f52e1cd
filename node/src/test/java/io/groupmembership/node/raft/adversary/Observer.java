package io.groupmembership.node.raft.adversary;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Checks Raft's rules on every request, reply, flush and commit. Thread-safe.
 *
 * <p>It sees a message some time after a node has decided to send it, and two replies can overtake each other. So no
 * rule rests on the order of two replies. A rule may only assume that what was seen has happened.
 */
final class Observer {
    /**
     * A request that was handed to its recipient.
     *
     * @param recipientTerm the term that the recipient had shown by then
     * @param earlierFlushes for each entry that was not on its disk, how often it had flushed that entry before
     */
    record Delivery(Message request, long recipientTerm, Map<TermIndex, Integer> earlierFlushes) {}

    /**
     * @param newestSender the highest term of a leader whose entries had been delivered to the voter. That leader may
     *     have replaced what the voter had confirmed to earlier ones.
     */
    private record Vote(long term, String candidate, TermIndex candidateLast, TermIndex ownLast, long newestSender) {
        boolean coversEntriesOf(long leaderTerm) {
            return newestSender <= leaderTerm && leaderTerm < term;
        }
    }

    /** An entry that was committed in this term or an earlier one. */
    private record Commit(TermIndex entry, long term) {}

    /** What a node has shown of itself, over all its restarts. */
    private static final class History {
        long term;
        long newestSender;
        final NavigableMap<Long, Vote> votes = new TreeMap<>();

        /** The last entry that it has confirmed to the leader of each term. */
        final Map<Long, TermIndex> confirmed = new HashMap<>();

        /** The terms of the leaders that have delivered each entry. */
        final Map<TermIndex, Set<Long>> senders = new HashMap<>();

        /** The term that it had shown when it first flushed each entry. */
        final Map<TermIndex, Long> flushed = new HashMap<>();

        /** How often it has flushed each entry, which may have been replaced in between. */
        final Map<TermIndex, Integer> flushes = new HashMap<>();

        /** The entry that it has last flushed at each index. */
        final NavigableMap<Long, TermIndex> disk = new TreeMap<>();
    }

    private final Findings findings;
    private final Map<String, History> nodes = new HashMap<>();
    private final Set<String> crashed = new HashSet<>();
    private final NavigableMap<Long, String> leaders = new TreeMap<>();
    private final NavigableMap<Long, Commit> commits = new TreeMap<>();

    Observer(Findings findings) {
        this.findings = findings;
    }

    private History history(String node) {
        return nodes.computeIfAbsent(node, _ -> new History());
    }

    // ---- messages

    /** Returns false if the sender has crashed: it then never sent the request. */
    synchronized boolean onRequest(Message request) {
        if (!onSent(request)) {
            return false;
        }
        switch (request.body()) {
            case RequestVoteRequestProto vote
            when !vote.getPreVote() -> {
                TermIndex last = TermIndex.valueOf(vote.getCandidateLastEntry());
                onVote(request.from(), request, last);
            }
            case AppendEntriesRequestProto append -> {
                onLeaderRequest(request);
                if (append.hasPreviousLog()) {
                    checkLeaderHas(request, TermIndex.valueOf(append.getPreviousLog()));
                }
            }
            case InstallSnapshotRequestProto _ -> onLeaderRequest(request);
            default -> {}
        }
        return true;
    }

    synchronized Delivery onDelivery(Message request) {
        History recipient = history(request.to());
        if (!request.isRoutine()) {
            findings.record("delivered", request);
        }
        Map<TermIndex, Integer> earlierFlushes = new HashMap<>();
        for (TermIndex entry : request.entries()) {
            if (!entry.equals(recipient.disk.get(entry.getIndex()))) {
                earlierFlushes.put(entry, recipient.flushes.getOrDefault(entry, 0));
            }
            recipient.newestSender = Math.max(recipient.newestSender, request.term());
            recipient.senders.computeIfAbsent(entry, _ -> new HashSet<>()).add(request.term());
        }
        return new Delivery(request, recipient.term, earlierFlushes);
    }

    /** Returns false if the sender has crashed. */
    synchronized boolean onReply(Delivery delivery, Message reply) {
        if (!onSent(reply)) {
            return false;
        }
        Message request = delivery.request;
        switch (reply.body()) {
            case RequestVoteReplyProto vote
            when vote.getServerReply().getSuccess() && !((RequestVoteRequestProto) request.body()).getPreVote() ->
                onVote(reply.from(), request, TermIndex.valueOf(vote.getLastEntry()));
            case AppendEntriesReplyProto append
            when append.getResult() == AppendResult.SUCCESS -> {
                onConfirmation(delivery);
                request.entries().forEach(entry -> checkFlushed(delivery, entry));
            }
            case InstallSnapshotReplyProto chunk
            when chunk.getResult() == InstallSnapshotResult.SUCCESS
                    && ((InstallSnapshotRequestProto) request.body())
                            .getSnapshotChunk()
                            .getDone() -> {
                findings.count("snapshots");
                onConfirmation(delivery);
            }
            default -> {}
        }
        return true;
    }

    private boolean onSent(Message message) {
        if (crashed.contains(message.from())) {
            return false;
        }
        findings.count("messages");
        if (!message.isRoutine()) {
            findings.record("sent", message);
        }
        History sender = history(message.from());
        sender.term = Math.max(sender.term, message.term());
        return true;
    }

    /** Whether the request would replace an entry on its recipient's disk. */
    synchronized boolean isTruncating(Message request) {
        Map<Long, TermIndex> disk = history(request.to()).disk;
        return request.entries().stream()
                .anyMatch(entry -> !disk.getOrDefault(entry.getIndex(), entry).equals(entry));
    }

    // ---- votes

    private void onVote(String node, Message request, TermIndex ownLast) {
        History voter = history(node);
        TermIndex candidateLast = TermIndex.valueOf(((RequestVoteRequestProto) request.body()).getCandidateLastEntry());
        Vote vote = new Vote(request.term(), request.from(), candidateLast, ownLast, voter.newestSender);
        Vote earlier = voter.votes.putIfAbsent(vote.term, vote);
        findings.require(
                earlier == null || earlier.candidate.equals(vote.candidate),
                "%s voted twice in a term: %s and %s",
                node,
                earlier,
                vote);
        checkVote(node, vote, ownLast);
        voter.confirmed.forEach((leaderTerm, entry) -> {
            if (vote.coversEntriesOf(leaderTerm)) {
                checkVote(node, vote, entry);
            }
        });
    }

    private void checkVote(String node, Vote vote, TermIndex own) {
        findings.require(
                vote.candidateLast.compareTo(own) >= 0,
                "%s voted for a log that lacks its entry %s: %s",
                node,
                own,
                vote);
    }

    // ---- confirmations and flushes

    private void onConfirmation(Delivery delivery) {
        Message request = delivery.request;
        History follower = history(request.to());
        checkNotDeposed(request, delivery.recipientTerm);
        if (request.entries().isEmpty()) {
            return;
        }
        TermIndex last = request.entries().getLast();
        follower.confirmed.merge(request.term(), last, (one, other) -> one.compareTo(other) < 0 ? other : one);
        votesCovering(follower, request.term()).forEach(vote -> checkVote(request.to(), vote, last));
    }

    private static List<Vote> votesCovering(History voter, long leaderTerm) {
        return voter.votes.tailMap(leaderTerm).values().stream()
                .filter(vote -> vote.coversEntriesOf(leaderTerm))
                .toList();
    }

    private void checkFlushed(Delivery delivery, TermIndex entry) {
        Message request = delivery.request;
        History follower = history(request.to());
        findings.require(
                follower.flushes.getOrDefault(entry, 0) > delivery.earlierFlushes.getOrDefault(entry, 0),
                "%s confirmed %s before its flush",
                request.to(),
                entry);
        checkNotDeposed(request, follower.flushed.getOrDefault(entry, 0L));
    }

    private void checkNotDeposed(Message request, long followerTerm) {
        findings.require(
                request.term() >= followerTerm,
                "%s confirmed a deposed leader's request in term %d: %s",
                request.to(),
                followerTerm,
                request);
    }

    synchronized void onFlush(String node, List<TermIndex> entries) {
        if (crashed.contains(node) || entries.isEmpty()) {
            return;
        }
        findings.record("flush", node + " " + entries);
        History follower = history(node);
        if (follower.disk.containsKey(entries.getFirst().getIndex())) {
            findings.count("truncations");
        }
        for (TermIndex entry : entries) {
            List<Long> senders = new ArrayList<>(follower.senders.getOrDefault(entry, Set.of()));
            // if several leaders have sent it, we don't know whose request appended it
            if (senders.size() == 1) {
                votesCovering(follower, senders.getFirst())
                        .forEach(vote -> findings.require(
                                vote.ownLast.compareTo(entry) >= 0,
                                "%s appended %s after a vote in a later term: %s",
                                node,
                                entry,
                                vote));
            }
            addToDisk(follower, entry);
        }
    }

    private static void addToDisk(History node, TermIndex entry) {
        node.flushed.putIfAbsent(entry, node.term);
        node.flushes.merge(entry, 1, Integer::sum);
        node.disk.tailMap(entry.getIndex()).clear();
        node.disk.put(entry.getIndex(), entry);
    }

    // ---- leaders and commits

    private void onLeaderRequest(Message request) {
        String leader = leaders.putIfAbsent(request.term(), request.from());
        if (leader == null) {
            findings.count("elections");
            commits.values().forEach(commit -> checkElectedWith(request.term(), request.from(), commit));
        } else {
            findings.require(
                    leader.equals(request.from()),
                    "%s and %s both lead term %d",
                    leader,
                    request.from(),
                    request.term());
        }
        request.entries().forEach(entry -> checkLeaderHas(request, entry));
    }

    private void checkElectedWith(long term, String leader, Commit commit) {
        // a node that is alone asks for no votes
        Vote own = history(leader).votes.get(term);
        findings.require(
                own == null || commit.term >= term || own.ownLast.compareTo(commit.entry) >= 0,
                "%s leads term %d without the committed entry %s",
                leader,
                term,
                commit.entry);
    }

    private void checkLeaderHas(Message request, TermIndex entry) {
        Commit commit = commits.get(entry.getIndex());
        findings.require(
                commit == null || commit.term > request.term() || commit.entry.equals(entry),
                "%s leads with %s in the place of %s",
                request.from(),
                entry,
                commit);
    }

    /** Returns false if the node has crashed. The term is the node's own, as read after its commit index. */
    synchronized boolean onCommit(String node, TermIndex entry, long term) {
        if (crashed.contains(node)) {
            return false;
        }
        findings.require(history(node).flushed.containsKey(entry), "%s committed %s before its flush", node, entry);
        Commit commit = new Commit(entry, term);
        Commit earlier = commits.putIfAbsent(entry.getIndex(), commit);
        if (earlier == null) {
            findings.count("commits");
            leaders.tailMap(term).forEach((later, leader) -> checkElectedWith(later, leader, commit));
        } else {
            findings.require(earlier.entry.equals(entry), "%s committed %s in the place of %s", node, entry, earlier);
        }
        return true;
    }

    // ---- crashes

    synchronized void onCrash(String node) {
        findings.record("crash", node);
        crashed.add(node);
    }

    /** @param votedFor a node's id, or empty */
    synchronized void onStart(String node, long term, String votedFor, List<TermIndex> log) {
        findings.record("start", node + " in term " + term);
        crashed.remove(node);
        History history = history(node);
        findings.require(term >= history.term, "%s forgot term %d in a restart", node, history.term);
        Vote vote = history.votes.get(term);
        findings.require(
                vote == null || vote.candidate.equals(votedFor), "%s forgot a vote in a restart: %s", node, vote);
        history.disk.clear();
        log.forEach(entry -> addToDisk(history, entry));
    }
}
