package io.groupmembership.node.api.state;

import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.QueryParameters;
import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.raft.replica.Replica;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * Reads the replicated state for requests. A read is linearizable: it waits for a read barrier, and so sees everything
 * that was acknowledged before. Only a stale read skips the barrier.
 */
@ApplicationScoped
public class StateReader {
    /** Runs the reads that decide on a change. They may wait for an entry to be applied, which an event loop must not. */
    private final Executor readers = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("gm-read-", 0).factory());

    private final Replica replica;

    private final FairScheduler lists;

    public StateReader(Replica replica, FairScheduler lists) {
        this.lists = lists;
        this.replica = replica;
    }

    /** Reads for an answer, in its namespace's turn. The request sets the consistency: see {@link #isStale}. */
    public <T> CompletableFuture<T> read(RoutingContext http, Function<MembershipState, T> reader) {
        return isStale(http) ? readStale(http, reader) : replica.barrier().thenCompose(_ -> readStale(http, reader));
    }

    /** Reads this node's state for an answer, in its namespace's turn, with or without a majority. */
    public <T> CompletableFuture<T> readStale(RoutingContext http, Function<MembershipState, T> reader) {
        return lists.submit(Requester.of(http), () -> replica.read(reader));
    }

    /**
     * Like {@link #read}, but without switching threads, which would take longer than reading a single item. Dependent
     * futures may run on a thread of Ratis, so they must be just as quick.
     */
    public <T> CompletableFuture<T> lookUp(RoutingContext http, Function<MembershipState, T> reader) {
        return isStale(http) ? lookUpLocal(reader) : replica.barrier().thenCompose(_ -> lookUpLocal(reader));
    }

    /** Like {@link #readLocal}, but switches threads only while an entry is being applied. */
    public <T> CompletableFuture<T> lookUpLocal(Function<MembershipState, T> reader) {
        return replica.tryRead(reader).map(CompletableFuture::completedFuture).orElseGet(() -> readLocal(reader));
    }

    /** Reads this node's state for a decision, with or without a majority. */
    public <T> CompletableFuture<T> readLocal(Function<MembershipState, T> reader) {
        return CompletableFuture.supplyAsync(() -> replica.read(reader), readers);
    }

    /** Reads for a decision, after a barrier, whatever the request asks for. */
    public <T> CompletableFuture<T> readLatest(Function<MembershipState, T> reader) {
        return replica.barrier().thenApplyAsync(_ -> replica.read(reader), readers);
    }

    /**
     * Whether the request has {@code consistency=stale}. Throws a problem that names the parameter for any other value.
     */
    public static boolean isStale(RoutingContext http) {
        Optional<String> consistency = QueryParameters.single(http, "consistency");
        if (consistency.isPresent() && !consistency.get().equals("stale")) {
            throw Problems.invalidParameter("consistency", "must be stale; leave it out for a linearizable read");
        }
        return consistency.isPresent();
    }
}
