package io.groupmembership.membership.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.format.EntryCodec;
import io.groupmembership.membership.format.ResultCodec;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.CommandResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Pins the bytes of the log, of results and of snapshots: a cluster that is upgraded reads what the release before it
 * wrote. A change on purpose gets a new version number, a decoder for the old one, and golden bytes beside these.
 */
class GoldenFormatTest {
    /** The start of an entry with one request, up to the tag of its command. */
    private static final String BEFORE_COMMAND = "016c" + "00".repeat(8) + "01" + "00".repeat(24) + "01" + "00";

    private static final String BEFORE_RESULT = "01";

    private static List<String> lines(String name) throws IOException {
        try (InputStream in = GoldenFormatTest.class.getResourceAsStream("/golden/" + name)) {
            assertThat(in).as("src/test/resources/golden/" + name).isNotNull();
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .toList();
        }
    }

    private static String golden(String name) throws IOException {
        return String.join("", lines(name));
    }

    private static LogEntry entryOf(Command command) {
        return new LogEntry("l", 0, new Batch(0, 0, 0, List.of(new CommandRequest(Optional.empty(), command))));
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    /** For a new level, add its data to {@link FullState} and create an empty file: the failure shows the bytes. */
    @ParameterizedTest
    @EnumSource
    void everyLevelHasASnapshotWithAllTablesFilled(FormatLevel level) throws IOException {
        String golden = golden("snapshot-full-v" + level.snapshotVersion() + ".hex");
        MembershipState state = FullState.at(level);

        assertThat(hex(TestCluster.snapshot(state))).isEqualTo(golden);

        MembershipState restored = TestCluster.restore(bytes(golden));
        assertThat(restored.level()).isEqualTo(level);
        assertThat(ObservableState.of(restored)).isEqualTo(ObservableState.of(state));
        assertThat(hex(TestCluster.snapshot(restored))).isEqualTo(golden);
    }

    @Test
    void everyTagOfACommandHasItsBytes() throws IOException {
        List<String> golden = lines("commands.hex");
        List<LogEntry> entries =
                AllTags.commands().stream().map(GoldenFormatTest::entryOf).toList();

        assertThat(entries.stream().map(entry -> hex(TestCluster.bytes(entry)).substring(BEFORE_COMMAND.length())))
                .containsExactlyElementsOf(golden);
        assertThat(golden)
                .allSatisfy(line -> assertThat(hex(TestCluster.bytes(EntryCodec.decode(bytes(BEFORE_COMMAND + line)))))
                        .isEqualTo(BEFORE_COMMAND + line));
        assertOtherTagsAreUnknown(golden, tag -> EntryCodec.decode(bytes(BEFORE_COMMAND + tag)));
    }

    @Test
    void everyTagOfAResultHasItsBytes() throws IOException {
        List<String> golden = lines("results.hex");

        assertThat(AllTags.results().stream()
                        .map(result -> hex(ResultCodec.encode(List.of(result))).substring(BEFORE_RESULT.length())))
                .containsExactlyElementsOf(golden);
        assertThat(golden.stream().flatMap(line -> ResultCodec.decode(bytes(BEFORE_RESULT + line)).stream()))
                .containsExactlyElementsOf(AllTags.results());
        assertOtherTagsAreUnknown(golden, tag -> ResultCodec.decode(bytes(BEFORE_RESULT + tag)));
    }

    private static void assertOtherTagsAreUnknown(List<String> golden, Consumer<String> decode) {
        for (int number = 0; number < 256; number++) {
            String tag = HexFormat.of().toHexDigits((byte) number);
            if (golden.stream().noneMatch(line -> line.startsWith(tag))) {
                assertThatThrownBy(() -> decode.accept(tag), "tag %d has no golden bytes", number)
                        .hasMessageStartingWith("unknown tag");
            }
        }
    }

    @Test
    void enumsThatAreStoredByOrdinalKeepTheirOrder() throws IOException {
        Stream<Enum<?>[]> enums = Stream.of(
                HeartbeatMode.values(),
                LeaveReason.values(),
                GroupPolicy.Seats.values(),
                NamespaceLimit.values(),
                MemberChangeType.values(),
                Result.Refusal.values());

        assertThat(enums.flatMap(Arrays::stream)
                        .map(constant -> constant.getDeclaringClass().getSimpleName() + " " + constant.ordinal() + " "
                                + constant.name()))
                .containsExactlyElementsOf(lines("ordinals.txt"));
    }

    @Test
    void anEntryHasTheBytesOfVersionOne() throws IOException {
        assertThat(hex(TestCluster.bytes(FormatSamples.entry()))).isEqualTo(golden("entry-v1.hex"));
    }

    @Test
    void anEntryOfVersionOneIsRead() throws IOException {
        LogEntry entry = EntryCodec.decode(bytes(golden("entry-v1.hex")));
        assertThat(hex(TestCluster.bytes(entry))).isEqualTo(golden("entry-v1.hex"));
        assertThat(entry.batch().requests())
                .hasSameSizeAs(FormatSamples.entry().batch().requests());
    }

    @Test
    void resultsHaveTheBytesOfVersionOne() throws IOException {
        assertThat(hex(ResultCodec.encode(FormatSamples.results()))).isEqualTo(golden("results-v1.hex"));
        assertThat(ResultCodec.decode(bytes(golden("results-v1.hex")))).isEqualTo(FormatSamples.results());
    }

    @Test
    void anEntryWithLeasesHasItsBytes() throws IOException {
        String golden = golden("entry-leases-v1.hex");
        assertThat(hex(TestCluster.bytes(FormatSamples.entryWithLeases()))).isEqualTo(golden);
        assertThat(EntryCodec.decode(bytes(golden))).isEqualTo(FormatSamples.entryWithLeases());
    }

    @Test
    void anEntryWithAWithdrawalHasItsBytes() throws IOException {
        String golden = golden("entry-withdrawal-v1.hex");
        assertThat(hex(TestCluster.bytes(FormatSamples.entryWithWithdrawal()))).isEqualTo(golden);
        assertThat(EntryCodec.decode(bytes(golden))).isEqualTo(FormatSamples.entryWithWithdrawal());
    }

    @Test
    void resultsWithLeasesHaveTheirBytes() throws IOException {
        String golden = golden("results-leases-v1.hex");
        assertThat(hex(ResultCodec.encode(FormatSamples.resultsWithLeases()))).isEqualTo(golden);
        assertThat(ResultCodec.decode(bytes(golden))).isEqualTo(FormatSamples.resultsWithLeases());
    }

    @Test
    void anEntryWithAmendmentsHasItsBytes() throws IOException {
        String golden = golden("entry-amendments-v1.hex");
        assertThat(hex(TestCluster.bytes(FormatSamples.entryWithAmendments()))).isEqualTo(golden);
        assertThat(EntryCodec.decode(bytes(golden))).isEqualTo(FormatSamples.entryWithAmendments());
    }

    @Test
    void resultsWithAmendmentsHaveTheirBytes() throws IOException {
        String golden = golden("results-amendments-v1.hex");
        assertThat(hex(ResultCodec.encode(FormatSamples.resultsWithAmendments())))
                .isEqualTo(golden);
        assertThat(ResultCodec.decode(bytes(golden))).isEqualTo(FormatSamples.resultsWithAmendments());
    }

    @Test
    void aSnapshotWithAmendmentsHasTheBytesOfVersionThree() throws IOException {
        String golden = golden("snapshot-v3.hex");
        assertThat(hex(TestCluster.snapshot(FormatSamples.stateWithAmendments())))
                .isEqualTo(golden);
        assertThat(ObservableState.of(TestCluster.restore(bytes(golden))))
                .isEqualTo(ObservableState.of(FormatSamples.stateWithAmendments()));
    }

    @Test
    void anEntryWithTokensHasItsBytes() throws IOException {
        String golden = golden("entry-tokens-v1.hex");
        assertThat(hex(TestCluster.bytes(FormatSamples.entryWithTokens()))).isEqualTo(golden);
        assertThat(EntryCodec.decode(bytes(golden))).isEqualTo(FormatSamples.entryWithTokens());
    }

    @Test
    void aSnapshotWithTokensHasTheBytesOfVersionFour() throws IOException {
        String golden = golden("snapshot-v4.hex");
        assertThat(hex(TestCluster.snapshot(FormatSamples.stateWithTokens()))).isEqualTo(golden);
        assertThat(ObservableState.of(TestCluster.restore(bytes(golden))))
                .isEqualTo(ObservableState.of(FormatSamples.stateWithTokens()));
    }

    @Test
    void anEntryWithKeepingHasItsBytes() throws IOException {
        String golden = golden("entry-keeping-v1.hex");

        assertThat(hex(TestCluster.bytes(FormatSamples.entryWithKeeping()))).isEqualTo(golden);
        assertThat(EntryCodec.decode(bytes(golden))).isEqualTo(FormatSamples.entryWithKeeping());
    }

    @Test
    void aSnapshotWithKeepingHasTheBytesOfVersionFive() throws IOException {
        String golden = golden("snapshot-v5.hex");

        assertThat(hex(TestCluster.snapshot(FormatSamples.stateWithKeeping()))).isEqualTo(golden);
        assertThat(ObservableState.of(TestCluster.restore(bytes(golden))))
                .isEqualTo(ObservableState.of(FormatSamples.stateWithKeeping()));
    }

    @Test
    void aLeadersWriteAndItsRefusalHaveTheirBytes() throws IOException {
        String golden = golden("entry-if-leader-v1.hex");

        assertThat(hex(TestCluster.bytes(FormatSamples.entryWithLeadersWrites())))
                .isEqualTo(golden);
        assertThat(hex(TestCluster.bytes(EntryCodec.decode(bytes(golden))))).isEqualTo(golden);
        assertThat(hex(ResultCodec.encode(List.of(new Result.Refused(Result.Refusal.NOT_LEADER, 0)))))
                .isEqualTo("0107120000000000000000");
    }

    @Test
    void aSnapshotWithConditionsHasTheBytesOfVersionSix() throws IOException {
        String golden = golden("snapshot-v6.hex");
        MembershipState restored = TestCluster.restore(bytes(golden));

        assertThat(hex(TestCluster.snapshot(FormatSamples.stateWithConditions())))
                .isEqualTo(golden);
        assertThat(ObservableState.of(restored)).isEqualTo(ObservableState.of(FormatSamples.stateWithConditions()));
        assertThat(restored.level()).isEqualTo(FormatLevel.LEVEL_5);
    }

    @Test
    void commandsAndSnapshotsWithShardsHaveTheirBytes() throws IOException {
        String entry = golden("entry-shards-v1.hex");
        String snapshot = golden("snapshot-v8.hex");

        assertThat(hex(TestCluster.bytes(FormatSamples.entryWithShards()))).isEqualTo(entry);
        assertThat(EntryCodec.decode(bytes(entry))).isEqualTo(FormatSamples.entryWithShards());
        assertThat(hex(TestCluster.snapshot(FormatSamples.stateWithShards()))).isEqualTo(snapshot);
        assertThat(hex(TestCluster.snapshot(TestCluster.restore(bytes(snapshot)))))
                .isEqualTo(snapshot);
    }

    @Test
    void aMoveOfTheLeadAndAPolicyThatPreemptsHaveTheirBytes() {
        GroupKey group = new GroupKey("n", "g");
        Map<Command, String> encodings = Map.of(
                new Command.MoveLead(group, 4, "a", 5, true),
                "1f" + "016e" + "0167" + "0000000000000004" + "0161" + "0000000000000005" + "01",
                new Command.PutPolicy(group, new GroupPolicy(256, 3, 9).preempting(true)),
                "14" + "016e" + "0167" + "0000000000000100" + "03" + "09" + "03",
                new Command.PutPolicy(group, new GroupPolicy(256, 3, 9, GroupPolicy.Seats.ONE, true, 10_000)),
                "14" + "016e" + "0167" + "0000000000000100" + "03" + "09" + "09" + "904e",
                new Command.Amend(group, "a", OptionalLong.empty(), List.of(new Command.Amendment.KeepsDrain())),
                "01" + "06");

        encodings.forEach((command, end) -> {
            LogEntry entry = entryOf(command);
            assertThat(HexFormat.of().formatHex(TestCluster.bytes(entry))).endsWith(end);
            assertThat(TestCluster.throughTheLog(entry)).isEqualTo(entry);
            assertThat(FormatLevel.of(command).number()).isEqualTo(8);
        });
    }

    @Test
    void aMoveOfASeatHasItsBytes() {
        Command move = new Command.MoveSeats(List.of(new Command.SeatMove(new GroupKey("n", "g"), "a", 5, 2, 3, "x")));
        LogEntry entry = entryOf(move);

        assertThat(HexFormat.of().formatHex(TestCluster.bytes(entry)))
                .endsWith("1a" + "01" + "016e" + "0167" + "0161" + "0000000000000005" + "02" + "03" + "0178");
        assertThat(TestCluster.throughTheLog(entry)).isEqualTo(entry);
        assertThat(FormatLevel.of(move).snapshotVersion()).isEqualTo(9);
    }

    @Test
    void onlyALeaveWithEvidenceNeedsLevel8() {
        GroupKey group = new GroupKey("n", "g");
        Command leave = new Command.Leave(group, "a", OptionalLong.of(5), Evidence.of(new CommandResult(7, 32)));
        LogEntry entry = entryOf(leave);

        assertThat(hex(TestCluster.bytes(entry))).matches(".*1d016e01670161.*" + "0000000000000007.*0000000000000020");
        assertThat(TestCluster.throughTheLog(entry)).isEqualTo(entry);
        assertThat(FormatLevel.of(leave).number()).isEqualTo(8);
        assertThat(FormatLevel.of(new Command.Leave(group, "a", OptionalLong.of(5)))
                        .number())
                .isEqualTo(1);
    }

    @Test
    void commandsAndSnapshotsWithSeatsHaveTheirBytes() throws IOException {
        String entry = golden("entry-seats-v1.hex");
        String snapshot = golden("snapshot-v7.hex");

        assertThat(hex(TestCluster.bytes(FormatSamples.entryWithSeats()))).isEqualTo(entry);
        assertThat(hex(TestCluster.bytes(EntryCodec.decode(bytes(entry))))).isEqualTo(entry);
        assertThat(hex(TestCluster.snapshot(FormatSamples.stateWithSeats()))).isEqualTo(snapshot);
        assertThat(ObservableState.of(TestCluster.restore(bytes(snapshot))))
                .isEqualTo(ObservableState.of(FormatSamples.stateWithSeats()));
    }

    @Test
    void aSnapshotHasTheBytesOfVersionTwo() throws IOException {
        assertThat(hex(TestCluster.snapshot(FormatSamples.stateWithLeases()))).isEqualTo(golden("snapshot-v2.hex"));
    }

    @Test
    void aSnapshotOfVersionTwoIsRead() throws IOException {
        MembershipState state = TestCluster.restore(bytes(golden("snapshot-v2.hex")));
        assertThat(ObservableState.of(state)).isEqualTo(ObservableState.of(FormatSamples.stateWithLeases()));
        assertThat(state.node("node-1").orElseThrow().bootId()).isEqualTo(0x1122334455667788L);
        assertThat(state.node("node-2").orElseThrow().downIndex()).isEqualTo(6);
        Member revoked =
                state.member(new GroupKey("default", "payments"), "pod-2").orElseThrow();
        assertThat(Objects.requireNonNull(revoked.revocation()).successor()).isPresent();
        assertThat(revoked.unheardMoves()).isEqualTo(1);
        assertThat(state.apply(FormatSamples.entryWithLeases(), 7, EventSink.NONE))
                .isEqualTo(FormatSamples.state().apply(FormatSamples.entryWithLeases(), 6, EventSink.NONE));
    }

    @Test
    void aSnapshotOfVersionOneIsRead() throws IOException {
        MembershipState state = TestCluster.restore(bytes(golden("snapshot-v1.hex")));
        assertThat(ObservableState.of(state))
                .isEqualTo(beforeThereWereLeases(ObservableState.of(FormatSamples.state())));
        List<Result> again = state.apply(FormatSamples.entry(), 6, EventSink.NONE);
        assertThat(again)
                .isEqualTo(new MembershipState(TestCluster.ID).apply(FormatSamples.entry(), 5, EventSink.NONE));
    }

    /** Members have the lease of the policy of today, nodes no past. */
    private static ObservableState beforeThereWereLeases(ObservableState facts) {
        return new ObservableState(
                facts.views().stream()
                        .map(view -> new GroupView(
                                view.group(),
                                view.view(),
                                view.members().stream()
                                        .map(member -> member.forHistory()
                                                .withLeaseOf(view.policy().leaseMillis()))
                                        .toList(),
                                view.policy(),
                                view.changedAtMillis()))
                        .toList(),
                facts.nodes().stream()
                        .map(node -> new NodeRecord(
                                node.slot(),
                                node.nodeId(),
                                node.address(),
                                node.udpAddress(),
                                node.hashKey(),
                                node.live(),
                                node.liveness(),
                                node.members(),
                                0,
                                -1))
                        .toList(),
                facts.history(),
                facts.removals(),
                facts.entries(),
                facts.joinCounter(),
                facts.viewFloor());
    }

    @Test
    void aSnapshotOfVersionOneIsWrittenAsOneOfVersionTwo() throws IOException {
        MembershipState state = TestCluster.restore(bytes(golden("snapshot-v1.hex")));
        assertThat(ObservableState.of(TestCluster.restore(TestCluster.snapshot(state))))
                .isEqualTo(ObservableState.of(state));
        assertThat(state.member(new GroupKey("default", "payments"), "db")
                        .orElseThrow()
                        .longestLeaseMillis())
                .isEqualTo(5_000);
    }
}
