package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AsyncLineWriterTest {
    @Test
    void linesAreWrittenInOrder() throws InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        AsyncLineWriter lines = new AsyncLineWriter(new PrintStream(out, true, StandardCharsets.UTF_8));
        for (int i = 0; i < 100; i++) {
            lines.print("line " + i);
        }
        lines.awaitWritten(Duration.ofSeconds(10));
        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .hasSize(100)
                .startsWith("line 0")
                .endsWith("line 99");
    }

    @Test
    void droppedLinesAreCounted() throws InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        AsyncLineWriter lines = new AsyncLineWriter(new PrintStream(out, true, StandardCharsets.UTF_8));
        // this keeps the writer from taking any line
        synchronized (lines) {
            for (int i = 0; i < 1_007; i++) {
                lines.print("line " + i);
            }
        }
        lines.awaitWritten(Duration.ofSeconds(10));
        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .startsWith("gm join: the output was blocked, so 7 lines were dropped", "line 7");
    }

    @Test
    void aReaderThatStandsStillHoldsNobodyUp() throws IOException, InterruptedException {
        try (PipedInputStream unread = new PipedInputStream(16);
                PipedOutputStream pipe = new PipedOutputStream(unread)) {
            AsyncLineWriter lines = new AsyncLineWriter(new PrintStream(pipe, true, StandardCharsets.UTF_8));
            for (int i = 0; i < 5_000; i++) {
                lines.print("a line that does not fit");
            }
            lines.awaitWritten(Duration.ofMillis(50));
            assertThat(unread.read()).isPositive();
        }
    }

    @Test
    void controlCharactersAreEscaped() throws InterruptedException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        AsyncLineWriter lines = new AsyncLineWriter(new PrintStream(written, true, StandardCharsets.UTF_8));

        lines.print("a\u009b2J\nb");
        lines.awaitWritten(Duration.ofSeconds(20));

        assertThat(written.toString(StandardCharsets.UTF_8)).isEqualTo("a\\u009b2J\\u000ab\n");
    }
}
