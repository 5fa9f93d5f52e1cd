package io.groupmembership.node.api.members;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.watch.OwnEvent;
import io.groupmembership.protocol.JoinHeaders;
import io.groupmembership.protocol.api.JoinResponse;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads the state of an idle member for the answer to its join, so that its agent need not open a stream. */
@Singleton
class IdleStateReader {
    /** A node that lags further behind answers without the state. */
    private static final long MAX_WAIT_MILLIS = 500;

    private final Replica replica;
    private final StateReader reads;

    /** The answer to a join that has the member's state. */
    record Answer(@JsonUnwrapped JoinResponse membership, OwnEvent state) {}

    IdleStateReader(Replica replica, StateReader reads) {
        this.replica = replica;
        this.reads = reads;
    }

    /** Completes with the state if the agent has asked for it, and this node knows the member as idle. */
    CompletableFuture<Optional<OwnEvent>> read(RoutingContext http, GroupKey group, MemberSpec joiner, Result result) {
        boolean isWanted = joiner.hasAgent() && "true".equals(http.request().getHeader(JoinHeaders.IDLE_STATE));
        if (!isWanted || !(result instanceof Result.Joined joined)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        UUID instance = joiner.instance().orElseThrow();
        return replica.ownWritesApplied()
                .completeOnTimeout(null, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .thenCompose(_ -> reads.lookUpLocal(
                        state -> OwnEvent.of(state, group, joiner.memberId(), joined.incarnation(), instance)))
                .thenApply(event -> Optional.of(event).filter(own -> own.state().idle()));
    }
}
