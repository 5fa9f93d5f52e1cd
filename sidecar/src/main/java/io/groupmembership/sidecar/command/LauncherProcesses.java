package io.groupmembership.sidecar.command;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The agent's children on Linux, which are all launchers. The agent is a subreaper, so the processes of a launcher that
 * is killed become its children too. Thread-safe.
 */
final class LauncherProcesses {
    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final int WNOHANG = 1;
    private static final int SIGKILL = 9;
    private static final long KILL_TIMEOUT_NANOS = 2_000_000_000L;
    private static final long KILL_AGAIN_MILLIS = 2;

    /** Children that must not be killed as strays: the launchers, and processes inherited through exec. */
    private static final Set<Long> KNOWN = new HashSet<>();

    /** The launcher's executable; null before {@link #prepare}. */
    private static @Nullable File program;

    private LauncherProcesses() {}

    /** Whether this system has launchers. */
    static boolean areUsed() {
        return System.getProperty("os.name").equals("Linux") && new File("/proc/self/fd").exists();
    }

    /** Call this before the first start. Returns why no launcher can be started. */
    static synchronized Optional<String> prepare() {
        if (program == null) {
            try {
                program = LauncherExecutable.find();
            } catch (IOException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
            Libc.call("prctl", PR_SET_CHILD_SUBREAPER, 1);
            // a search of all processes would delay the start
            KNOWN.addAll(new File("/proc/thread-self/children").exists() ? listedChildren() : children());
        }
        return Optional.empty();
    }

    /** Starts a launcher, and returns its pid. The launcher inherits the socket, which is closed in this process. */
    static long start(int socket, List<String> command, Map<String, String> environment) throws IOException {
        // unlike the original, a duplicate stays open across exec
        int inherited = Libc.call("dup", socket);
        Libc.call("close", socket);
        if (inherited < 0) {
            throw new IOException("too many open files");
        }
        try {
            return spawn(
                    Stream.concat(Stream.of("--for-agent", Integer.toString(inherited), "--"), command.stream())
                            .toList(),
                    CommandEnvironment.with(environment));
        } finally {
            Libc.call("close", inherited);
        }
    }

    static synchronized long spawn(List<String> words, List<byte[]> environment) throws IOException {
        List<byte[]> arguments = Stream.concat(Stream.of("gm-launcher"), words.stream())
                .map(argument -> argument.getBytes(CommandEnvironment.ENCODING))
                .toList();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment pid = arena.allocate(JAVA_INT);
            long path =
                    Libc.string(arena, Objects.requireNonNull(program).getPath().getBytes(CommandEnvironment.ENCODING));
            int error = Libc.call(
                    "posix_spawn",
                    pid.address(),
                    path,
                    0,
                    0,
                    Libc.strings(arena, arguments),
                    Libc.strings(arena, environment));
            if (error != 0) {
                throw new IOException("its launcher " + program + " does not start, error number " + error);
            }
            KNOWN.add((long) pid.get(JAVA_INT, 0));
            return pid.get(JAVA_INT, 0);
        }
    }

    /** Kills and reaps a launcher. Call this once it has closed its socket, or has nothing left to supervise. */
    static void reap(long launcher) {
        Libc.call("kill", launcher, SIGKILL);
        Libc.call("waitpid", launcher, 0, 0);
        synchronized (LauncherProcesses.class) {
            KNOWN.remove(launcher);
        }
    }

    /**
     * Kills what launchers have left behind: each process becomes a child when its parent ends. Returns the survivors.
     */
    static Set<Long> killStrays() throws InterruptedException {
        long begunNanos = System.nanoTime();
        Set<Long> strays = killChildren();
        while (!strays.isEmpty() && System.nanoTime() - begunNanos < KILL_TIMEOUT_NANOS) {
            Thread.sleep(KILL_AGAIN_MILLIS);
            strays = killChildren();
        }
        return strays;
    }

    private static synchronized Set<Long> killChildren() {
        Set<Long> strays = children();
        strays.removeAll(KNOWN);
        for (long pid : strays) {
            Libc.call("kill", pid, SIGKILL);
            Libc.call("waitpid", pid, 0, WNOHANG);
        }
        return strays;
    }

    /**
     * Lists the children from two sources. The kernel's list has those that hidepid hides, but not every kernel has
     * that list.
     */
    private static Set<Long> children() {
        Set<Long> children = listedChildren();
        ProcessHandle.current().children().forEach(child -> children.add(child.pid()));
        return children;
    }

    private static Set<Long> listedChildren() {
        Set<Long> children = new TreeSet<>();
        for (File thread : Objects.requireNonNullElse(new File("/proc/self/task").listFiles(), new File[0])) {
            try (InputStream in = new FileInputStream(new File(thread, "children"))) {
                for (var pids = new StringTokenizer(new String(in.readAllBytes(), StandardCharsets.US_ASCII));
                        pids.hasMoreTokens(); ) {
                    children.add(Long.valueOf(pids.nextToken()));
                }
            } catch (IOException e) {
                // the thread has ended
            }
        }
        return children;
    }
}
