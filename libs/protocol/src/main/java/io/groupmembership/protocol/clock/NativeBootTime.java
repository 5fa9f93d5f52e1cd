package io.groupmembership.protocol.clock;

import java.lang.invoke.MethodHandle;
import java.util.Optional;

/**
 * {@code clock_gettime(CLOCK_BOOTTIME)} of a 64-bit Linux. It needs no system call and never blocks, so the call skips
 * the transitions that longer calls need, and writes to an array of the calling thread.
 */
final class NativeBootTime implements LeaseClock {
    private static final int CLOCK_BOOTTIME = 7;
    private static final int INTERRUPTED_CALL = 4;
    private static final long NANOS_OF_SECOND = 1_000_000_000;

    /** An array that C code can use as {@code struct timespec}, which is two numbers of 64 bits. */
    private static final class Timespec {
        final long[] fields = new long[2];
        final Object segment = ForeignFunctions.addressOf(fields);
    }

    /** Linked at the first use. These are constants, so that a call is inlined. */
    private static final class Linked {
        static final MethodHandle CLOCK_GETTIME =
                ForeignFunctions.function("clock_gettime", true, "JAVA_INT", "ADDRESS");
        static final ThreadLocal<Timespec> TIMESPEC = ThreadLocal.withInitial(Timespec::new);
    }

    private NativeBootTime() {}

    /** {@code clock_nanosleep}. It blocks, so it needs these transitions, and memory that does not move. */
    private static final class LinkedSleep {
        private static final int TIMER_ABSTIME = 1;
        static final MethodHandle CLOCK_NANOSLEEP =
                ForeignFunctions.function("clock_nanosleep", false, "JAVA_INT", "JAVA_INT", "ADDRESS", "ADDRESS");
        static final Object NULL = ForeignFunctions.nullAddress();
    }

    /**
     * Opens the clock. Returns empty on other systems, before Java 23, and without native access, because the runtime
     * would warn or refuse.
     */
    static Optional<LeaseClock> open() {
        if (!System.getProperty("os.name").equals("Linux") || !ForeignFunctions.isUsable()) {
            return Optional.empty();
        }
        try {
            LeaseClock clock = new NativeBootTime();
            clock.nanos();
            return Optional.of(clock);
        } catch (RuntimeException | LinkageError e) {
            return Optional.empty();
        }
    }

    @Override
    public long nanos() {
        Timespec timespec = Linked.TIMESPEC.get();
        int result;
        try {
            result = (int) Linked.CLOCK_GETTIME.invokeExact(CLOCK_BOOTTIME, timespec.segment);
        } catch (Throwable e) {
            throw new IllegalStateException("clock_gettime can't be called", e);
        }
        if (result != 0) {
            throw new IllegalStateException("this system has no CLOCK_BOOTTIME");
        }
        return timespec.fields[0] * NANOS_OF_SECOND + timespec.fields[1];
    }

    /**
     * Wakes up at that time or, if the machine is suspended then, as soon as it resumes. An interrupt does not end the
     * sleep.
     */
    @Override
    public void sleepUntil(long endNanos) throws InterruptedException {
        if (!slept(endNanos)) {
            LeaseClock.super.sleepUntil(endNanos);
        }
    }

    /** False if the system lacks or forbids this call, so that the caller sleeps in another way instead of spinning. */
    private static boolean slept(long endNanos) {
        try {
            ForeignFunctions.Copy end =
                    ForeignFunctions.Copy.of(endNanos / NANOS_OF_SECOND, endNanos % NANOS_OF_SECOND);
            try {
                int result = (int) LinkedSleep.CLOCK_NANOSLEEP.invokeExact(
                        CLOCK_BOOTTIME, LinkedSleep.TIMER_ABSTIME, end.address(), LinkedSleep.NULL);
                return result == 0 || result == INTERRUPTED_CALL;
            } finally {
                end.arena().close();
            }
        } catch (Throwable e) {
            throw new IllegalStateException("clock_nanosleep can't be called", e);
        }
    }
}
