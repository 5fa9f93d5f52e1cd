package io.groupmembership.node.raft.commit;

import io.groupmembership.node.raft.ratis.ClientReconnector;
import io.groupmembership.node.raft.ratis.ElectionTimeout;
import io.groupmembership.node.raft.ratis.SameThreadRequests;
import io.groupmembership.node.raft.replica.UnavailableException;
import java.io.IOException;
import java.io.Serial;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a batch to the leader, and retries until there is an answer or nobody waits for one any more. If this node
 * leads, the batch goes directly to the local server, otherwise over one asynchronous client. A batch may therefore
 * reach the log more than once; the replicated state recognizes it.
 *
 * <p>A batch is sent again only if it is refused, the leader changes, or the connection fails or falls silent. A late
 * answer is no reason, because a second copy would make a slow link slower still.
 */
public final class BatchSender implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BatchSender.class);
    private static final long RETRY_MILLIS = 20;
    private static final long CHECK_INTERVAL_MILLIS = 2_000;

    /**
     * The timeout of {@link #appendInTerm}. A leader that loses its majority steps down much sooner, which ends the
     * wait.
     */
    private static final long IN_TERM_TIMEOUT_MILLIS = 60_000;

    private final RaftServer.Division division;
    private final RaftClient client;
    private final ClientReconnector reconnector;
    private final RaftGroupId groupId;
    private final ClientId clientId = ClientId.randomId();
    private final ScheduledExecutorService scheduler;
    private final Map<Long, Attempt> inFlight = new ConcurrentHashMap<>();

    /** The leader's reply: the encoded results of the batch, and the index of its log entry */
    public record Reply(ByteString results, long logIndex) {}

    /** The node that was asked no longer leads, or nobody waits for its answer any more. */
    private static final class SupersededException extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        private SupersededException(String message) {
            super(message);
        }
    }

    private record Attempt(RaftPeerId to, CompletableFuture<RaftClientReply> sent) {}

    public BatchSender(
            RaftServer.Division division,
            RaftClient client,
            ClientReconnector reconnector,
            ScheduledExecutorService scheduler) {
        this.reconnector = reconnector;
        this.division = division;
        this.client = client;
        this.groupId = division.getGroup().getGroupId();
        this.scheduler = scheduler;
    }

    /**
     * Sends a batch.
     *
     * @param stillAwaited whether anyone is still waiting; checked before each attempt
     * @return fails only with {@link UnavailableException}, once nobody waits any more
     */
    public CompletableFuture<Reply> send(ByteString batch, BooleanSupplier stillAwaited) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        attempt(Message.valueOf(batch), stillAwaited, reply);
        return reply;
    }

    private void attempt(Message batch, BooleanSupplier stillAwaited, CompletableFuture<Reply> reply) {
        if (reply.isDone()) {
            return;
        }
        if (!stillAwaited.getAsBoolean()) {
            reply.completeExceptionally(new UnavailableException("no answer from the leader in time", true));
            return;
        }
        RaftPeerId leader = division.getInfo().getLeaderId();
        // a joining node learns who leads before it knows the leader's address
        if (leader == null || division.getRaftConf().getPeer(leader) == null) {
            retry(batch, stillAwaited, reply);
            return;
        }
        long callId = CallId.getAndIncrement();
        long sentNanos = System.nanoTime();
        CompletableFuture<RaftClientReply> sent = sendTo(leader, callId, batch);
        // the answer of an earlier leader counts too
        var _ = sent.thenAccept(answer -> {
            reconnector.onReply(leader);
            if (answer.isSuccess()) {
                reply.complete(new Reply(answer.getMessage().getContent(), answer.getLogIndex()));
            }
        });
        Attempt attempt = new Attempt(leader, sent.copy());
        inFlight.put(callId, attempt);
        checkWhileUnanswered(attempt, stillAwaited);
        var _ = attempt.sent.whenComplete((answer, failure) -> {
            inFlight.remove(callId);
            if (failure == null && answer.isSuccess()) {
                return;
            }
            if (failure != null) {
                LOG.debug("a batch did not reach {}", leader, failure);
                if (!leader.equals(division.getId()) && !(causeOf(failure) instanceof SupersededException)) {
                    reconnector.onFailure(leader, sentNanos, causeOf(failure));
                }
            } else {
                LOG.debug("{} refused a batch", leader, answer.getException());
            }
            retry(batch, stillAwaited, reply);
        });
    }

    /** Ends the attempt if nobody waits for it. Replaces a silent connection, which fails the attempt too. */
    private void checkWhileUnanswered(Attempt attempt, BooleanSupplier stillAwaited) {
        long sinceNanos = System.nanoTime();
        var _ = attempt.sent
                .copy()
                .orTimeout(CHECK_INTERVAL_MILLIS * ElectionTimeout.factor(division), TimeUnit.MILLISECONDS)
                .whenComplete((_, timeout) -> {
                    if (attempt.sent.isDone()) {
                        return;
                    }
                    if (!attempt.to.equals(division.getId())) {
                        reconnector.onFailure(attempt.to, sinceNanos, timeout);
                    }
                    if (stillAwaited.getAsBoolean()) {
                        checkWhileUnanswered(attempt, stillAwaited);
                    } else {
                        attempt.sent.completeExceptionally(new SupersededException("nobody waits for the answer"));
                    }
                });
    }

    /**
     * Appends a batch to this node's log if it leads in this term. Otherwise does nothing: the batch is never passed on
     * to another leader.
     */
    public CompletableFuture<Reply> appendInTerm(long term, ByteString batch) {
        if (!division.getInfo().isLeader() || division.getInfo().getCurrentTerm() != term) {
            return CompletableFuture.failedFuture(
                    new UnavailableException("this node does not lead in term " + term + "; nothing was done", false));
        }
        RaftClientRequest request = request(division.getId(), CallId.getAndIncrement(), Message.valueOf(batch));
        return SameThreadRequests.submit(division.getRaftServer(), request)
                .orTimeout(IN_TERM_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .thenApply(answer -> {
                    if (!answer.isSuccess()) {
                        throw new CompletionException(answer.getException());
                    }
                    return new Reply(answer.getMessage().getContent(), answer.getLogIndex());
                });
    }

    /**
     * Abandons the attempts that went to earlier leaders: a paused or disconnected one may not answer for a long time.
     * Returns at once, because it runs on a thread of Ratis.
     */
    public void onLeaderChanged(RaftPeerId leader) {
        try {
            scheduler.execute(() -> inFlight.values().forEach(attempt -> {
                if (!attempt.to.equals(leader)) {
                    attempt.sent.completeExceptionally(new SupersededException(leader + " leads now"));
                }
            }));
        } catch (RejectedExecutionException e) {
            LOG.debug("this node is stopping while {} takes over", leader, e);
        }
    }

    private RaftClientRequest request(RaftPeerId leader, long callId, Message batch) {
        return RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(leader)
                .setGroupId(groupId)
                .setCallId(callId)
                .setMessage(batch)
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }

    private CompletableFuture<RaftClientReply> sendTo(RaftPeerId leader, long callId, Message batch) {
        RaftClientRequest request = request(leader, callId, batch);
        try {
            if (leader.equals(division.getId())) {
                return SameThreadRequests.submitInTurn(division.getRaftServer(), request);
            }
            reconnector.onBatchSent(leader, batch.getContent().size());
            client.getClientRpc()
                    .addRaftPeers(List.copyOf(division.getRaftConf().getAllPeers()));
            return client.getClientRpc().sendRequestAsyncUnordered(request);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void retry(Message batch, BooleanSupplier stillAwaited, CompletableFuture<Reply> reply) {
        try {
            var _ = scheduler.schedule(
                    () -> attempt(batch, stillAwaited, reply),
                    RETRY_MILLIS * ElectionTimeout.factor(division),
                    TimeUnit.MILLISECONDS);
        } catch (RuntimeException e) {
            reply.completeExceptionally(new UnavailableException("this node is shutting down", true));
        }
    }

    /** Returns the cause of a future's failure, without the wrapper that dependent futures add. */
    public static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
