package io.groupmembership.membership.format;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.lease.Grant;
import java.util.List;
import java.util.function.Supplier;

/** The encoding of moves, grants and failures. */
public final class ShardCodec {
    private static final int LAST_SHARD = Limits.SHARDS - 1;

    private ShardCodec() {}

    static void writeMoves(WireWriter out, List<Command.ShardMove> moves) {
        out.putSize(moves.size(), Limits.SHARDS);
        for (Command.ShardMove move : moves) {
            out.putLong(move.transferee()).putSize(move.shards().size(), Limits.SHARDS);
            move.shards().forEach(shard -> out.putSize(shard, LAST_SHARD));
        }
    }

    static List<Command.ShardMove> readMoves(WireReader in) {
        return readList(in, () -> new Command.ShardMove(in.getLong(), readList(in, () -> in.getSize(LAST_SHARD))));
    }

    static void writeGrants(WireWriter out, List<Grant> grants) {
        out.putSize(grants.size(), Limits.SHARDS);
        grants.forEach(grant -> write(out, grant));
    }

    static List<Grant> readGrants(WireReader in) {
        return readList(in, () -> readGrant(in));
    }

    static WireWriter write(WireWriter out, Grant grant) {
        return out.putSize(grant.shard(), LAST_SHARD).putLong(grant.token());
    }

    static Grant readGrant(WireReader in) {
        return new Grant(in.getSize(LAST_SHARD), in.getLong());
    }

    public static void writeFailures(WireWriter out, List<ShardFailure> failures) {
        out.putSize(failures.size(), ShardFailure.MAX);
        failures.forEach(one -> out.putSize(one.shard(), LAST_SHARD)
                .putSize(one.exitCode(), ShardFailure.LAST_EXIT_CODE)
                .putBoolean(one.avoided()));
    }

    public static List<ShardFailure> readFailures(WireReader in) {
        return in.getList(
                ShardFailure.MAX,
                () -> new ShardFailure(
                        in.getSize(LAST_SHARD), in.getSize(ShardFailure.LAST_EXIT_CODE), in.getBoolean()));
    }

    private static <T> List<T> readList(WireReader in, Supplier<T> item) {
        return in.getList(Limits.SHARDS, item);
    }
}
