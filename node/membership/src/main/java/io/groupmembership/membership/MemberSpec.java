package io.groupmembership.membership;

import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import io.groupmembership.protocol.AgentInstance;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.Machine;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A joiner's description of itself, packed into one byte array. It stays packed from the request through the log into
 * the state and the snapshot, because a cluster may have a million of them. About 75 bytes for a member with an agent.
 *
 * <pre>
 * mode (1 byte), flags (1 byte): 1 with an instance, 2 if it may lead only once it is ready, 4 for a standby,
 * 8 for a pod without an agent, 16 if its command runs only while it leads, 32 if it joins drained,
 * 64 for a standby with a check of its own;
 * the instance (16 bytes), memberId, address, heartbeatAddress (empty if it is the address),
 * metadata: count, then key and value each
 * </pre>
 *
 * Two specs are equal when their bytes are; metadata is packed in the order of its keys.
 */
public final class MemberSpec {
    /** The maximum packed size. Every spec within the API's limits is smaller. */
    public static final int MAX_BYTES = 16 * 1024;

    private static final int TEXT_BYTES = 4 * Limits.ADDRESS_CHARACTERS;
    private static final int HEAD_BYTES = 2;
    private static final int INSTANCE_BYTES = 16;
    private static final int HAS_INSTANCE = 1;
    private static final int LEADS_WHEN_READY = 2;
    private static final int STANDS_BY = 4;
    private static final int POD_WITHOUT_AGENT = 8;
    private static final int WHILE_LEADER = 16;
    private static final int JOINS_DRAINED = 32;
    private static final int STANDBY_CHECK = 64;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] packed;
    private final int idHash;

    private MemberSpec(byte[] packed) {
        this.packed = packed;
        int start = idStart();
        this.idHash = hash(packed, start, start + idLength());
    }

    /**
     * Packs the description. Only checks its size: names and limits are checked when requests arrive.
     *
     * @throws IllegalArgumentException if it is larger than those limits allow
     */
    public static MemberSpec of(
            String memberId,
            String address,
            HeartbeatMode mode,
            String heartbeatAddress,
            Optional<UUID> instance,
            Map<String, String> metadata) {
        WireWriter out = new WireWriter(96);
        out.putByte(mode.ordinal()).putBoolean(instance.isPresent());
        instance.ifPresent(id -> out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()));
        out.putString(memberId, TEXT_BYTES).putString(address, TEXT_BYTES);
        out.putString(heartbeatAddress.equals(address) ? "" : heartbeatAddress, TEXT_BYTES);
        out.putSize(metadata.size());
        new TreeMap<>(metadata).forEach((key, value) -> out.putString(key).putString(value));
        byte[] packed = out.toByteArray();
        if (packed.length > MAX_BYTES) {
            throw new IllegalArgumentException("a member of " + packed.length + " bytes is too large");
        }
        return new MemberSpec(packed);
    }

    /** Returns the same member, but it may lead only after it was reported ready. */
    public MemberSpec leadingWhenReady() {
        return withFlags(LEADS_WHEN_READY);
    }

    /**
     * Returns the same member, but it joins as not ready, and may lead all the same. Needs {@link FormatLevel#LEVEL_5}.
     */
    public MemberSpec standingBy() {
        return withFlags(STANDS_BY);
    }

    public boolean standsBy() {
        return (packed[1] & STANDS_BY) != 0;
    }

    /**
     * Returns the same member as a pod without an agent, whose address a node has confirmed with the API server. It
     * never leads, because it can't be fenced. Needs {@link FormatLevel#LEVEL_5}.
     */
    public MemberSpec asPodWithoutAgent() {
        return withFlags(POD_WITHOUT_AGENT);
    }

    public boolean isPodWithoutAgent() {
        return (packed[1] & POD_WITHOUT_AGENT) != 0;
    }

    /**
     * Returns the same member, with a command that runs only while it leads. No rule reads this. Needs format level 8.
     */
    public MemberSpec runningWhileLeader() {
        return withFlags(WHILE_LEADER);
    }

    public boolean runsWhileLeader() {
        return (packed[1] & WHILE_LEADER) != 0;
    }

    /** Returns whether its command runs only while it leads. Either of two flags says so, depending on its join. */
    public boolean hasLeaderCommand() {
        return runsWhileLeader() || standsBy();
    }

    /** Returns the same member, but it joins drained. Needs format level 8. */
    public MemberSpec joiningDrained() {
        return withFlags(JOINS_DRAINED);
    }

    public boolean joinsDrained() {
        return (packed[1] & JOINS_DRAINED) != 0;
    }

    /**
     * Returns the same member as a standby with a check of its own. It joins without a place in line, and its agent
     * keeps one only while that check passes. Needs {@link FormatLevel#LEVEL_9}.
     */
    public MemberSpec withStandbyCheck() {
        return withFlags(WHILE_LEADER | STANDBY_CHECK);
    }

    public boolean hasStandbyCheck() {
        return (packed[1] & STANDBY_CHECK) != 0;
    }

    private MemberSpec withFlags(int flags) {
        byte[] changed = packed.clone();
        changed[1] |= (byte) flags;
        return new MemberSpec(changed);
    }

    public boolean leadsWhenReady() {
        return (packed[1] & LEADS_WHEN_READY) != 0;
    }

    /**
     * Returns the same member with other metadata.
     *
     * @throws IllegalArgumentException if it is larger than the API's limits allow
     */
    public MemberSpec withMetadata(Map<String, String> metadata) {
        return of(memberId(), address(), mode(), heartbeatAddress(), instance(), metadata)
                .withFlags(packed[1]);
    }

    /** Creates a spec from packed bytes, after validating them. */
    public static MemberSpec ofPacked(byte[] packed) {
        try {
            WireReader in = new WireReader(packed);
            if (in.getByte() >= HeartbeatMode.values().length) {
                throw new CorruptDataException("unknown heartbeat mode");
            }
            int flags = in.getByte();
            if (flags
                    > (HAS_INSTANCE
                            | LEADS_WHEN_READY
                            | STANDS_BY
                            | POD_WITHOUT_AGENT
                            | WHILE_LEADER
                            | JOINS_DRAINED
                            | STANDBY_CHECK)) {
                throw new CorruptDataException("unknown flags: " + flags);
            }
            if ((flags & HAS_INSTANCE) != 0) {
                in.getLong();
                in.getLong();
            }
            for (int i = 0; i < 3; i++) {
                in.skipBytes(TEXT_BYTES);
            }
            for (int left = in.getSize(Limits.METADATA_BYTES); left > 0; left--) {
                in.skipBytes(MAX_BYTES);
                in.skipBytes(MAX_BYTES);
            }
            if (!in.atEnd()) {
                throw new CorruptDataException("extra bytes after a member");
            }
        } catch (CorruptDataException e) {
            throw new CorruptDataException("damaged member: " + e.getMessage(), e);
        }
        return new MemberSpec(packed);
    }

    /** Returns the size in a log entry, in bytes. */
    public int packedBytes() {
        return packed.length;
    }

    public byte[] packed() {
        return packed;
    }

    public int idHash() {
        return idHash;
    }

    public String memberId() {
        return new String(packed, idStart(), idLength(), StandardCharsets.UTF_8);
    }

    public String address() {
        WireReader in = memberIdReader();
        in.skipBytes(TEXT_BYTES);
        return in.getString(TEXT_BYTES);
    }

    public HeartbeatMode mode() {
        return HeartbeatMode.values()[packed[0]];
    }

    /** Returns the target of heartbeats: the address, unless another one was given. */
    public String heartbeatAddress() {
        WireReader in = memberIdReader();
        in.skipBytes(TEXT_BYTES);
        String address = in.getString(TEXT_BYTES);
        String heartbeatAddress = in.getString(TEXT_BYTES);
        return heartbeatAddress.isEmpty() ? address : heartbeatAddress;
    }

    /** Returns the id that the member's agent generated when its process started; empty without an agent. */
    public Optional<UUID> instance() {
        if (!hasAgent()) {
            return Optional.empty();
        }
        return Optional.of(
                new UUID((long) LONG.get(packed, HEAD_BYTES), (long) LONG.get(packed, HEAD_BYTES + Long.BYTES)));
    }

    /** Returns whether it has a lease, and an agent that supports three seats. */
    public boolean supportsSeats() {
        return mode() == HeartbeatMode.UDP
                && instance().filter(AgentInstance::countsSeats).isPresent();
    }

    public Machine machine() {
        return instance().map(AgentInstance::machineOf).orElse(Machine.UNKNOWN);
    }

    /**
     * Returns whether the member has an address of its own. An agent that is given none announces its heartbeat address
     * instead.
     */
    public boolean hasAddress() {
        return !hasAgent() || mode() != HeartbeatMode.UDP || !address().equals(heartbeatAddress());
    }

    public boolean hasAgent() {
        return (packed[1] & HAS_INSTANCE) != 0;
    }

    public Map<String, String> metadata() {
        return readMetadata(metadataReader());
    }

    /** Returns one metadata value without unpacking the others. */
    public Optional<String> metadata(String key) {
        WireReader in = metadataReader();
        for (int left = in.getSize(Limits.METADATA_BYTES); left > 0; left--) {
            if (in.getString(MAX_BYTES).equals(key)) {
                return Optional.of(in.getString(MAX_BYTES));
            }
            in.skipBytes(MAX_BYTES);
        }
        return Optional.empty();
    }

    private WireReader metadataReader() {
        WireReader in = memberIdReader();
        for (int i = 0; i < 3; i++) {
            in.skipBytes(TEXT_BYTES);
        }
        return in;
    }

    public static Map<String, String> readMetadata(WireReader in) {
        Map<String, String> metadata = new TreeMap<>();
        for (int left = in.getSize(Limits.METADATA_BYTES); left > 0; left--) {
            metadata.put(in.getString(MAX_BYTES), in.getString(MAX_BYTES));
        }
        return metadata;
    }

    /** Returns whether this is the memberId, in UTF-8. */
    public boolean hasId(byte[] memberId) {
        int start = idStart();
        return Arrays.equals(packed, start, start + idLength(), memberId, 0, memberId.length);
    }

    /** Returns whether the other has the same memberId. */
    public boolean hasIdOf(MemberSpec other) {
        int start = idStart();
        int otherStart = other.idStart();
        return Arrays.equals(
                packed, start, start + idLength(), other.packed, otherStart, otherStart + other.idLength());
    }

    /** Returns whether both specs are equal except for their metadata. */
    public boolean equalsIgnoringMetadata(MemberSpec other) {
        return Arrays.equals(packed, 0, metadataStart(), other.packed, 0, other.metadataStart());
    }

    private int metadataStart() {
        return metadataReader().position();
    }

    public static byte[] idBytes(String memberId) {
        return memberId.getBytes(StandardCharsets.UTF_8);
    }

    public static int hash(byte[] memberId) {
        return hash(memberId, 0, memberId.length);
    }

    /**
     * Hashes eight bytes at a time, each mixed into all bits: members choose their ids, and ids that collide in
     * String's hash are easy to make. Monitors are chosen by this hash, so it must be the same on all nodes, in all
     * releases.
     */
    private static int hash(byte[] bytes, int start, int end) {
        long hash = (long) end - start;
        int at = start;
        for (; end - at >= Long.BYTES; at += Long.BYTES) {
            hash = mix(hash ^ (long) LONG.get(bytes, at));
        }
        long rest = 0;
        for (; at < end; at++) {
            rest = rest << 8 | (bytes[at] & 0xFF);
        }
        return (int) (mix(hash ^ rest) >>> 32);
    }

    /** Returns the offset of the memberId, after its size. */
    private int idStart() {
        int size = sizeStart();
        return packed[size] < 0 ? size + 2 : size + 1;
    }

    /** Returns the length of the memberId. It is at most {@value #TEXT_BYTES}, so it is stored in one or two bytes. */
    private int idLength() {
        int size = sizeStart();
        int low = packed[size];
        return low < 0 ? (low & 0x7F) | packed[size + 1] << 7 : low;
    }

    private int sizeStart() {
        return hasAgent() ? HEAD_BYTES + INSTANCE_BYTES : HEAD_BYTES;
    }

    private WireReader memberIdReader() {
        WireReader in = new WireReader(packed);
        in.getByte();
        in.getByte();
        if (hasAgent()) {
            in.getLong();
            in.getLong();
        }
        return in;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MemberSpec spec && Arrays.equals(packed, spec.packed);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(packed);
    }

    @Override
    public String toString() {
        return memberId() + "@" + address();
    }

    /** Mixes the bits of a value with the finalizer of SplitMix64 (Steele, Lea and Flood, 2014). */
    public static long mix(long value) {
        long z = value + 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
