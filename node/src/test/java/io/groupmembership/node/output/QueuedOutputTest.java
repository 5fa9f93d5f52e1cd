package io.groupmembership.node.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueuedOutputTest {
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final QueuedOutput queue = new QueuedOutput(
            new OutputStream() {
                @Override
                public void write(int oneByte) {
                    unblocked.join();
                    written.write(oneByte);
                }
            },
            48,
            warnings::add);
    private final PrintStream out = new PrintStream(queue, true, StandardCharsets.UTF_8);

    @Test
    void aBlockedOutputCostsOtherLinesFirstAndTheLossIsReportedAfterwards() {
        for (int i = 0; i < 5; i++) {
            out.print("other ");
            out.println(i);
        }
        QueuedOutput.audit(() -> IntStream.range(0, 4).forEach(i -> out.println("audit " + i)));
        queue.drain();

        assertThat(queue.warning()).isPresent();
        assertThat(queue.droppedOther()).isEqualTo(2);
        assertThat(queue.droppedAudit()).isEqualTo(1);
        assertThat(warnings).isEmpty();

        unblocked.complete(null);

        await().until(() ->
                !warnings.isEmpty() && written.size() == 48 && queue.warning().isEmpty());
        assertThat(written.toString(StandardCharsets.UTF_8).lines())
                .containsExactly("other 0", "other 1", "other 2", "audit 0", "audit 1", "audit 2");
        assertThat(warnings).singleElement().asString().contains("1 audit lines of changes and 2 other lines");
    }

    @Test
    void aLineThatIsLargerThanTheQueueIsWrittenWhole() {
        unblocked.complete(null);

        out.println("x".repeat(100_000));

        await().until(() -> written.size() == 100_001);
        assertThat(queue.droppedOther()).isZero();
    }

    @Test
    void theLinesOfAFailedWriteAreCountedAndTheLossIsReportedOnceWritesSucceed() {
        AtomicBoolean full = new AtomicBoolean(true);
        QueuedOutput failing = new QueuedOutput(
                new OutputStream() {
                    @Override
                    public void write(int oneByte) throws IOException {
                        if (full.get()) {
                            throw new IOException("No space left on device");
                        }
                        written.write(oneByte);
                    }
                },
                1_000,
                warnings::add);
        PrintStream log = new PrintStream(failing, true, StandardCharsets.UTF_8);

        log.println("other");
        QueuedOutput.audit(() -> IntStream.range(0, 3).forEach(i -> log.println("audit " + i)));

        await().until(() -> failing.droppedAudit() == 3 && failing.droppedOther() == 1);
        assertThat(failing.warning().orElseThrow()).contains("No space left on device");
        assertThat(warnings).isEmpty();

        full.set(false);
        log.println("later");

        await().until(() -> !warnings.isEmpty());
        assertThat(warnings).singleElement().asString().contains("3 audit lines of changes and 1 other lines");
        assertThat(written.toString(StandardCharsets.UTF_8)).isEqualTo("\nlater\n");
        assertThat(failing.warning()).isEmpty();
    }
}
