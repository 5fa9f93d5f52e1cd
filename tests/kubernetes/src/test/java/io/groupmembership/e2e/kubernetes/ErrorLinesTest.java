package io.groupmembership.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErrorLinesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-04T18:30:08.123 ERROR ProblemMapper request 7 failed",
                "{\"timestamp\":\"2026-01-04T18:30:08Z\",\"level\":\"ERROR\",\"message\":\"request 7 failed\"}",
                "error: no node answers",
                "gm join: the agent failed: java.lang.IllegalStateException",
                "Exception in thread \"heartbeats\" java.lang.NullPointerException",
                "Terminating due to java.lang.OutOfMemoryError: Java heap space",
                "# A fatal error has been detected by the Java Runtime Environment:",
                "[0.004s][error][aot] Unable to map shared spaces"
            })
    void anErrorOfEachProgramIsFound(String line) {
        assertThat(ErrorLines.isError(line)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-04T18:30:08.123 WARN  GrpcLogAppender the peer answered: ERROR 5",
                "{\"level\":\"WARN\",\"message\":\"it said \\\"level\\\":\\\"ERROR\\\"\"}",
                "gm join: no node has accepted the join yet, retrying: internal error: see the node's log",
                "gm-node: demo-0 has an empty volume and waits to be formed at port 7702"
            })
    void aWarningIsNoErrorEvenIfItQuotesOne(String line) {
        assertThat(ErrorLines.isError(line)).isFalse();
    }
}
