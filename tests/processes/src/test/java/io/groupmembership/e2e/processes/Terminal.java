package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.StartedResources;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A shell into which a test types commands of the manual. */
final class Terminal implements StartedResources.Part {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** What only looks, and may come too early. */
    private static final Pattern READ = Pattern.compile("\\./gm (groups|members|explain|kv get) .*|\\./gm groups");

    private final Process shell;
    private final Writer keys;
    private final Path screen;
    private int typed;

    private Terminal(Process shell, Path screen) {
        this.shell = shell;
        this.keys = shell.outputWriter(StandardCharsets.UTF_8);
        this.screen = screen;
    }

    /** @param inside the words before a command that run it where the shell is to be */
    static Terminal open(List<String> inside, Path directory) throws IOException {
        List<String> command = new ArrayList<>(inside);
        command.addAll(List.of("bash", "--norc"));
        Path screen = Files.createTempFile(directory, "terminal-", ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(screen.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("GM_"));
        builder.environment().put("GM_NO_BUILD", "1");
        builder.environment().put("GM_JAVA_HOME", System.getProperty("java.home"));
        // without a terminal, curl reports its progress
        Files.writeString(directory.resolve(".curlrc"), "silent\nshow-error\n");
        builder.environment().put("CURL_HOME", directory.toString());
        Terminal terminal = StartedResources.add(new Terminal(builder.start(), screen));
        // whoever enters another namespace of mounts is in its root directory
        terminal.keys.write("cd '" + directory + "'\n");
        return terminal;
    }

    /** Types a command, and waits for what the manual says; a command that goes on after it is left alone. */
    void type(ManualCommand command) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            int before = text().length();
            typed++;
            keys.write(command.text() + "\nprintf '\\n==== " + typed + " ended with %s\\n' $?\n");
            keys.flush();
            Pattern ended = Pattern.compile("\n==== " + typed + " ended with (\\d+)\n");
            String printed = await("%s to print\n%s".formatted(command.text(), command.output()))
                    .atMost(TIMEOUT)
                    .until(
                            () -> text().substring(before),
                            text -> ended.matcher(text).find()
                                    || (!command.output().isEmpty() && command.prints(text)));
            Matcher end = ended.matcher(printed);
            String output = end.find() ? printed.substring(0, end.start()) : printed;
            if (command.prints(output) || !READ.matcher(command.text()).matches() || System.nanoTime() > deadline) {
                assertThat(command.prints(output))
                        .as("%s prints\n%s\nand not\n%s", command.text(), output, command.output())
                        .isTrue();
                assertThat(end.reset().find() ? end.group(1) : "0")
                        .as("the exit status of %s, which prints\n%s", command.text(), output)
                        .isEqualTo("0");
                return;
            }
        }
    }

    void type(List<ManualCommand> commands) throws IOException {
        for (ManualCommand command : commands) {
            type(command);
        }
    }

    /** Waits until the last line of a command that goes on begins like this. */
    void awaitLast(String beginning) {
        await("the line " + beginning)
                .atMost(TIMEOUT)
                .until(() -> text().lines().toList().getLast().startsWith(beginning));
    }

    void awaitLine(String line) {
        await("the line " + line).atMost(TIMEOUT).until(() -> text().lines().anyMatch(line::equals));
    }

    private String text() throws IOException {
        return Files.readString(screen, StandardCharsets.UTF_8);
    }

    @Override
    public void end() {
        shell.descendants().forEach(ProcessHandle::destroyForcibly);
        shell.destroyForcibly();
    }

    @Override
    public String lastWords() {
        return FileTail.of(screen);
    }
}
