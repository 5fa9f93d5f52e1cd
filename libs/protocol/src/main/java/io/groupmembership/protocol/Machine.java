package io.groupmembership.protocol;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Tells processes that fail together from those that don't. Two machines rarely have the same label, and then a member
 * only gets another monitor.
 *
 * <p>The label is part of a node's boot id and of an {@link AgentInstance}. All releases store those, so it needs no
 * new format.
 *
 * @param label {@value #BITS} bits
 */
public record Machine(int label) {
    public static final Machine UNKNOWN = new Machine(0);

    static final int BITS = 24;
    static final int MASK = (1 << BITS) - 1;

    private static final int SHIFT = Long.SIZE - BITS;

    public static Machine named(String name) {
        CRC32C hash = new CRC32C();
        hash.update(name.getBytes(StandardCharsets.UTF_8));
        return new Machine(1 + (int) (hash.getValue() % MASK));
    }

    /** The boot id of an older release is all random, so that node seems to have a machine of its own. */
    public static Machine ofBootId(long bootId) {
        return new Machine((int) (bootId >>> SHIFT));
    }

    /** A boot id of a node on this machine, with 40 bits of this random number. */
    public long bootId(long random) {
        return ((long) label << SHIFT) | (random >>> BITS);
    }

    public boolean isKnown() {
        return label != 0;
    }
}
