package io.groupmembership.membership.peers;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Finds the log index that a linearizable read must wait for, without a log entry of its own.
 *
 * <p>A leader knows everything that was acknowledged in its term and before. But it may have been replaced without
 * knowing it yet. A later leader has the votes of a majority, and every voter knows the later term. So the leader's
 * answer is valid once a majority, all asked after the read began, knows of no later term than the leader's.
 *
 * <p>Only answers with the same voters count, and none while the voters change: majorities of different voters need not
 * have a node in common.
 */
public final class ReadQuorum {
    private final List<String> voters;
    private final Map<String, LogPosition> answers = new HashMap<>();

    /**
     * Starts to collect the answers for one read.
     *
     * @param voters the voters as known to the node that serves the read
     */
    public ReadQuorum(List<String> voters) {
        this.voters = voters;
    }

    /**
     * Adds an answer, including the one of the node that serves the read.
     *
     * @return the index that must be applied before the read, once it is known
     */
    public OptionalLong addAnswer(String peer, LogPosition position) {
        if (voters.contains(peer) && position.voters().equals(voters)) {
            answers.put(peer, position);
        }
        return answers.values().stream()
                .filter(leader -> leader.commitIndex() != LogPosition.NOT_LEADING)
                .filter(leader -> countAnswersUpTo(leader.term()) > voters.size() / 2)
                .mapToLong(LogPosition::commitIndex)
                .max();
    }

    private long countAnswersUpTo(long term) {
        return answers.values().stream().filter(answer -> answer.term() <= term).count();
    }
}
