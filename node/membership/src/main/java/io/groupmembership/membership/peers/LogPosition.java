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
 * @param capacity the largest state that the node can hold; empty from nodes of 0.2.0 and older
 * @param isElecting whether the node knows no leader; false from nodes of 0.3.0 and older
 * @param condition what keeps the node from working with its leader; always busy from nodes of 0.4.0 and older
 */
public record LogPosition(
        List<String> voters,
        long term,
        long commitIndex,
        FormatSupport formats,
        Optional<StateSize> capacity,
        boolean isElecting,
        Condition condition) {
    /** Tells a leader whether a follower is the reason for a lack of progress. The order is part of the format. */
    public enum Condition {
        /** The node is receiving or storing entries, or it is slow or stuck. */
        BUSY,
        IDLE,
        /** The node is idle, but the leader does not answer its requests. */
        UNANSWERED,
        /** The node has recently stepped down because it was blocked, so it can't do better. */
        STEPPED_DOWN
    }

    public static final long NOT_LEADING = -1;

    private static final int VERSION = 1;
    private static final int MAX_VOTERS = 100;
    private static final int TEXT_BYTES = 4_096;
    private static final int NOT_HELD = 0;

    /** Creates the position of a node of this release that does not hold the format level. */
    public LogPosition(List<String> voters, long term, long commitIndex) {
        this(
                voters,
                term,
                commitIndex,
                FormatSupport.ofThisRelease(OptionalInt.empty()),
                Optional.empty(),
                false,
                Condition.BUSY);
    }

    public byte[] encode() {
        WireWriter out = new WireWriter(256);
        out.putByte(VERSION).putLong(term).putLong(commitIndex).putSize(voters.size(), MAX_VOTERS);
        voters.forEach(voter -> out.putString(voter, TEXT_BYTES));
        // nodes that know only level 2 read this, and nothing after it
        out.putBoolean(formats.allows(FormatLevel.LEVEL_2));
        out.putSize(formats.known()).putSize(formats.heldAt().orElse(NOT_HELD)).putBoolean(formats.addsPeer());
        capacity.ifPresent(room -> out.putLong(room.memoryBytes())
                .putLong(room.diskBytes())
                .putBoolean(isElecting)
                .putByte(condition.ordinal()));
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
        boolean isElecting = !in.atEnd() && in.getBoolean();
        int ordinal = in.atEnd() ? 0 : in.getByte();
        // a later version may know more conditions
        Condition condition = ordinal < Condition.values().length ? Condition.values()[ordinal] : Condition.BUSY;
        return new LogPosition(List.copyOf(voters), term, commitIndex, formats, capacity, isElecting, condition);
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
