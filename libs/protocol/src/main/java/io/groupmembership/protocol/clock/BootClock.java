package io.groupmembership.protocol.clock;

import java.util.Locale;
import java.util.Optional;

/**
 * Nanoseconds since this machine was started, including the time that it was suspended: a member whose lease expired
 * during a suspension must know this when it wakes up, and on Linux {@link System#nanoTime} does not count that time.
 *
 * <p>The first of these that works is used for the life of the process:
 * <ol>
 *   <li>CLOCK_BOOTTIME, if Java 23 or newer may call native code ({@code --enable-native-access}): 28 ns, no garbage
 *       ({@link System#nanoTime} took 24 ns there).
 *   <li>/proc/uptime, the same clock in hundredths of a second, at some microseconds per reading.
 *   <li>{@link System#nanoTime}, on systems with neither; whether it counts suspension depends on the system.
 * </ol>
 *
 * <p>The first two are the same clock in all processes of a machine, so their readings may be compared, except in a
 * container with its own time namespace or its own /proc/uptime.
 */
public final class BootClock implements LeaseClock {
    /** The clock that is used. */
    public enum Source {
        BOOTTIME(true),
        UPTIME(true),
        NANO_TIME(false);

        private final boolean shared;

        Source(boolean shared) {
            this.shared = shared;
        }

        /** Whether readings may be compared with those of other processes, and count suspension. */
        public boolean isShared() {
            return shared;
        }

        /** Like {@link #isShared()}, for another process's clock, by its name. */
        public static boolean isShared(String word) {
            for (Source source : values()) {
                if (source.word().equals(word)) {
                    return source.shared;
                }
            }
            return false;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Holds the clock, which is selected at the first use. */
    private static final class Chosen {
        static final BootClock CLOCK = choose();
    }

    private final Source source;
    private final LeaseClock clock;

    private BootClock(Source source, LeaseClock clock) {
        this.source = source;
        this.clock = clock;
    }

    /** The clock of this process. */
    public static BootClock system() {
        return Chosen.CLOCK;
    }

    private static BootClock choose() {
        Optional<LeaseClock> boottime = NativeBootTime.open();
        if (boottime.isPresent()) {
            return new BootClock(Source.BOOTTIME, boottime.get());
        }
        Optional<LeaseClock> uptime = UptimeFile.open();
        if (uptime.isPresent()) {
            return new BootClock(Source.UPTIME, uptime.get());
        }
        return new BootClock(Source.NANO_TIME, System::nanoTime);
    }

    public Source source() {
        return source;
    }

    @Override
    public long nanos() {
        return clock.nanos();
    }

    @Override
    public void sleepUntil(long endNanos) throws InterruptedException {
        clock.sleepUntil(endNanos);
    }
}
