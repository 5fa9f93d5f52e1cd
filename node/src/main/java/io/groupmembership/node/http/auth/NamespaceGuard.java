package io.groupmembership.node.http.auth;

import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.NamespaceUsageReader;
import io.groupmembership.node.access.AccessAuthority;
import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.ResourceAttributes;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.Names;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Refuses the first write to a namespace that the cluster does not allow, even from an administrator.
 *
 * <p>Only the first write needs the authority. So a namespace that has data keeps working, even if it is no longer
 * allowed, or if the API server is unreachable.
 *
 * @param readers runs reads that wait for the state
 */
record NamespaceGuard(Replica replica, AccessAuthority authority, Executor readers) {
    private static final AccessDecision NOT_NEW = new AccessDecision.Allow("the request adds no namespace");

    CompletableFuture<AccessDecision> decide(ResourceAttributes wanted) {
        String namespace = wanted.namespace();
        // the resource refuses an invalid name, which must not reach the authority
        if (!mayAddData(wanted) || Names.namespaceProblem(namespace).isPresent()) {
            return CompletableFuture.completedFuture(NOT_NEW);
        }
        return hasData(namespace)
                .thenCompose(has -> has ? CompletableFuture.completedFuture(NOT_NEW) : queryAuthority(namespace));
    }

    private CompletableFuture<AccessDecision> queryAuthority(String namespace) {
        return authority
                .decideOnFirstData(namespace)
                .thenCompose(decision -> decision instanceof AccessDecision.Allow
                        ? CompletableFuture.completedFuture(decision)
                        // this node may not have applied the namespace's first write yet
                        : replica.barrier()
                                .thenCompose(_ -> hasData(namespace))
                                .thenApply(has -> has ? NOT_NEW : decision));
    }

    /**
     * Whether the request could create data. Deletions, changes of members and evidence act only on existing data, and
     * their callers must get "not found" rather than "forbidden".
     */
    private static boolean mayAddData(ResourceAttributes wanted) {
        boolean changesMember =
                wanted.verb().equals("update") && wanted.resource().equals("members");
        // AgentlessPodHandler checks the one request of this kind that adds a member
        boolean reports = wanted.resource().equals("evidence");
        return wanted.isWrite() && !wanted.verb().equals("delete") && !changesMember && !reports;
    }

    private CompletableFuture<Boolean> hasData(String namespace) {
        Function<MembershipState, Boolean> reader = state -> new NamespaceUsageReader(state).hasData(namespace);
        return replica.tryRead(reader)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> CompletableFuture.supplyAsync(() -> replica.read(reader), readers));
    }
}
