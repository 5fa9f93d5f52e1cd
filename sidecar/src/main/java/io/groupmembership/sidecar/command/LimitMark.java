package io.groupmembership.sidecar.command;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Marks a new process with a number as its soft limit of file locks, which Linux shows in {@code /proc/PID/limits} but
 * does not enforce. All descendants inherit it. Unlike a variable, it survives in a process that clears or overwrites
 * its environment, as PostgreSQL and nginx do.
 */
final class LimitMark {
    private static final int RLIMIT_LOCKS = 10;
    private static final boolean POSSIBLE =
            System.getProperty("os.name").equals("Linux") && ValueLayout.ADDRESS.byteSize() == Long.BYTES;

    /** Linked at the first use. */
    private static final class Linked {
        static final MethodHandle GET = link("getrlimit");
        static final MethodHandle SET = link("setrlimit");

        @SuppressWarnings("restricted")
        private static MethodHandle link(String name) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow(name),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS),
                    Linker.Option.critical(true));
        }
    }

    private LimitMark() {}

    /**
     * Starts a process with the mark, or without it if the system does not allow that. The agent has the limit itself
     * for that moment, so it must start all its processes here.
     */
    static synchronized Process start(ProcessBuilder builder, long mark) throws IOException {
        long[] softAndHard = new long[2];
        boolean marked = POSSIBLE && call(Linked.GET, softAndHard) && call(Linked.SET, mark, softAndHard[1]);
        try {
            return builder.start();
        } finally {
            if (marked) {
                boolean _ = call(Linked.SET, softAndHard);
            }
        }
    }

    static synchronized Process startUnmarked(ProcessBuilder builder) throws IOException {
        return builder.start();
    }

    private static boolean call(MethodHandle function, long... limits) {
        try {
            return (int) function.invokeExact(RLIMIT_LOCKS, MemorySegment.ofArray(limits)) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("can't read or set a resource limit", e);
        }
    }
}
