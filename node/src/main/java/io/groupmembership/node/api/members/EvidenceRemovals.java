package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.api.state.StateWriter;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Removes members that are known to have stopped, without waiting for their leases to expire. */
@Singleton
class EvidenceRemovals {
    /** A removal is retried, because it has no effect if the member gets another monitor after it was read. */
    private static final int ATTEMPTS = 3;

    private final StateReader reads;
    private final StateWriter writes;

    EvidenceRemovals(StateReader reads, StateWriter writes) {
        this.reads = reads;
        this.writes = writes;
    }

    /** Completes with the number of removed members. */
    CompletableFuture<Integer> remove(
            RoutingContext http, GroupKey group, Function<MembershipState, List<Command.Removal>> find) {
        return remove(http, group, find, ATTEMPTS);
    }

    private CompletableFuture<Integer> remove(
            RoutingContext http, GroupKey group, Function<MembershipState, List<Command.Removal>> find, int attempts) {
        return reads.readLatest(find).thenCompose(targets -> {
            if (targets.isEmpty()) {
                return CompletableFuture.completedFuture(0);
            }
            return writes.propose(
                            http,
                            List.of(group.namespace(), group.name(), "evidence", Integer.toString(attempts)),
                            digest -> targets.forEach(target -> digest.add(target.incarnation())),
                            new Command.Remove(targets))
                    .thenCompose(result -> {
                        int removed = ((Result.Removed) result).members();
                        return removed == targets.size() || attempts == 1
                                ? CompletableFuture.completedFuture(removed)
                                : remove(http, group, find, attempts - 1).thenApply(more -> removed + more);
                    });
        });
    }
}
