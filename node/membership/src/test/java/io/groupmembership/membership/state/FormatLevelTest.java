package io.groupmembership.membership.state;

import static io.groupmembership.membership.state.TestCluster.PAYMENTS;
import static io.groupmembership.membership.state.TestCluster.agent;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.peers.LogPosition;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which commands raise the format level, and what nodes tell each other about it. */
class FormatLevelTest {
    /** A position without voters, in term 4 with commit index 17, up to where format levels begin. */
    private static final String POSITION = "01" + "0000000000000004" + "0000000000000011" + "00";

    private final TestCluster cluster = TestCluster.withNodes(3);

    private static Command amend(Amendment... amendments) {
        return new Command.Amend(PAYMENTS, "a", OptionalLong.empty(), List.of(amendments));
    }

    @Test
    void aCommandNeedsTheLevelOfItsNewestPart() {
        assertThat(List.of(
                        TestCluster.joinCommand(PAYMENTS, agent("a", 1)),
                        TestCluster.revoke(PAYMENTS, "a"),
                        new Command.Recover(1, 0, false)))
                .allMatch(command -> FormatLevel.of(command) == FormatLevel.LEVEL_1);
        assertThat(List.of(
                        TestCluster.joinCommand(
                                PAYMENTS, agent("a", 1), agent("b", 1).leadingWhenReady()),
                        amend(new Amendment.Leads(false))))
                .allMatch(command -> FormatLevel.of(command) == FormatLevel.LEVEL_2);
        assertThat(List.of(
                        amend(new Amendment.Drained(true), new Amendment.GivesUp(1)), new Command.Recover(1, 0, true)))
                .allMatch(command -> FormatLevel.of(command) == FormatLevel.LEVEL_3);
    }

    @Test
    void theLevelRisesWithTheLogSurvivesARestartAndNeverFalls() {
        long token = cluster.in(PAYMENTS, agent("a", 1));
        assertLevelAfterRestart(FormatLevel.LEVEL_1);

        cluster.apply(amend(new Amendment.Drained(true)));
        assertLevelAfterRestart(FormatLevel.LEVEL_2);

        cluster.apply(amend(new Amendment.GivesUp(token)));
        assertLevelAfterRestart(FormatLevel.LEVEL_3);

        cluster.apply(amend(new Amendment.Drained(false)));
        assertLevelAfterRestart(FormatLevel.LEVEL_3);
    }

    @ParameterizedTest
    @EnumSource
    void theRaisingCommandOfALevelHasNoOtherEffect(FormatLevel level) {
        cluster.in(PAYMENTS, agent("a", 1));
        List<Object> before = contents();

        cluster.apply(level.raisingCommand());

        assertLevelAfterRestart(level);
        assertThat(contents()).isEqualTo(before);
    }

    private List<Object> contents() {
        MembershipState state = cluster.state();
        return List.of(state.groups(), state.nodes(), state.keyCount(), state.lastIncarnation(), state.viewFloor());
    }

    private void assertLevelAfterRestart(FormatLevel level) {
        assertThat(cluster.state().level()).isEqualTo(level);
        assertThat(TestCluster.restore(cluster.snapshot()).level()).isEqualTo(level);
    }

    @Test
    void aRestoredClusterHasTheLevelOfItsBackup() {
        assertThat(BackupRestore.of(FormatSamples.stateWithTokens(), new UUID(9, 9), 2, 0)
                        .level())
                .isEqualTo(FormatLevel.LEVEL_3);
    }

    @ParameterizedTest
    @CsvSource({"01, 2", "010702, 7", "01080000, 8", "01090000, 8"})
    void thePositionOfAnOldNodeTellsItsLevel(String rest, int level) {
        assertThat(LogPosition.levelOfOldNode(HexFormat.of().parseHex(POSITION + rest)))
                .isEqualTo(level);
    }

    @Test
    void aPositionWithoutAReleaseComesFromTheLastOneThatNamedNone() {
        assertThat(formatsIn(POSITION + "01" + "09" + "02" + "00" + "00".repeat(18)))
                .isEqualTo(new FormatSupport(9, OptionalInt.of(2), false, Optional.of("0.6.0")));
    }

    @Test
    void thePositionOfALaterNodeMayHaveHigherLevelsAndMoreFields() {
        FormatSupport later =
                formatsIn(POSITION + "01" + "63" + "62" + "00" + "00".repeat(17) + "7f" + "0139" + "abcdef");

        assertThat(later).isEqualTo(new FormatSupport(99, OptionalInt.of(98), false, Optional.of("9")));
        assertThat(later.allows(FormatLevel.LATEST)).isTrue();
    }

    @Test
    void aHeldNodeKnowsMoreThanItAllowsAndAHoldBelowTheFloorCountsAsTheFloor() {
        FormatSupport held = FormatSupport.ofThisRelease(OptionalInt.of(2));

        assertThat(Arrays.stream(FormatLevel.values())).allMatch(held::knows);
        assertThat(Arrays.stream(FormatLevel.values()).filter(held::allows))
                .last()
                .isEqualTo(FormatLevel.FLOOR);
    }

    private static FormatSupport formatsIn(String hex) {
        return LogPosition.decode(HexFormat.of().parseHex(hex)).formats();
    }
}
