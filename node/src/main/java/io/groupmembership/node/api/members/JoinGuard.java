package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.pod.PodJoinDecision;
import io.groupmembership.node.access.AccessControl;
import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.PodSelfAccess;
import io.groupmembership.node.access.PodSource.PodIdentity;
import io.groupmembership.node.access.PodSource.PodLookup;
import io.groupmembership.node.http.auth.AccessAudit;
import io.groupmembership.node.http.auth.AccessGrant;
import io.groupmembership.node.http.auth.AccessGuard;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Authorizes a join once its body is known, and checks its addresses. A pod needs no right to join as itself: with its
 * own name, uid and addresses. Otherwise it needs the right to create members, like any other caller. If only its address is
 * missing in Kubernetes' data, which may be late, it is told to retry.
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
                                .thenCompose(lookup -> checkPodAddresses(http, grant, joiners, ownPod(pod, lookup)));
                    case AccessDecision.Deny(String reason) -> authorizeByRight(http, grant, reason);
                    case AccessDecision.Unknown(String reason) -> throw Problems.unavailable(reason);
                });
    }

    /** Returns empty if the pod is gone, or if another pod has taken its name. */
    private static Optional<PodLookup.Found> ownPod(PodIdentity pod, PodLookup lookup) {
        return switch (lookup) {
            case PodLookup.Found found when found.pod().uid().equals(pod.uid()) -> Optional.of(found);
            case PodLookup.Found _, PodLookup.NotFound _ -> Optional.empty();
            case PodLookup.NotAllowed _, PodLookup.Unavailable _ ->
                throw Problems.unavailable("the Kubernetes API server did not tell the addresses of pod " + pod.name());
        };
    }

    private CompletableFuture<Boolean> checkPodAddresses(
            RoutingContext http, AccessGrant grant, List<Joiner> joiners, Optional<PodLookup.Found> pod) {
        Set<InetAddress> reported = pod.map(found -> found.addresses().ips()).orElse(Set.of());
        List<AnnouncedHost> unknown = joiners.stream()
                .flatMap(AnnouncedHost::of)
                .filter(host -> host.problem(reported).isPresent())
                .toList();
        if (unknown.isEmpty()) {
            audit.logAllowed(http, grant.caller(), grant.wanted(), "the pod itself");
            return CompletableFuture.completedFuture(true);
        }
        String caller = audit.remote(http);
        return unknown.stream()
                .filter(host -> pod.isEmpty() || !PodSelfAccess.mayBeUnreported(host.host, caller, pod.get()))
                .findFirst()
                .flatMap(foreign -> foreign.problem(reported))
                .map(problem -> authorizeByRight(http, grant, problem))
                .orElseGet(
                        () -> authorizeByRight(http, grant, _ -> tooEarly(http, grant, unknown.getFirst(), reported)));
    }

    /** Every new pod lacks its address at first. But if it has another one, the caller may be lying, so that is audited. */
    private ProblemException tooEarly(
            RoutingContext http, AccessGrant grant, AnnouncedHost announced, Set<InetAddress> reported) {
        String reason = "Kubernetes does not list " + announced.host + " as an address of the pod yet";
        if (!reported.isEmpty()) {
            audit.logDenied(http, grant.caller(), grant.wanted(), "forbidden", reason);
        }
        return Problems.tooEarly(reason, PodJoinDecision.RETRY_SECONDS);
    }

    /** The host of an address in a join. */
    private record AnnouncedHost(String field, String host) {
        static Stream<AnnouncedHost> of(Joiner joiner) {
            return Stream.of(
                    new AnnouncedHost(
                            "address", ProbeNetworkGuard.host(joiner.spec().address())),
                    new AnnouncedHost(
                            "heartbeatAddress",
                            ProbeNetworkGuard.host(joiner.spec().heartbeatAddress())));
        }

        Optional<String> problem(Set<InetAddress> podAddresses) {
            return PodSelfAccess.addressProblem(field, host, podAddresses);
        }
    }

    private CompletableFuture<Boolean> authorizeByRight(RoutingContext http, AccessGrant grant, String notItself) {
        return authorizeByRight(
                http,
                grant,
                reason -> guard.denyForbidden(http, grant.caller(), grant.wanted(), notItself + "; " + reason));
    }

    /** @param refusal turns the reason of a denial into the answer */
    private CompletableFuture<Boolean> authorizeByRight(
            RoutingContext http, AccessGrant grant, Function<String, ProblemException> refusal) {
        return control.decide(grant.caller(), grant.wanted()).thenApply(decision -> switch (decision) {
            case AccessDecision.Allow(String reason) -> {
                audit.logAllowed(http, grant.caller(), grant.wanted(), reason);
                yield true;
            }
            case AccessDecision.Deny(String reason) -> throw refusal.apply(reason);
            case AccessDecision.Unknown(String reason) -> throw Problems.unavailable(reason);
        });
    }
}
