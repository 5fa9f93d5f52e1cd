package io.groupmembership.sidecar.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The processes that a command has started, directly or indirectly.
 *
 * <p>A process belongs to the command if it descends from it, or if it has the command's mark in its environment. The
 * mark finds processes whose parent has ended, such as those of a shell or start script. A process group would find
 * both, but a command in its own group could not use the terminal.
 */
final class CommandProcesses {
    /** Contains the marks of all agents above a process, because a command may itself be an agent. */
    static final String VARIABLE = "GM_COMMAND_MARK";

    private static final Path PROC = Path.of("/proc");
    private static final long LOOK_MILLIS = 100;
    private static final Duration KILL_LIMIT = Duration.ofSeconds(2);

    private final String mark = UUID.randomUUID().toString();

    String mark() {
        return mark;
    }

    void mark(Map<String, String> environment) {
        environment.merge(VARIABLE, mark, (outer, own) -> outer + " " + own);
    }

    /**
     * Asks all processes to end, and kills those that remain after the grace period.
     *
     * @param command the first process, which may already have ended
     */
    void end(ProcessHandle command, Duration grace) throws InterruptedException {
        end(command, ProcessHandle::destroy, grace);
        end(command, ProcessHandle::destroyForcibly, KILL_LIMIT);
    }

    /**
     * Ending processes may start others, for example in a shell's trap. These get the signal when the first ones have
     * ended.
     */
    private void end(ProcessHandle command, Consumer<ProcessHandle> signal, Duration limit)
            throws InterruptedException {
        long endNanos = System.nanoTime() + limit.toNanos();
        Set<ProcessHandle> signalled = alive(command);
        while (!signalled.isEmpty() && endNanos - System.nanoTime() > 0) {
            signalled.forEach(signal);
            Set<ProcessHandle> left;
            do {
                Thread.sleep(LOOK_MILLIS);
                left = alive(command);
            } while (!Collections.disjoint(left, signalled) && endNanos - System.nanoTime() > 0);
            signalled = left;
        }
    }

    /**
     * Does not use {@link ProcessHandle#onExit}: it would wait until an ended process is collected by its new parent.
     */
    Set<ProcessHandle> alive(ProcessHandle command) {
        Set<ProcessHandle> found = new HashSet<>(marked());
        Stream.concat(Stream.of(command), command.descendants())
                .filter(ProcessHandle::isAlive)
                .forEach(found::add);
        return found;
    }

    /** Empty on systems without /proc. */
    private Set<ProcessHandle> marked() {
        Set<ProcessHandle> found = new HashSet<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                if (isMarked(process)) {
                    Optional<ProcessHandle> handle = ProcessHandle.of(
                            Long.parseLong(process.getFileName().toString()));
                    handle.ifPresent(found::add);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            return found;
        }
        return found;
    }

    private boolean isMarked(Path process) {
        try {
            return new String(Files.readAllBytes(process.resolve("environ")), StandardCharsets.ISO_8859_1)
                    .contains(mark);
        } catch (IOException e) {
            // it has ended, or belongs to another user
            return false;
        }
    }
}
