package io.groupmembership.node;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * This process's limit on open files and connections, and the share of it that clients may use. The rest is reserved
 * for the log, the other nodes and the members: a node that runs out of files can't write, and its members lose their
 * monitor.
 *
 * @param max the maximum number of open files, as in {@code ulimit -n}
 */
public record OpenFileLimit(long max) {
    public static OpenFileLimit ofThisProcess() {
        return new OpenFileLimit(
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                        ? system.getMaxFileDescriptorCount()
                        : Long.MAX_VALUE);
    }

    public int maxClientConnections() {
        return share(2, 5);
    }

    /**
     * Returns the limit on streams. It is below the limit on connections, so that connections remain for requests, and
     * for refusing further streams.
     */
    public int maxStreams() {
        return share(8, 25);
    }

    private int share(int numerator, int denominator) {
        return Math.clamp(max / denominator * numerator, 1, Integer.MAX_VALUE);
    }
}
