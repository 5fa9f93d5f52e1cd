package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeclarationsTest {
    private final Declarations declarations = new Declarations();

    private static Incident exit(String containerId, int code, int second) {
        return new Incident.Exit(
                new Incident.Run("shop", "demo-0", "node", containerId), Instant.ofEpochSecond(second), code, "Error");
    }

    @Test
    void aTestsDeclarationCoversALateReportButNoLaterIncident() {
        declarations.beginTest();
        declarations.add(_ -> true, "reset");
        declarations.endTest(Instant.ofEpochSecond(10));

        assertThat(declarations.reasonFor(exit("a", 5, 10))).contains("reset");
        assertThat(declarations.reasonFor(exit("a", 5, 11))).isEmpty();
    }

    @Test
    void aDeclarationOutsideATestLastsUntilTheEndOfTheClass() {
        declarations.add(_ -> true, "reset");
        declarations.beginTest();
        declarations.endTest(Instant.ofEpochSecond(10));
        declarations.endClass(Instant.ofEpochSecond(20));

        assertThat(declarations.reasonFor(exit("a", 5, 15))).contains("reset");
        assertThat(declarations.reasonFor(exit("a", 5, 21))).isEmpty();
    }

    @Test
    void aKillCoversNeitherTheNextRunNorAnotherExitCode() {
        declarations.addExit("a", List.of(137), "killed");

        assertThat(declarations.reasonFor(exit("a", 137, 1))).contains("killed");
        assertThat(declarations.reasonFor(exit("b", 137, 1))).isEmpty();
        assertThat(declarations.reasonFor(exit("a", 1, 1))).isEmpty();
    }
}
