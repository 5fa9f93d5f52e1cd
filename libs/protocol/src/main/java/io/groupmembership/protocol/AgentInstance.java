package io.groupmembership.protocol;

import java.util.UUID;

/**
 * The instance of an agent that can count three seats: a UUID of version 8, whose content RFC 9562 leaves to its user.
 * It ends with the agent's {@link Machine} and a marker, and the other 74 bits are random.
 *
 * <p>Nodes of all releases store an instance as it is. So an agent can get three seats whenever and wherever it joined.
 */
public final class AgentInstance {
    private static final int VERSION = 8;
    private static final int MARKER = 0x676D03;
    private static final long VERSION_BITS = 0xF000;
    private static final long VARIANT_AND_RANDOM_BITS = 0xFFFF_0000_0000_0000L;

    private AgentInstance() {}

    /** @param random a UUID of version 4 */
    public static UUID of(Machine machine, UUID random) {
        return new UUID(
                (random.getMostSignificantBits() & ~VERSION_BITS) | (VERSION << 12),
                (random.getLeastSignificantBits() & VARIANT_AND_RANDOM_BITS)
                        | ((long) machine.label() << Machine.BITS)
                        | MARKER);
    }

    public static boolean countsSeats(UUID instance) {
        return instance.version() == VERSION && (instance.getLeastSignificantBits() & Machine.MASK) == MARKER;
    }

    public static Machine machineOf(UUID instance) {
        return countsSeats(instance)
                ? new Machine((int) (instance.getLeastSignificantBits() >>> Machine.BITS) & Machine.MASK)
                : Machine.UNKNOWN;
    }
}
