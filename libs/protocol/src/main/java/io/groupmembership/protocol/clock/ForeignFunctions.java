package io.groupmembership.protocol.clock;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Array;
import java.lang.reflect.Method;

/**
 * The part of {@code java.lang.foreign} that the clock needs. It uses reflection, because this module is compiled for
 * Java 17, which lacks that package. Each method throws a {@link LinkageError} if the runtime is too old.
 */
final class ForeignFunctions {
    private ForeignFunctions() {}

    /** Whether this is a 64-bit runtime that lets this module call native code without a warning. */
    static boolean isUsable() {
        try {
            Method enabled = Module.class.getMethod("isNativeAccessEnabled");
            return (boolean) enabled.invoke(ForeignFunctions.class.getModule())
                    && (long) type("MemoryLayout").getMethod("byteSize").invoke(layout("ADDRESS")) == Long.BYTES;
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    /**
     * A function of the C library that returns an int. Its addresses have the type Object.
     *
     * @param isCritical whether it never blocks, and so may skip the transitions and write to a Java array
     * @param parameters names of constants of {@code ValueLayout}
     */
    static MethodHandle function(String name, boolean isCritical, String... parameters) {
        try {
            Object layouts = Array.newInstance(type("MemoryLayout"), parameters.length);
            for (int i = 0; i < parameters.length; i++) {
                Array.set(layouts, i, layout(parameters[i]));
            }
            Object descriptor = type("FunctionDescriptor")
                    .getMethod("of", type("MemoryLayout"), layouts.getClass())
                    .invoke(null, layout("JAVA_INT"), layouts);
            Class<?> option = type("Linker$Option");
            Object options = Array.newInstance(option, isCritical ? 1 : 0);
            if (isCritical) {
                Array.set(
                        options, 0, option.getMethod("critical", boolean.class).invoke(null, true));
            }
            Object linker = type("Linker").getMethod("nativeLinker").invoke(null);
            Object address = type("SymbolLookup")
                    .getMethod("findOrThrow", String.class)
                    .invoke(type("Linker").getMethod("defaultLookup").invoke(linker), name);
            MethodHandle handle = (MethodHandle) type("Linker")
                    .getMethod("downcallHandle", type("MemorySegment"), type("FunctionDescriptor"), options.getClass())
                    .invoke(linker, address, descriptor, options);
            return handle.asType(handle.type().erase());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("can't link " + name, e);
        }
    }

    /** The address of an array, for a critical function. */
    static Object addressOf(long[] array) {
        try {
            return type("MemorySegment").getMethod("ofArray", long[].class).invoke(null, (Object) array);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("can't wrap an array", e);
        }
    }

    static Object nullAddress() {
        try {
            return type("MemorySegment").getField("NULL").get(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("no null address", e);
        }
    }

    /** Memory that does not move, with a copy of some numbers. Only the thread that has created it may use it. */
    record Copy(AutoCloseable arena, Object address) {
        static Copy of(long... numbers) throws ReflectiveOperationException {
            Object arena = type("Arena").getMethod("ofConfined").invoke(null);
            Object address = type("SegmentAllocator")
                    .getMethod("allocateFrom", type("ValueLayout$OfLong"), long[].class)
                    .invoke(arena, layout("JAVA_LONG"), numbers);
            return new Copy((AutoCloseable) arena, address);
        }
    }

    private static Object layout(String name) throws ReflectiveOperationException {
        return type("ValueLayout").getField(name).get(null);
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName("java.lang.foreign." + name);
    }
}
