package io.groupmembership.sidecar.command;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;

/** The process that releases the member's lease if the agent is killed. {@code launcher/supervisor.c} explains when. */
public final class Supervisor {
    /**
     * The first argument that makes the agent's program only release a lease. An older version refuses it, and so
     * starts no command.
     */
    public static final String RELEASE_OPTION = "--goodbye";

    private static final int LOCK_SH = 1;

    private final int promiseFd;
    private final long pid;
    private boolean dismissed;

    private Supervisor(int promiseFd, long pid) {
        this.promiseFd = promiseFd;
        this.pid = pid;
    }

    /**
     * Call {@link ChildProcesses#prepare} first.
     *
     * @param arguments the arguments of the agent
     * @param recordBytes the room for the agent's promises
     */
    public static Supervisor start(List<String> arguments, int recordBytes) throws IOException {
        byte[] command = releaseCommand(arguments);
        int promiseFd;
        try (Arena arena = Arena.ofConfined()) {
            promiseFd =
                    Libc.call("memfd_create", arena.allocateFrom("gm-promises").address(), 0);
        } catch (NoSuchElementException e) {
            throw new IOException("the C library is too old", e);
        }
        if (promiseFd < 0 || Libc.call("flock", promiseFd, LOCK_SH) != 0) {
            throw new IOException("can't create a file in memory");
        }
        try (OutputStream out = new FileOutputStream(path(promiseFd))) {
            out.write(new byte[recordBytes]);
            out.write(command);
        }
        return new Supervisor(
                promiseFd,
                LauncherProcesses.spawn(
                        List.of("--supervise", Integer.toString(promiseFd)), CommandEnvironment.unchanged()));
    }

    /**
     * Builds the command that releases the lease from the agent's own command line, so that it finds the nodes in the
     * same way.
     */
    private static byte[] releaseCommand(List<String> arguments) throws IOException {
        List<String> line;
        try (InputStream in = new FileInputStream("/proc/self/cmdline")) {
            line = new ArrayList<>(List.of(new String(in.readAllBytes(), CommandEnvironment.ENCODING).split("\0", -1)));
        }
        int first = line.size() - 1 - arguments.size();
        if (first < 1 || !line.subList(first, line.size() - 1).equals(arguments)) {
            throw new IOException("the agent's arguments are not on its command line");
        }
        line.add(first, RELEASE_OPTION);
        line.set(0, System.getProperty("java.home") + "/bin/java");
        return String.join("\0", line).getBytes(CommandEnvironment.ENCODING);
    }

    private static File path(int descriptor) {
        return new File("/proc/self/fd/" + descriptor);
    }

    public File promiseFile() {
        return path(promiseFd);
    }

    /** Returns a copy of the spec whose runs this supervisor waits for. */
    public CommandSpec supervised(CommandSpec spec) {
        return new CommandSpec(spec.command(), spec.environment(), spec.stop(), promiseFd);
    }

    /** Ends the supervisor without a lease release, as when the agent has left by itself. */
    public synchronized void dismiss() {
        if (!dismissed) {
            dismissed = true;
            LauncherProcesses.reap(pid);
        }
    }
}
