package io.groupmembership.membership.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RemoveCommandPackerTest {
    private static final int ENTRY_BYTES = 8 * 1024 * 1024;

    private static List<Command.Removal> targets(int count, IntFunction<GroupKey> group, String id, Evidence evidence) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Command.Removal(group.apply(i), id + i, i, 1, LeaveReason.CRASHED, evidence))
                .toList();
    }

    private static List<Integer> sizes(int count, int groups) {
        return RemoveCommandPacker.of(
                        targets(count, i -> new GroupKey("default", "g" + i % groups), "m", Evidence.NONE))
                .stream()
                .map(command -> command.targets().size())
                .toList();
    }

    private static int bytes(Command command) {
        return EntryCodec.encode(new Batch(1, 1, 0, List.of(new CommandRequest(Optional.empty(), command)))).length;
    }

    @Test
    void aGroupIsSplitOnlyIfItIsTooLargeItself() {
        assertThat(sizes(0, 1)).isEmpty();
        assertThat(sizes(12_000, 3)).containsExactly(12_000);
        assertThat(sizes(15_000, 3)).containsExactly(10_000, 5_000);
        assertThat(sizes(15_000, 1)).containsExactly(12_000, 3_000);
    }

    @Test
    void longNamesAndTheEvidenceOfFiveNodesFitIntoAnEntry() {
        // given
        GroupKey group = new GroupKey("n".repeat(63), "g".repeat(63));
        Evidence.Probe probe =
                new Evidence.Probe("membership-production-0", "udp, tcp", "no answer to 3 pings, 900 ms ago");
        List<Command.Removal> targets =
                targets(12_000, _ -> group, "m".repeat(240), new Evidence(0, Collections.nCopies(6, probe), Map.of()));
        assertThat(bytes(new Command.Remove(targets))).isGreaterThan(ENTRY_BYTES);

        // when
        List<Command.Remove> commands = RemoveCommandPacker.of(targets);

        // then
        assertThat(commands.stream().map(RemoveCommandPackerTest::bytes))
                .hasSize(2)
                .allMatch(bytes -> bytes < ENTRY_BYTES);
        assertThat(commands.stream()
                        .flatMap(command -> command.targets().stream())
                        .toList())
                .isEqualTo(targets);
    }
}
