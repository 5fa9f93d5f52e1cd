package io.groupmembership.membership.format;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.wire.WireReader;
import io.groupmembership.membership.wire.WireWriter;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.lease.Grant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The encoding of moves and grants in log entries. */
final class ShardCodec {
    private static final int LAST_SHARD = Limits.SHARDS - 1;

    private ShardCodec() {}

    static void writeMoves(WireWriter out, List<Command.Move> moves) {
        out.putSize(moves.size(), Limits.SHARDS);
        for (Command.Move move : moves) {
            out.putLong(move.heir()).putSize(move.shards().size(), Limits.SHARDS);
            move.shards().forEach(shard -> out.putSize(shard, LAST_SHARD));
        }
    }

    static List<Command.Move> readMoves(WireReader in) {
        return readList(in, () -> new Command.Move(in.getLong(), readList(in, () -> in.getSize(LAST_SHARD))));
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

    private static <T> List<T> readList(WireReader in, Supplier<T> item) {
        List<T> items = new ArrayList<>();
        for (int left = in.getSize(Limits.SHARDS); left > 0; left--) {
            items.add(item.get());
        }
        return items;
    }
}
