package io.groupmembership.membership.peers;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.StateSize;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The position of a node's log, sent to another node that has to serve a read.
 *
 * @param voters the peers that vote, sorted; empty while they are being changed
 * @param term the latest term that the node knows
 * @param commitIndex the commit index, if the node leads in this term and has committed an entry of it; otherwise
 *     {@link #NOT_LEADING}
 * @param formats the format levels that the node accepts
 * @param capacity the largest state that the node can hold; empty from nodes of fcad2efe and older
 * @param isElecting whether the node knows no leader; false from nodes of 0.3.0 and older
 */
public record LogPosition(
        List<String> voters,
        long term,
        long commitIndex,
        FormatSupport formats,
        Optional<StateSize> capacity,
        boolean isElecting) {
    public static final long NOT_LEADING = -1;

    private static final int VERSION = 1;
    private static final int MAX_VOTERS = 100;
    private static final int TEXT_BYTES = 4_096;
    private static final int NOT_HELD = 0;

    /** Creates the position of a node of this release that does not hold the format level. */
    public LogPosition(List<String> voters, long term, long commitIndex) {
        this(voters, term, commitIndex, FormatSupport.ofThisRelease(OptionalInt.empty()), Optional.empty(), false);
    }

    public byte[] encode() {
        WireWriter out = new WireWriter(256);
        out.putByte(VERSION).putLong(term).putLong(commitIndex).putSize(voters.size(), MAX_VOTERS);
        voters.forEach(voter -> out.putString(voter, TEXT_BYTES));
        // nodes that know only level 2 read this, and nothing after it
        out.putBoolean(formats.allows(FormatLevel.LEVEL_2));
        out.putSize(formats.known()).putSize(formats.heldAt().orElse(NOT_HELD)).putBoolean(formats.addsPeer());
        capacity.ifPresent(room ->
                out.putLong(room.memoryBytes()).putLong(room.diskBytes()).putBoolean(isElecting));
        return out.toByteArray();
    }

    /**
     * Decodes a position. Later versions may append fields.
     *
     * @throws CorruptDataException if the bytes are not a position, or of another version
     */
    public static LogPosition decode(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptDataException("a position of version " + version + ", but this node reads " + VERSION);
        }
        long term = in.getLong();
        long commitIndex = in.getLong();
        List<String> voters = in.getList(MAX_VOTERS, () -> in.getString(TEXT_BYTES));
        FormatSupport formats = readFormats(in);
        Optional<StateSize> capacity =
                in.atEnd() ? Optional.empty() : Optional.of(new StateSize(in.getLong(), in.getLong()));
        return new LogPosition(
                List.copyOf(voters), term, commitIndex, formats, capacity, !in.atEnd() && in.getBoolean());
    }

    private static FormatSupport readFormats(WireReader in) {
        boolean allowsAmendments = !in.atEnd() && in.getBoolean();
        if (in.atEnd()) {
            return FormatSupport.upTo(allowsAmendments ? FormatLevel.LEVEL_2 : FormatLevel.LEVEL_1);
        }
        int known = in.getSize(Integer.MAX_VALUE);
        int heldAt = in.getSize(Integer.MAX_VALUE);
        boolean addsPeer = !in.atEnd() && in.getBoolean();
        return new FormatSupport(known, heldAt == NOT_HELD ? OptionalInt.empty() : OptionalInt.of(heldAt), addsPeer);
    }
}
