package io.groupmembership.membership.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.StateSize;
import io.groupmembership.membership.wire.CorruptDataException;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ReadQuorumTest {
    private static final List<String> THREE = List.of("a", "b", "c");
    private static final List<String> FIVE = List.of("a", "b", "c", "d", "e");

    private static LogPosition follower(List<String> voters, long term) {
        return new LogPosition(voters, term, LogPosition.NOT_LEADING);
    }

    @Test
    void aFollowerNeedsTheLeaderAloneAmongThree() {
        ReadQuorum quorum = new ReadQuorum(THREE);

        assertThat(quorum.addAnswer("a", follower(THREE, 4))).isEmpty();
        assertThat(quorum.addAnswer("b", new LogPosition(THREE, 4, 17))).hasValue(17);
    }

    @Test
    void aLeaderNeedsAMajorityToo() {
        ReadQuorum quorum = new ReadQuorum(FIVE);

        assertThat(quorum.addAnswer("a", new LogPosition(FIVE, 4, 17))).isEmpty();
        assertThat(quorum.addAnswer("b", follower(FIVE, 4))).isEmpty();
        assertThat(quorum.addAnswer("b", follower(FIVE, 4)))
                .as("twice the same")
                .isEmpty();
        assertThat(quorum.addAnswer("c", follower(FIVE, 3))).hasValue(17);
    }

    @Test
    void aLeaderThatWasReplacedIsNotBelieved() {
        ReadQuorum quorum = new ReadQuorum(THREE);
        OptionalLong none = quorum.addAnswer("a", follower(THREE, 5));

        assertThat(none).isEmpty();
        assertThat(quorum.addAnswer("b", new LogPosition(THREE, 4, 17))).isEmpty();
        assertThat(quorum.addAnswer("c", new LogPosition(THREE, 5, 20))).hasValue(20);
    }

    @Test
    void otherVotersAndAChangeOfThemDoNotCount() {
        ReadQuorum quorum = new ReadQuorum(THREE);
        quorum.addAnswer("a", follower(THREE, 4));

        assertThat(quorum.addAnswer("b", new LogPosition(List.of("a", "b"), 4, 17)))
                .isEmpty();
        assertThat(quorum.addAnswer("b", new LogPosition(List.of(), 4, 17))).isEmpty();
        assertThat(quorum.addAnswer("d", new LogPosition(THREE, 4, 17))).isEmpty();
        assertThat(new ReadQuorum(List.of()).addAnswer("a", new LogPosition(List.of(), 4, 17)))
                .isEmpty();
    }

    @Test
    void aNodeAloneNeedsNobody() {
        assertThat(new ReadQuorum(List.of("a")).addAnswer("a", new LogPosition(List.of("a"), 4, 17)))
                .hasValue(17);
    }

    @Test
    void aPositionIsReadAsItWasWritten() {
        LogPosition position = new LogPosition(FIVE, 4, 1L << 40);
        LogPosition withCapacity = new LogPosition(
                FIVE, 4, 17, position.formats(), new StateSize(1L << 33, 5), true, LogPosition.Condition.UNANSWERED);

        assertThat(LogPosition.decode(position.encode())).isEqualTo(position);
        assertThat(LogPosition.decode(withCapacity.encode())).isEqualTo(withCapacity);
        assertThatThrownBy(() -> LogPosition.decode(new byte[] {9, 0}))
                .isInstanceOf(CorruptDataException.class)
                .hasMessageContaining("version 9");
        assertThatThrownBy(() -> LogPosition.decode(new byte[] {1, 0})).isInstanceOf(CorruptDataException.class);
    }

    /** Elections, lost messages and changes of the voters, as Raft has them; reads whose questions take long. */
    @Test
    void everyReadSeesWhatWasAcknowledgedBefore() {
        int served = 0;
        for (long seed = 0; seed < 500; seed++) {
            RaftModel model = new RaftModel(seed, voters -> new ReadQuorum(voters)::addAnswer);
            model.run(3_000);
            assertThat(model.mistakes()).as("seed %d", seed).isEmpty();
            served += model.served();
        }
        assertThat(served).isGreaterThan(10_000);
    }

    @Test
    void theModelCatchesAReadThatTrustsAnyNodeThatClaimsToLead() {
        assertThat(firstMistake(_ -> (_, position) -> position.commitIndex() == LogPosition.NOT_LEADING
                        ? OptionalLong.empty()
                        : OptionalLong.of(position.commitIndex())))
                .isPresent();
    }

    @Test
    void theModelFindsAReadThatCountsAnyAnswers() {
        assertThat(firstMistake(voters -> {
                    ReadQuorum quorum = new ReadQuorum(voters);
                    // as if everybody had the same voters
                    return (peer, position) ->
                            quorum.addAnswer(peer, new LogPosition(voters, position.term(), position.commitIndex()));
                }))
                .isPresent();
    }

    private static OptionalLong firstMistake(RaftModel.Rule rule) {
        for (long seed = 0; seed < 5_000; seed++) {
            RaftModel model = new RaftModel(seed, rule);
            model.run(3_000);
            if (!model.mistakes().isEmpty()) {
                return OptionalLong.of(seed);
            }
        }
        return OptionalLong.empty();
    }
}
