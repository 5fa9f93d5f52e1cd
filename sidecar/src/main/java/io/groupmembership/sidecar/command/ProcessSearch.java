package io.groupmembership.sidecar.command;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the living processes of a command while it is being ended. Those are the command, the processes with its mark
 * in their limits or their environment, and the descendants of all these. The mark finds processes whose parent has
 * ended. A process group would miss those that start a session, and a command in its own group can't use the terminal.
 *
 * <p>It examines each process once, so use it for seconds only: process ids are reused. Not thread-safe.
 */
final class ProcessSearch {
    private static final File PROC = new File("/proc");
    private static final Optional<Status> AGENT =
            Status.of(ProcessHandle.current().pid());

    /** Other programs may start processes all the time. */
    private static final int MAX_PASSES = 20;

    private final List<ProcessHandle> commands;
    private final List<String> marks;
    private final Set<String> examined = new HashSet<>();
    private final Map<Long, ProcessHandle> found = new HashMap<>();

    /** The fields of {@code /proc/PID/stat} that matter here. */
    private record Status(long pid, long parent, long startedTicks, boolean isZombie) {
        static Optional<Status> of(long pid) {
            String text = read(pid, "stat");
            // the name in parentheses may contain anything
            String[] fields = text.substring(text.lastIndexOf(')') + 1).split(" ", 22);
            if (fields.length < 22) {
                return Optional.empty();
            }
            // a process whose main thread has ended is shown as a zombie, although its other threads run
            boolean isZombie = fields[1].equals("Z") && fields[18].equals("1");
            return Optional.of(new Status(pid, Long.parseLong(fields[2]), Long.parseLong(fields[20]), isZombie));
        }
    }

    /** @param commands their first processes, which may already have ended */
    ProcessSearch(List<ProcessHandle> commands, List<Long> marks) {
        this.commands = commands;
        this.marks = marks.stream().map(String::valueOf).toList();
        commands.forEach(command -> found.put(command.pid(), command));
    }

    /** Without /proc, only descendants are found. */
    static boolean findsOrphans() {
        return AGENT.isPresent();
    }

    Set<ProcessHandle> alive() {
        // before the listing, which must include the children that these have started last
        found.values().removeIf(ProcessSearch::hasEnded);
        if (AGENT.isEmpty()) {
            Stream.concat(commands.stream(), commands.stream().flatMap(ProcessHandle::descendants))
                    .filter(ProcessHandle::isAlive)
                    .forEach(process -> found.put(process.pid(), process));
            return Set.copyOf(found.values());
        }
        // a listed process may start another and end before it is examined
        int passes = 1;
        while (examineNew(AGENT.get()) && passes < MAX_PASSES) {
            passes++;
        }
        return Set.copyOf(found.values());
    }

    /** {@link ProcessHandle#isAlive} is true until the process's new parent has collected it. */
    private static boolean hasEnded(ProcessHandle process) {
        return !process.isAlive()
                || Status.of(process.pid()).filter(Status::isZombie).isPresent();
    }

    /** Returns whether there was a new process. */
    private boolean examineNew(Status agent) {
        String[] names = PROC.list();
        List<Status> others = new ArrayList<>();
        boolean anyNew = false;
        for (String name : names == null ? new String[0] : names) {
            if (Character.isDigit(name.charAt(0)) && examined.add(name)) {
                anyNew = true;
                Status.of(Long.parseLong(name))
                        .filter(one -> one.startedTicks >= agent.startedTicks && one.pid != agent.pid && !one.isZombie)
                        .ifPresent(others::add);
            }
        }
        others.removeIf(one -> add(one, found.containsKey(one.parent) || isMarked(one.pid)));
        boolean grew = true;
        while (grew) {
            // a child may be listed before its parent
            grew = others.removeIf(one -> add(one, found.containsKey(one.parent)));
        }
        return anyNew;
    }

    private boolean add(Status status, boolean belongs) {
        if (belongs) {
            ProcessHandle.of(status.pid).ifPresent(process -> found.put(status.pid, process));
        }
        return belongs;
    }

    private boolean isMarked(long pid) {
        return Stream.of("limits", "environ").anyMatch(file -> marks.stream().anyMatch(read(pid, file)::contains));
    }

    /** Empty if the process has ended, or belongs to another user. */
    private static String read(long pid, String file) {
        try (InputStream in = new FileInputStream("/proc/" + pid + "/" + file)) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
