package io.groupmembership.protocol.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The start of this process's container, by the boot clock: the start of its first process. That is process 1 if it
 * belongs to this container. If the containers of a pod share their processes, it is the topmost ancestor visible from
 * inside. Outside containers it is the start of the machine.
 *
 * @param parent the process id of the parent; 0 if it is not visible
 * @param startedNanos the start of the process, or up to a hundredth of a second later
 */
record ProcessStart(long parent, long startedNanos) {
    /** Linux gives times in hundredths of a second. */
    private static final long TICK_NANOS = 10_000_000;

    /** Fields 4 and 22. Field 2, the name, ends with the last parenthesis, so counting begins with field 3. */
    private static final int PARENT = 4 - 3;

    private static final int STARTED = 22 - 3;
    private static final int MAX_ANCESTORS = 64;

    /** Returns when this process's container was started; empty if the system does not provide it. */
    static Optional<Long> ofContainer() {
        return ofContainer(Path.of("/proc"));
    }

    static Optional<Long> ofContainer(Path proc) {
        // a process of kubectl exec has no visible parent, so its ancestors don't lead to process 1
        Optional<String> mounts = text(proc.resolve("self/mountinfo"));
        boolean sameContainer = mounts.isPresent() && mounts.equals(text(proc.resolve("1/mountinfo")));
        Optional<ProcessStart> first = read(proc, sameContainer ? "1" : "self");
        for (int i = 0; i < MAX_ANCESTORS && first.isPresent() && first.get().parent > 0; i++) {
            Optional<ProcessStart> parent = read(proc, Long.toString(first.get().parent));
            if (parent.isEmpty()) {
                break;
            }
            first = parent;
        }
        return first.map(ProcessStart::startedNanos);
    }

    private static Optional<ProcessStart> read(Path proc, String process) {
        return text(proc.resolve(process).resolve("stat")).flatMap(ProcessStart::parse);
    }

    private static Optional<String> text(Path file) {
        try {
            return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    static Optional<ProcessStart> parse(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        return fields.length > STARTED
                        && fields[PARENT].matches("[0-9]{1,10}")
                        && fields[STARTED].matches("[0-9]{1,15}")
                ? Optional.of(new ProcessStart(
                        Long.parseLong(fields[PARENT]), (Long.parseLong(fields[STARTED]) + 1) * TICK_NANOS))
                : Optional.empty();
    }
}
