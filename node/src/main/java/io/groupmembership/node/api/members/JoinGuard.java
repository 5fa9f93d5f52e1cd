package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.node.access.AccessControl;
import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.PodSelfAccess;
import io.groupmembership.node.access.PodSource.PodIdentity;
import io.groupmembership.node.access.PodSource.PodLookup;
import io.groupmembership.node.http.auth.AccessAudit;
import io.groupmembership.node.http.auth.AccessGrant;
import io.groupmembership.node.http.auth.AccessGuard;
import io.groupmembership.node.http.problem.Problems;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Authorizes a join once its body is known, and checks its addresses. A pod needs no right to join as itself: with its
 * own name, uid and addresses. Otherwise it needs the right to create members, like any other caller.
 */
@ApplicationScoped
class JoinGuard {
    private final AccessControl control;
    private final AccessGuard guard;
    private final AccessAudit audit;
    private final ProbeNetworkGuard networks;
    private final LoopbackGuard loopback;

    JoinGuard(
            AccessControl control,
            AccessGuard guard,
            AccessAudit audit,
            ProbeNetworkGuard networks,
            LoopbackGuard loopback) {
        this.loopback = loopback;
        this.networks = networks;
        this.control = control;
        this.guard = guard;
        this.audit = audit;
    }

    /** Completes if all may join, and fails with a problem otherwise. */
    CompletableFuture<?> admit(RoutingContext http, GroupKey group, List<Joiner> joiners, JoiningPod joining) {
        Optional<AccessGrant> grant = AccessGrant.of(http).filter(AccessGrant::isSelfJoin);
        return grant.isEmpty()
                ? checkAddresses(http, joiners)
                : admit(http, grant.get(), group, joiners, joining).thenCompose(_ -> checkAddresses(http, joiners));
    }

    private CompletableFuture<?> checkAddresses(RoutingContext http, List<Joiner> joiners) {
        loopback.check(http, joiners);
        return networks.check(joiners);
    }

    private CompletableFuture<Boolean> admit(
            RoutingContext http, AccessGrant grant, GroupKey group, List<Joiner> joiners, JoiningPod joining) {
        PodIdentity pod = grant.caller().pod().orElseThrow();
        Optional<String> other = joiners.stream()
                .flatMap(
                        joiner -> PodSelfAccess.joinProblem(
                                pod,
                                group.namespace(),
                                joiner.spec().memberId(),
                                joiner.spec().metadata())
                                .stream())
                .findFirst();
        if (other.isPresent()) {
            return authorizeByRight(http, grant, other.get());
        }
        return control.authority()
                .orElseThrow()
                .decideOnNamespace(pod.namespace())
                .thenCompose(decision -> switch (decision) {
                    case AccessDecision.Allow _ ->
                        joining.lookUp()
                                .thenCompose(lookup -> checkPodAddresses(http, grant, joiners, addresses(pod, lookup)));
                    case AccessDecision.Deny(String reason) -> authorizeByRight(http, grant, reason);
                    case AccessDecision.Unknown(String reason) -> throw Problems.unavailable(reason);
                });
    }

    /** A pod that is gone, or whose name another pod has taken, has no addresses. */
    private static Set<InetAddress> addresses(PodIdentity pod, PodLookup lookup) {
        return switch (lookup) {
            case PodLookup.Found found when found.pod().uid().equals(pod.uid()) -> found.ips();
            case PodLookup.Found _, PodLookup.NotFound _ -> Set.of();
            case PodLookup.NotAllowed _, PodLookup.Unavailable _ ->
                throw Problems.unavailable("the Kubernetes API server did not tell the addresses of pod " + pod.name());
        };
    }

    private CompletableFuture<Boolean> checkPodAddresses(
            RoutingContext http, AccessGrant grant, List<Joiner> joiners, Set<InetAddress> addresses) {
        Optional<String> foreign = joiners.stream()
                .flatMap(joiner -> addressProblem(joiner, addresses).stream())
                .findFirst();
        if (foreign.isPresent()) {
            return authorizeByRight(http, grant, foreign.get());
        }
        audit.logAllowed(http, grant.caller(), grant.wanted(), "the pod itself");
        return CompletableFuture.completedFuture(true);
    }

    private static Optional<String> addressProblem(Joiner joiner, Set<InetAddress> addresses) {
        return PodSelfAccess.addressProblem(
                        "address", ProbeNetworkGuard.host(joiner.spec().address()), addresses)
                .or(() -> PodSelfAccess.addressProblem(
                        "heartbeatAddress", ProbeNetworkGuard.host(joiner.spec().heartbeatAddress()), addresses));
    }

    private CompletableFuture<Boolean> authorizeByRight(RoutingContext http, AccessGrant grant, String notItself) {
        return control.decide(grant.caller(), grant.wanted()).thenApply(decision -> switch (decision) {
            case AccessDecision.Allow(String reason) -> {
                audit.logAllowed(http, grant.caller(), grant.wanted(), reason);
                yield true;
            }
            case AccessDecision.Deny(String reason) ->
                throw guard.denyForbidden(http, grant.caller(), grant.wanted(), notItself + "; " + reason);
            case AccessDecision.Unknown(String reason) -> throw Problems.unavailable(reason);
        });
    }
}
