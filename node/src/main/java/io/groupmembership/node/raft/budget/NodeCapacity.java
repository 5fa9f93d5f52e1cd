package io.groupmembership.node.raft.budget;

import io.groupmembership.membership.StateSize;
import java.nio.file.Path;

/**
 * Calculates how much of a node's heap and volume the state may take. {@code docs/internals/bounds.md} explains what
 * the rest is for.
 */
public final class NodeCapacity {
    private static final long RESERVE_BYTES = 384L << 20;

    /**
     * The state may take one of this many shares of the volume. Two snapshots are kept while a third is written and a
     * backup is sent. Histories and the log need two more shares.
     */
    private static final int SHARES_OF_A_VOLUME = 6;

    /** The most that histories and the log take on a new peer, however large its volume is. */
    private static final long HISTORIES_AND_LOG_BYTES = 256L << 20;

    private NodeCapacity() {}

    /** Returns this node's capacity. Reads the volume's size each time, because a volume can grow. */
    public static StateSize ofThisNode(Path volume) {
        return of(Runtime.getRuntime().maxMemory(), volumeBytes(volume));
    }

    static StateSize of(long heapBytes, long volumeBytes) {
        long reserve = Math.min(heapBytes / 2, RESERVE_BYTES + heapBytes / 8);
        return new StateSize(heapBytes - reserve, volumeBytes / SHARES_OF_A_VOLUME);
    }

    /** Returns the size of the volume. A file system that reports no size counts as large enough. */
    public static long volumeBytes(Path volume) {
        long bytes = volume.toFile().getTotalSpace();
        return bytes > 0 ? bytes : Long.MAX_VALUE;
    }

    /** Returns how much free space the volume lacks for a new peer to catch up; not positive if it has enough. */
    public static long missingBytesToJoin(Path volume, long stateBytes) {
        long size = volumeBytes(volume);
        long free = size == Long.MAX_VALUE ? size : volume.toFile().getUsableSpace();
        return stateBytes + Math.min(size / SHARES_OF_A_VOLUME * 2, HISTORIES_AND_LOG_BYTES) - free;
    }

    /** Returns how many bytes of requests may wait for a log entry. */
    public static long queueBytes() {
        return Math.min(Runtime.getRuntime().maxMemory() / 16, 64L << 20);
    }
}
