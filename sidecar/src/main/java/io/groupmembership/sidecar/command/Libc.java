package io.groupmembership.sidecar.command;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.List;

/** Calls functions of the C library whose arguments are all numbers or addresses. */
final class Libc {
    private static final int ARGUMENTS = 6;

    /** One handle serves all, because linking one takes time and memory. A function ignores arguments that it lacks. */
    @SuppressWarnings("restricted")
    private static final MethodHandle FUNCTION = Linker.nativeLinker()
            .downcallHandle(
                    FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));

    private Libc() {}

    static int call(String name, long... arguments) {
        long[] all = Arrays.copyOf(arguments, ARGUMENTS);
        MemorySegment function = Linker.nativeLinker().defaultLookup().findOrThrow(name);
        try {
            return (int) FUNCTION.invokeExact(function, all[0], all[1], all[2], all[3], all[4], all[5]);
        } catch (Throwable e) {
            throw new IllegalStateException("can't call " + name, e);
        }
    }

    /** The address of a copy that ends with a zero. */
    static long string(Arena arena, byte[] text) {
        return arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(text, text.length + 1))
                .address();
    }

    /** The address of an array like argv. */
    static long strings(Arena arena, List<byte[]> texts) {
        long[] addresses = new long[texts.size() + 1];
        for (int i = 0; i < texts.size(); i++) {
            addresses[i] = string(arena, texts.get(i));
        }
        return arena.allocateFrom(JAVA_LONG, addresses).address();
    }
}
