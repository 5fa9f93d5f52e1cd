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
 * @param capacity the largest state that the node can hold
 * @param isElecting whether the node knows no leader
 * @param condition what keeps the node from working with its leader
 */
public record LogPosition(
        List<String> voters,
        long term,
        long commitIndex,
        FormatSupport formats,
        StateSize capacity,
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

    /** The only release whose position counts, and does not name it. */
    private static final String UNREPORTED_RELEASE = "0.6.0";

    /** Creates the position of a node of this release that does not hold the format level. */
    public LogPosition(List<String> voters, long term, long commitIndex) {
        this(
                voters,
                term,
                commitIndex,
                FormatSupport.ofThisRelease(OptionalInt.empty()),
                new StateSize(Long.MAX_VALUE, Long.MAX_VALUE),
                false,
                Condition.BUSY);
    }

    public byte[] encode() {
        WireWriter out = new WireWriter(256);
        out.putByte(VERSION).putLong(term).putLong(commitIndex).putSize(voters.size(), MAX_VOTERS);
        voters.forEach(voter -> out.putString(voter, TEXT_BYTES));
        // this flag once said that the node allows level 2
        out.putBoolean(true);
        out.putSize(formats.known()).putSize(formats.heldAt().orElse(NOT_HELD)).putBoolean(formats.addsPeer());
        out.putLong(capacity.memoryBytes()).putLong(capacity.diskBytes());
        out.putBoolean(isElecting).putByte(condition.ordinal());
        formats.release().ifPresent(release -> out.putString(release, TEXT_BYTES));
        return out.toByteArray();
    }

    /**
     * Decodes a position. Later versions may append fields.
     *
     * @throws CorruptDataException if the bytes are not a position, or of another version
     */
    public static LogPosition decode(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        Head head = Head.read(in);
        int known = in.getSize(Integer.MAX_VALUE);
        int hold = in.getSize(Integer.MAX_VALUE);
        boolean addsPeer = in.getBoolean();
        StateSize capacity = new StateSize(in.getLong(), in.getLong());
        boolean isElecting = in.getBoolean();
        int ordinal = in.getByte();
        // a later version may know more conditions
        Condition condition = ordinal < Condition.values().length ? Condition.values()[ordinal] : Condition.BUSY;
        String release = in.atEnd() ? UNREPORTED_RELEASE : in.getString(TEXT_BYTES);
        OptionalInt heldAt = hold == NOT_HELD ? OptionalInt.empty() : OptionalInt.of(hold);
        FormatSupport formats = new FormatSupport(known, heldAt, addsPeer, Optional.of(release));
        return new LogPosition(head.voters, head.term, head.commitIndex, formats, capacity, isElecting, condition);
    }

    /** Reads the highest format level that a node of 0.5.0 or earlier knows. The rest of its position never counts. */
    public static int levelOfOldNode(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        var _ = Head.read(in);
        return in.atEnd()
                ? FormatLevel.LEVEL_2.number()
                : Math.min(in.getSize(Integer.MAX_VALUE), FormatLevel.LEVEL_8.number());
    }

    /** The fields that every release sends. */
    private record Head(long term, long commitIndex, List<String> voters) {
        static Head read(WireReader in) {
            int version = in.getByte();
            if (version != VERSION) {
                throw new CorruptDataException("a position of version " + version + ", but this node reads " + VERSION);
            }
            Head head = new Head(
                    in.getLong(), in.getLong(), List.copyOf(in.getList(MAX_VOTERS, () -> in.getString(TEXT_BYTES))));
            boolean _ = in.getBoolean();
            return head;
        }
    }
}
