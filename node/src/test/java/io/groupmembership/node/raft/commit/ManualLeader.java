package io.groupmembership.node.raft.commit;

import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.format.EntryCodec;
import io.groupmembership.membership.format.ResultCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Takes batches and answers when the test says so. */
final class ManualLeader implements GroupCommit.Sender {
    record Taken(Batch batch, CompletableFuture<BatchSender.Reply> reply, BooleanSupplier wanted) {}

    final List<Taken> taken = Collections.synchronizedList(new ArrayList<>());

    @Override
    public CompletableFuture<BatchSender.Reply> send(ByteString batch, BooleanSupplier wanted) {
        byte[] stamped =
                ByteString.copyFrom(EntryCodec.stamp("node-1", 0)).concat(batch).toByteArray();
        Taken next = new Taken(EntryCodec.decode(stamped).batch(), new CompletableFuture<>(), wanted);
        taken.add(next);
        return next.reply;
    }

    Batch awaitBatch(int index) {
        await().until(() -> taken.size() > index);
        return taken.get(index).batch;
    }

    void answer(int index) {
        Taken answered = taken.get(index);
        List<Result> results = new ArrayList<>();
        for (CommandRequest request : answered.batch.requests()) {
            results.add(new Result.Written(keyNumber(request), true));
        }
        answered.reply.complete(new BatchSender.Reply(ByteString.copyFrom(ResultCodec.encode(results)), index));
    }

    private static long keyNumber(CommandRequest request) {
        return request.command() instanceof Command.KvPut put ? Long.parseLong(put.key()) : 0;
    }
}
