package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.kv.KvCondition;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CommitNotificationPolicyTest {
    private static final Command PUT = new Command.KvPut("default/a", new byte[1], new KvCondition.Always());
    private static final Command DELETE = new Command.KvDelete("default/a", new KvCondition.Always());
    private static final Command LEAVE = new Command.Leave(new GroupKey("default", "web"), "a", OptionalLong.empty());

    private final CommitNotificationPolicy urgency = new CommitNotificationPolicy();

    private void commit(Command... commands) {
        urgency.onCommit(
                new Batch(
                        1,
                        1,
                        1,
                        Stream.of(commands)
                                .map(each -> new CommandRequest(Optional.empty(), each))
                                .toList()),
                7);
    }

    @Test
    void changesOfKeysAreNotUrgent() {
        commit(PUT, DELETE);

        assertThat(urgency.isUrgent(0)).isFalse();
    }

    @Test
    void aChangeOfAGroupAmongThemIsUrgentUntilTheFollowerIsNotified() {
        commit(PUT, LEAVE, DELETE);

        assertThat(urgency.isUrgent(6)).isTrue();
        assertThat(urgency.isUrgent(7)).isFalse();
    }

    @Test
    void aBarrierIsUrgent() {
        commit();

        assertThat(urgency.isUrgent(0)).isTrue();
    }

    @Test
    void listenersHearOnlyOfTheFirstOfManyReaders() {
        AtomicInteger heard = new AtomicInteger();
        Runnable listener = heard::incrementAndGet;
        urgency.addListener(listener);

        urgency.raise(1);
        urgency.raise(1);
        urgency.raise(0);
        assertThat(heard).hasValue(1);

        urgency.raise(2);
        assertThat(heard).hasValue(2);

        urgency.removeListener(listener);
        urgency.raise(3);
        assertThat(heard).hasValue(2);
    }
}
