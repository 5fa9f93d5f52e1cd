package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.Candidacy.Step;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.rules.Readers;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** When a sidecar gives up the lead because its application has ended. */
class PodApplicationTest {
    private final ManualClock clock = new ManualClock();
    private final OptionalLong started = OptionalLong.of(clock.nanos());
    private final TestSettings settings = new TestSettings();
    private StatusBoard board = settings.board(clock);

    /** Returns the stream of one container. */
    private Readers.Reader lead(int launchers) {
        settings.isPod = true;
        settings.launchers = launchers;
        board = settings.board(clock);
        Readers.Reader first = connect("first", launchers > 0);
        if (launchers > 1) {
            connect("second", true);
        }
        clock.advance(Duration.ofSeconds(1));
        StatusBoardAccess.member(board, 17, 3, "a");
        pass(1);
        return first;
    }

    private Readers.Reader connect(String name, boolean isLauncher) {
        return board.apply(agent -> {
            Readers.Reader reader = agent.readers().open(name, started);
            var _ = reader.news(isLauncher);
            return reader;
        });
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            StatusBoardAccess.confirmed(
                    board, 17, clock.nanos() + Duration.ofSeconds(12).toNanos(), DatagramPath.UDP);
        }
    }

    @Test
    void aLauncherThatReconnectsWithinItsLeaseKeepsTheLead() {
        Readers.Reader launcher = lead(1);
        board.tell(_ -> launcher.disconnected());
        pass(10);
        connect("first", true);
        pass(60);

        assertThat(board.now().leads()).isTrue();
    }

    @Test
    void anotherReaderDoesNotStandInForOneOfTwoLaunchers() {
        Readers.Reader launcher = lead(2);
        connect("library", false);
        board.tell(_ -> launcher.disconnected());
        pass(13);

        assertThat(StatusBoardAccess.next(board)).isEqualTo(new Step.GiveUp(17));
    }

    @Test
    void aLibraryThatHasGoneCostsTheLeadOnlyWhileTheNodesCannotDecide() {
        Readers.Reader library = lead(0);
        board.tell(_ -> library.disconnected());
        pass(60);
        board.tell(agent -> agent.podApplication().checked(200));
        assertThat(board.now().leads()).isTrue();

        board.tell(agent -> agent.podApplication().checked(503));
        assertThat(StatusBoardAccess.next(board)).isEqualTo(new Step.GiveUp(17));
        board.tell(agent -> agent.candidacy().listed(false, 0));
        assertThat(StatusBoardAccess.next(board)).isEqualTo(new Step.Nothing());

        board.tell(agent -> agent.podApplication().checked(200));
        assertThat(StatusBoardAccess.next(board)).isEqualTo(new Step.AskForToken());
    }

    @Test
    void onlyAStreamThatBreaksPutsTheApplicationInDoubt() {
        lead(0);
        board.tell(agent -> agent.readers().close("first"));
        pass(60);
        assertThat(StatusBoardAccess.CHECKED).doesNotContain(board);

        Readers.Reader library = connect("second", false);
        board.tell(_ -> library.disconnected());
        pass(60);
        assertThat(StatusBoardAccess.CHECKED).contains(board);
    }

    @Test
    void anApplicationThatStillAsksKeepsTheLeadWhateverTheNodesSay() {
        lead(0);
        board.tell(agent -> agent.podApplication().checked(503));
        pass(60);

        assertThat(board.now().leads()).isTrue();
    }
}
