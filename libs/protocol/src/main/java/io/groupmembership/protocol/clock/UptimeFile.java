package io.groupmembership.protocol.clock;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * The first number of /proc/uptime: CLOCK_BOOTTIME in hundredths of a second. The file rounds it down, so a hundredth
 * is added: otherwise a lease could seem to run after its end.
 */
final class UptimeFile implements LeaseClock {
    static final long TICK_NANOS = 10_000_000;

    private static final String PATH = "/proc/uptime";
    private static final int MAX_BYTES = 64;

    /** This is not a channel, because an interrupt of the reading thread would close that for all threads. */
    private final RandomAccessFile file;

    private final byte[] text = new byte[MAX_BYTES];

    private UptimeFile(RandomAccessFile file) {
        this.file = file;
    }

    /** Opens the clock. Returns empty if there is no such file, or it has another format. */
    static Optional<LeaseClock> open() {
        try {
            UptimeFile uptime = new UptimeFile(new RandomAccessFile(PATH, "r"));
            uptime.nanos();
            return Optional.of(uptime);
        } catch (IOException | IllegalStateException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    @Override
    public synchronized long nanos() {
        try {
            file.seek(0);
            int length = file.read(text, 0, text.length);
            return parse(text, length) + TICK_NANOS;
        } catch (IOException e) {
            throw new UncheckedIOException(PATH, e);
        }
    }

    /** @throws IllegalStateException if the text does not begin with seconds, a point and two digits */
    static long parse(byte[] text, int length) {
        long hundredths = 0;
        int at = 0;
        for (; at < length && text[at] >= '0' && text[at] <= '9'; at++) {
            hundredths = hundredths * 10 + (text[at] - '0');
        }
        boolean shape = at > 0
                && at + 3 < length
                && text[at] == '.'
                && isDigit(text[at + 1])
                && isDigit(text[at + 2])
                && text[at + 3] == ' ';
        if (!shape) {
            throw new IllegalStateException(PATH + " has an unknown format");
        }
        hundredths = hundredths * 100 + (text[at + 1] - '0') * 10L + (text[at + 2] - '0');
        return hundredths * TICK_NANOS;
    }

    private static boolean isDigit(byte character) {
        return character >= '0' && character <= '9';
    }
}
