package io.groupmembership.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.FakeKubectl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a kubectl that forwards nothing, and ends when it is told to, as the real one does after a failed connection. */
final class PortForwardTest {
    private static final String KUBECTL = """
            echo "$*" >>calls
            echo $$ >>pids
            if [ -e gone ]; then echo 'error: no pod is ready' >&2; exit 1; fi
            echo 'Forwarding from 127.0.0.1:4711 -> 7070'
            while [ ! -e lost ]; do sleep 0.05; done
            rm lost
            echo 'error: lost connection to pod' >&2
            exit 1
            """;

    private static final String FIRST = "port-forward -n shop pod/demo-0 :7070 --address 127.0.0.1";
    private static final String AGAIN = "port-forward -n shop pod/demo-0 4711:7070 --address 127.0.0.1";

    @TempDir
    Path directory;

    private PortForward forward() throws IOException {
        return forward(Duration.ofHours(1));
    }

    private PortForward forward(Duration probeInterval) throws IOException {
        Path program = FakeKubectl.write(directory, KUBECTL);
        Map<String, String> environment = Map.of("GM_KUBECTL", program.toString(), "PATH", System.getenv("PATH"));
        return new PortForward(
                new Kubectl(environment, Optional.empty()), "shop", () -> "pod/demo-0", 7070, probeInterval);
    }

    private void loseConnection() {
        try {
            Files.createFile(directory.resolve("lost"));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(directory.resolve("calls"));
    }

    @AfterEach
    void end() throws IOException {
        // whatever is started again ends by itself
        Files.createFile(directory.resolve("gone"));
        loseConnection();
    }

    @Test
    void anotherPodIsChosenUntilOneAnswers() throws IOException {
        List<Integer> asked = new ArrayList<>();

        int port = forward().open(at -> {
            asked.add(at);
            if (asked.size() < 3) {
                loseConnection();
            }
            return asked.size() == 3;
        });

        assertThat(port).isEqualTo(4711);
        assertThat(asked).containsExactly(4711, 4711, 4711);
        assertThat(calls()).containsExactly(FIRST, AGAIN, AGAIN);
    }

    @Test
    void aPodThatHangsIsLeftToTheCommand() throws IOException {
        assertThat(forward().open(_ -> false)).isEqualTo(4711);

        assertThat(calls()).containsExactly(FIRST);
    }

    @Test
    void thePortLeadsToAnotherPodAfterTheConnectionIsLost() throws IOException {
        forward().open(_ -> true);

        loseConnection();

        Awaitility.await().untilAsserted(() -> assertThat(calls()).containsExactly(FIRST, AGAIN));
    }

    @Test
    void kubectlIsReplacedAfterTwoProbesInARowWithoutAnAnswer() throws IOException {
        Queue<Boolean> answers = new ConcurrentLinkedQueue<>(List.of(true, false, true, false, true, false, false));

        forward(Duration.ofMillis(10)).open(_ -> Objects.requireNonNullElse(answers.poll(), true));

        Awaitility.await().untilAsserted(() -> assertThat(calls()).containsExactly(FIRST, AGAIN));
        assertThat(answers).isEmpty();
        long first =
                Long.parseLong(Files.readAllLines(directory.resolve("pids")).getFirst());
        Awaitility.await("the first one ends")
                .until(() -> ProcessHandle.of(first)
                        .flatMap(process -> process.info().command())
                        .isEmpty());
    }

    @Test
    void withoutAReadyPodKubectlSaysWhy() throws IOException {
        PortForward forward = forward();
        Files.createFile(directory.resolve("gone"));

        assertThatThrownBy(() -> forward.open(_ -> true))
                .isInstanceOf(CliFailure.class)
                .hasMessageEndingWith("error: no pod is ready");
        Files.delete(directory.resolve("gone"));
    }
}
