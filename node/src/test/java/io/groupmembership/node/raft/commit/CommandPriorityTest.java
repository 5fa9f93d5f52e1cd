package io.groupmembership.node.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.kv.KvCondition;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CommandPriorityTest {
    private static final GroupKey OURS = new GroupKey("default", "ours");
    private static final GroupKey THEIRS = new GroupKey("default", "theirs");
    private static final Command LEAVE = new Command.Leave(OURS, "a", OptionalLong.of(1));

    @Test
    void aHandoverOvertakesAllButTheOldestCommand() {
        assertThat(first(put("a"), put("b"), join(THEIRS), LEAVE, put("c"))).containsExactly(0, 3);
    }

    @Test
    void aWithdrawalStaysBehindItsJoin() {
        Command withdraw = new Command.Withdraw(OURS, "a", new UUID(1, 1));
        assertThat(first(put("a"), join(OURS), put("b"), withdraw, join(OURS))).containsExactly(0, 1, 3);
    }

    @Test
    void aLeadersLastWriteStaysBetweenEarlierWritesOfItsKeyAndItsHandover() {
        assertThat(first(put("a"), put("b"), put("c"), new Command.IfLeader(OURS, 1, put("b")), LEAVE))
                .containsExactly(0, 1, 3, 4);
    }

    @Test
    void nothingOvertakesTheDeletionOfANamespace() {
        assertThat(first(put("a"), new Command.DeleteNamespace("default", false), LEAVE))
                .containsExactly(0);
    }

    private static IntStream first(Command... waiting) {
        return CommandPriority.prioritized(List.of(waiting)).stream();
    }

    private static Command.KvPut put(String key) {
        return new Command.KvPut("default/" + key, new byte[0], new KvCondition.Always());
    }

    private static Command join(GroupKey group) {
        return new Command.Join(group, List.of());
    }
}
