package io.groupmembership.membership.format;

import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import io.groupmembership.protocol.Limits;
import java.util.List;

/** The encoding of a batch's results, for the leader's answer and for snapshots: a tag each, then fields. */
public final class ResultCodec {
    private static final int NODE_ID_BYTES = 4 * Limits.MEMBER_ID_CHARACTERS;

    // tags of results
    private static final int JOINS = 1;
    private static final int JOINED = 2;
    private static final int LEFT = 3;
    private static final int REMOVED = 4;
    private static final int DONE = 5;
    private static final int WRITTEN = 6;
    private static final int REFUSED = 7;
    private static final int REVOKED = 8;
    private static final int AMENDED = 9;

    // flags of a LeadEligibility
    private static final int DRAINED = 1;

    /** This flag is set only from format level 8 on. */
    private static final int YIELDS = 2;

    private ResultCodec() {}

    public static byte[] encode(List<Result> results) {
        WireWriter out = new WireWriter(8 + 40 * results.size());
        write(out, results, EntryCodec.MAX_REQUESTS);
        return out.toByteArray();
    }

    /**
     * Decodes the results of a batch.
     *
     * @throws CorruptDataException if the bytes are not results
     */
    public static List<Result> decode(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        List<Result> results = readBatch(in);
        if (!in.atEnd()) {
            throw new CorruptDataException("extra bytes after results");
        }
        return results;
    }

    public static void write(WireWriter out, List<Result> results, int max) {
        if (results.size() > max) {
            throw new IllegalArgumentException("more than " + max + " results");
        }
        out.putSize(results.size());
        results.forEach(result -> write(out, result));
    }

    /** Reads the results of a batch. */
    public static List<Result> readBatch(WireReader in) {
        return List.copyOf(in.getList(EntryCodec.MAX_REQUESTS, () -> read(in)));
    }

    /**
     * Reads the results of the joiners of one command. None of them may be a list again, so that data can't cause deep
     * recursion.
     */
    private static List<Result> readJoins(WireReader in) {
        return List.copyOf(in.getList(Limits.BATCH_MEMBERS, () -> read(in, in.getByte())));
    }

    public static void write(WireWriter out, Result result) {
        switch (result) {
            case Result.Joins(List<Result> results) -> write(out.putByte(JOINS), results, Limits.BATCH_MEMBERS);
            case Result.Joined(
                    boolean created,
                    long incarnation,
                    long view,
                    String monitor,
                    long intervalMillis,
                    int misses) ->
                out.putByte(JOINED)
                        .putBoolean(created)
                        .putLong(incarnation)
                        .putLong(view)
                        .putString(monitor)
                        .putLong(intervalMillis)
                        .putSize(misses);
            case Result.Left(long incarnation, long view) ->
                out.putByte(LEFT).putLong(incarnation).putLong(view);
            case Result.Removed(int members) -> out.putByte(REMOVED).putSize(members);
            case Result.Done() -> out.putByte(DONE);
            case Result.Written(long version, boolean created) ->
                out.putByte(WRITTEN).putLong(version).putBoolean(created);
            case Result.Refused(Refusal reason, long number) ->
                out.putByte(REFUSED).putSize(reason.ordinal()).putLong(number);
            case Result.Revoked(long incarnation) -> out.putByte(REVOKED).putLong(incarnation);
            case Result.Amended(long incarnation, long view, LeadEligibility eligibility) -> {
                out.putByte(AMENDED).putLong(incarnation).putLong(view);
                writeEligibility(out, eligibility);
            }
        }
    }

    public static Result read(WireReader in) {
        int tag = in.getByte();
        return tag == JOINS ? new Result.Joins(readJoins(in)) : read(in, tag);
    }

    private static Result read(WireReader in, int tag) {
        return switch (tag) {
            case JOINED ->
                new Result.Joined(
                        in.getBoolean(),
                        in.getLong(),
                        in.getLong(),
                        in.getString(NODE_ID_BYTES),
                        in.getLong(),
                        in.getSize(Integer.MAX_VALUE));
            case LEFT -> new Result.Left(in.getLong(), in.getLong());
            case REMOVED -> new Result.Removed(in.getSize(Integer.MAX_VALUE));
            case DONE -> new Result.Done();
            case WRITTEN -> new Result.Written(in.getLong(), in.getBoolean());
            case REFUSED -> new Result.Refused(Refusal.values()[in.getSize(Refusal.values().length - 1)], in.getLong());
            case REVOKED -> new Result.Revoked(in.getLong());
            case AMENDED -> new Result.Amended(in.getLong(), in.getLong(), readEligibility(in));
            default -> throw new CorruptDataException("unknown tag of a result: " + tag);
        };
    }

    public static void writeEligibility(WireWriter out, LeadEligibility eligibility) {
        out.putSize((eligibility.drained() ? DRAINED : 0) | (eligibility.yields() ? YIELDS : 0))
                .putBoolean(eligibility.unready())
                .putLong(eligibility.order());
    }

    public static LeadEligibility readEligibility(WireReader in) {
        int flags = in.getSize(DRAINED | YIELDS);
        return new LeadEligibility((flags & DRAINED) != 0, in.getBoolean(), in.getLong(), (flags & YIELDS) != 0);
    }
}
