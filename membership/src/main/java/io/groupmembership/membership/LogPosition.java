package io.groupmembership.membership;

import java.util.ArrayList;
import java.util.List;

/**
 * The position of a node's log, sent to another node that has to serve a read.
 *
 * @param voters the peers that vote, sorted; empty while they are being changed
 * @param term the latest term that the node knows
 * @param commitIndex the commit index, if the node leads in this term and has committed an entry of it; otherwise
 *     {@link #NOT_LEADING}
 * @param readsAmendments whether the node can read commands of {@link FormatLevel#AMENDMENTS}
 */
public record LogPosition(List<String> voters, long term, long commitIndex, boolean readsAmendments) {
    public static final long NOT_LEADING = -1;

    private static final int VERSION = 1;
    private static final int MOST_VOTERS = 100;
    private static final int TEXT_BYTES = 4_096;

    /** The position of a node of this release. */
    public LogPosition(List<String> voters, long term, long commitIndex) {
        this(voters, term, commitIndex, true);
    }

    public byte[] encode() {
        WireWriter out = new WireWriter(256);
        out.putByte(VERSION).putLong(term).putLong(commitIndex).putSize(voters.size(), MOST_VOTERS);
        voters.forEach(voter -> out.putString(voter, TEXT_BYTES));
        return out.putBoolean(readsAmendments).toByteArray();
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
        int count = in.getSize(MOST_VOTERS);
        List<String> voters = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            voters.add(in.getString(TEXT_BYTES));
        }
        return new LogPosition(List.copyOf(voters), term, commitIndex, !in.atEnd() && in.getBoolean());
    }
}
