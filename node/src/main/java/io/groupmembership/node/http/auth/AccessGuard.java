package io.groupmembership.node.http.auth;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.node.access.AccessAuthority;
import io.groupmembership.node.access.AccessControl;
import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.Authentication;
import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.ExtraKvPermission;
import io.groupmembership.node.access.Operation;
import io.groupmembership.node.access.Operations;
import io.groupmembership.node.access.PodSelfAccess;
import io.groupmembership.node.access.PodSource.PodIdentity;
import io.groupmembership.node.access.ResourceAttributes;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.request.WebPageGuard;
import io.groupmembership.node.http.response.ProblemResponses;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.replica.Replica;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Authorizes every request, to resources and routes alike. It never blocks an event loop: only the request waits for
 * the authority. Unless access is open, operations that {@link Operations} does not list are not served.
 */
@ApplicationScoped
public class AccessGuard {
    private static final ResourceAttributes WATCH_ALL_GROUPS = new ResourceAttributes("watch", "groups", "", "");
    private static final String NAMESPACES_HEADER = "Gm-Namespaces";
    private static final int MAX_SUGGESTED_NAMESPACES = 50;

    private final Executor readers = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("gm-access-", 0).factory());

    private final AccessControl control;
    private final AccessAudit audit;
    private final Replica replica;
    private final HeartbeatKeyAccess outage;
    private final boolean guardsAgainstPages;

    AccessGuard(
            AccessControl control,
            AccessAudit audit,
            Replica replica,
            HeartbeatKeyAccess outage,
            NodeIdentity identity) {
        this.guardsAgainstPages = WebPageGuard.isNeededAt(identity.bind());
        this.outage = outage;
        this.control = control;
        this.audit = audit;
        this.replica = replica;
    }

    /** Whether access is open, so that nothing needs a check. */
    public boolean isOpen() {
        return control.isOpen();
    }

    /** Passes the request on, or answers it: 401, 403, 404, 405, 429 or 503. */
    public void admit(RoutingContext http, Operations served) {
        if (isOpen()) {
            Optional<ProblemException> refusal = guardsAgainstPages
                    ? WebPageGuard.refusal(http.request().path(), http.request()::getHeader)
                    : Optional.empty();
            refusal.ifPresentOrElse(problem -> ProblemResponses.send(http, problem), http::next);
            return;
        }
        if (!control.perAddress().tryAcquire(audit.remote(http))) {
            audit.logDenied(http, Caller.ANONYMOUS, NO_ATTRIBUTES, "limited", "too many requests from this address");
            ProblemResponses.send(http, Problems.tooFast("too many requests from this address"));
            return;
        }
        String path = ResourceNames.decodePath(http.request().path());
        Optional<Operations.Match> match = served.match(http.request().method().name(), path);
        boolean isOptionsRequest = served == Operations.CLIENT_PORT
                && http.request().method().equals(HttpMethod.OPTIONS)
                && path.startsWith("/v1/");
        if (isOptionsRequest
                || match.map(Operations.Match::operation).map(Operation::open).orElse(false)) {
            http.next();
            return;
        }
        if (control.authority().orElseThrow().isBusy()
                && match.filter(found -> isNewcomer(http, found)).isPresent()) {
            ProblemResponses.send(http, Problems.tooFast("too many tokens are being checked"));
            return;
        }
        CompletableFuture<Verdict> verdict = Credentials.authenticate(
                        http.request(), control.authority().orElseThrow())
                .thenCompose(authentication -> verdict(http, authentication, match, path))
                .thenCompose(first -> first instanceof Verdict.Admit go ? checkNamespace(http, go) : done(first));
        if (verdict.isDone() && !verdict.isCompletedExceptionally()) {
            enforce(http, verdict.join());
            return;
        }
        http.request().pause();
        Future.fromCompletionStage(verdict, http.vertx().getOrCreateContext()).onComplete(done -> {
            http.request().resume();
            enforce(http, done.succeeded() ? done.result() : new Verdict.Reject(done.cause()));
        });
    }

    /**
     * Checks whether a long-running request would still be admitted. If the authority can't answer, the request
     * continues, unless it was admitted by a heartbeat key that is no longer valid.
     */
    public Future<Boolean> isStillAllowed(RoutingContext http) {
        AccessGrant grant = AccessGrant.of(http).orElseThrow();
        CompletableFuture<Boolean> allowed = Credentials.authenticate(
                        http.request(), control.authority().orElseThrow())
                .thenCompose(authentication -> switch (authentication) {
                    case Authentication.Known(Caller caller) ->
                        decideAll(http, caller, grant.match(), grant.wanted())
                                .thenCompose(decided -> switch (decided.decision) {
                                    case AccessDecision.Allow _ -> CompletableFuture.completedFuture(true);
                                    case AccessDecision.Deny deny ->
                                        CompletableFuture.completedFuture(logDenial(http, caller, decided.right, deny));
                                    case AccessDecision.Unknown _ -> mayContinueInOutage(http, grant);
                                });
                    // not a denial: the caller opens a new stream with its renewed token
                    case Authentication.Refused _
                    when hasVerifiedTokenExpired(http, grant) -> CompletableFuture.completedFuture(false);
                    case Authentication.Refused(String reason) -> mayContinueWithRefusedToken(http, grant, reason);
                    case Authentication.Unknown _ -> mayContinueInOutage(http, grant);
                });
        return Future.fromCompletionStage(allowed, http.vertx().getOrCreateContext());
    }

    /** If a heartbeat key admitted the request, nobody has verified its token, so the expiry may be forged. */
    private static boolean hasVerifiedTokenExpired(RoutingContext http, AccessGrant grant) {
        return !grant.isByHeartbeatKey() && Credentials.hasExpiredToken(http.request(), Instant.now());
    }

    private CompletableFuture<Boolean> mayContinueWithRefusedToken(
            RoutingContext http, AccessGrant grant, String reason) {
        CompletableFuture<Boolean> byKey = grant.isByHeartbeatKey()
                ? decideOnHeartbeatKey(http, grant.match(), grant.wanted())
                        .thenApply(decision -> !(decision instanceof AccessDecision.Deny))
                : CompletableFuture.completedFuture(false);
        return byKey.thenApply(
                may -> may || logDenial(http, grant.caller(), grant.wanted(), new AccessDecision.Deny(reason)));
    }

    private CompletableFuture<Boolean> mayContinueInOutage(RoutingContext http, AccessGrant grant) {
        return grant.isByHeartbeatKey()
                ? authenticateByHeartbeatKey(http, grant.match(), grant.wanted())
                        .thenApply(Optional::isPresent)
                : CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<Optional<Caller>> authenticateByHeartbeatKey(
            RoutingContext http, Operations.Match match, ResourceAttributes wanted) {
        return CompletableFuture.supplyAsync(() -> outage.member(http, match, wanted), readers);
    }

    private boolean logDenial(RoutingContext http, Caller caller, ResourceAttributes wanted, AccessDecision.Deny deny) {
        audit.logDenied(http, caller, wanted, "forbidden", deny.reason());
        return false;
    }

    private static final ResourceAttributes NO_ATTRIBUTES = new ResourceAttributes("", "", "", "");

    private sealed interface Verdict {
        record Admit(AccessGrant grant, String reason) implements Verdict {}

        record Reject(Throwable problem) implements Verdict {}
    }

    private void enforce(RoutingContext http, Verdict verdict) {
        switch (verdict) {
            case Verdict.Admit(AccessGrant grant, String reason) -> {
                grant.attachTo(http);
                if (!grant.isSelfJoin() && !grant.isByHeartbeatKey()) {
                    audit.logAllowed(http, grant.caller(), grant.wanted(), reason);
                }
                http.next();
            }
            case Verdict.Reject(Throwable problem) -> ProblemResponses.send(http, problem);
        }
    }

    private CompletableFuture<Verdict> verdict(
            RoutingContext http, Authentication authentication, Optional<Operations.Match> match, String path) {
        ResourceAttributes wanted = match.map(found -> attributes(http, found)).orElse(NO_ATTRIBUTES);
        return switch (authentication) {
            case Authentication.Known(Caller caller)
            when caller.isAnonymous() ->
                done(denyUnauthenticated(http, wanted, "this request needs a client certificate or a token"));
            case Authentication.Known(Caller caller)
            when !control.perCaller().tryAcquire(caller.id()) -> done(denyRateLimited(http, caller, wanted));
            case Authentication.Known(Caller _)
            when match.isEmpty() ->
                done(new Verdict.Reject(Operations.CLIENT_PORT
                        .allowedMethods(path)
                        .map(Problems::methodNotAllowed)
                        .orElseGet(() -> Problems.ofStatus(404))));
            case Authentication.Known(Caller caller) -> authorize(http, caller, match.get(), wanted);
            case Authentication.Refused(String reason) -> afterRefusedToken(http, match, wanted, reason);
            case Authentication.Unknown(String reason) ->
                fallBackToHeartbeatKey(
                        http, match, wanted, () -> denyUnavailable(http, Caller.ANONYMOUS, wanted, reason));
        };
    }

    private CompletableFuture<Verdict> checkNamespace(RoutingContext http, Verdict.Admit go) {
        Caller caller = go.grant.caller();
        ResourceAttributes wanted = go.grant.wanted();
        return new NamespaceGuard(replica, control.authority().orElseThrow(), readers)
                .decide(wanted)
                .thenApply(decision -> switch (decision) {
                    case AccessDecision.Allow _ -> go;
                    case AccessDecision.Deny(String reason) ->
                        new Verdict.Reject(denyForbidden(http, caller, wanted, reason));
                    case AccessDecision.Unknown(String reason) -> denyUnavailable(http, caller, wanted, reason);
                });
    }

    private static CompletableFuture<Verdict> done(Verdict verdict) {
        return CompletableFuture.completedFuture(verdict);
    }

    private Verdict denyUnauthenticated(RoutingContext http, ResourceAttributes wanted, String reason) {
        audit.logDenied(http, Caller.ANONYMOUS, wanted, "unauthenticated", reason);
        return new Verdict.Reject(Problems.unauthenticated(reason));
    }

    private Verdict denyRateLimited(RoutingContext http, Caller caller, ResourceAttributes wanted) {
        audit.logDenied(http, caller, wanted, "limited", "too many requests from this caller");
        return new Verdict.Reject(Problems.tooFast("too many requests from this caller"));
    }

    /**
     * Handles a request that the authority could not decide. If it is unreachable, a heartbeat key is accepted instead.
     */
    private CompletableFuture<Verdict> fallBackToHeartbeatKey(
            RoutingContext http,
            Optional<Operations.Match> match,
            ResourceAttributes wanted,
            Supplier<Verdict> refusal) {
        if (match.isEmpty() || !control.authority().orElseThrow().isUnreachable()) {
            return done(refusal.get());
        }
        return admitByHeartbeatKey(http, match.get(), wanted, false, refusal);
    }

    /**
     * Treats a member whose pod's token is refused as in an outage. So its other requests about members get 503 too,
     * with which agents of all releases keep their membership.
     */
    private CompletableFuture<Verdict> afterRefusedToken(
            RoutingContext http, Optional<Operations.Match> match, ResourceAttributes wanted, String reason) {
        Supplier<Verdict> unauthenticated = () -> denyUnauthenticated(http, wanted, reason);
        if (match.isEmpty() || !Credentials.hasTokenAndProof(http.request())) {
            return done(unauthenticated.get());
        }
        Supplier<Verdict> refusal = wanted.resource().equals("members")
                ? () -> denyUnavailable(http, Caller.ANONYMOUS, wanted, reason)
                : unauthenticated;
        return decideOnHeartbeatKey(http, match.get(), wanted).thenCompose(decision -> switch (decision) {
            case AccessDecision.Allow _ -> admitByHeartbeatKey(http, match.get(), wanted, true, refusal);
            case AccessDecision.Deny _ -> done(unauthenticated.get());
            case AccessDecision.Unknown(String problem) ->
                fallBackToHeartbeatKey(
                        http, match, wanted, () -> denyUnavailable(http, Caller.ANONYMOUS, wanted, problem));
        });
    }

    /** Decides whether a current member has signed the request, and its pod may do without a valid token. */
    private CompletableFuture<AccessDecision> decideOnHeartbeatKey(
            RoutingContext http, Operations.Match match, ResourceAttributes wanted) {
        return CompletableFuture.supplyAsync(() -> outage.pod(http, match, wanted), readers)
                .thenCompose(pod -> pod.map(control.authority().orElseThrow()::decideOnHeartbeatKey)
                        .orElseGet(() -> CompletableFuture.completedFuture(
                                new AccessDecision.Deny("no pod's member has signed the request"))));
    }

    private CompletableFuture<Verdict> admitByHeartbeatKey(
            RoutingContext http,
            Operations.Match match,
            ResourceAttributes wanted,
            boolean isOfExistingPod,
            Supplier<Verdict> refusal) {
        return authenticateByHeartbeatKey(http, match, wanted)
                .thenApply(found -> found.map(member -> control.perCaller().tryAcquire(member.id())
                                ? new Verdict.Admit(new AccessGrant(member, match, wanted, false, isOfExistingPod), "")
                                : denyRateLimited(http, member, wanted))
                        .orElseGet(refusal));
    }

    private Verdict denyUnavailable(RoutingContext http, Caller caller, ResourceAttributes wanted, String reason) {
        audit.logDenied(http, caller, wanted, "unavailable", reason);
        return new Verdict.Reject(Problems.unavailable(reason));
    }

    private CompletableFuture<Verdict> authorize(
            RoutingContext http, Caller caller, Operations.Match match, ResourceAttributes wanted) {
        if (isJoin(wanted)
                && caller.pod()
                        .map(pod -> pod.namespace().equals(wanted.namespace()))
                        .orElse(false)) {
            return done(new Verdict.Admit(new AccessGrant(caller, match, wanted, true, false), ""));
        }
        return decideAll(http, caller, match, wanted).thenCompose(decided -> switch (decided.decision) {
            case AccessDecision.Allow(String reason) ->
                done(new Verdict.Admit(new AccessGrant(caller, match, wanted, false, false), reason));
            case AccessDecision.Deny(String reason) ->
                done(new Verdict.Reject(denyForbidden(http, caller, decided.right, reason)));
            case AccessDecision.Unknown(String reason) ->
                fallBackToHeartbeatKey(
                        http, Optional.of(match), wanted, () -> denyUnavailable(http, caller, decided.right, reason));
        });
    }

    /** Logs and counts the refusal of a caller who lacks a right, and returns the problem to answer with. */
    public ProblemException denyForbidden(
            RoutingContext http, Caller caller, ResourceAttributes wanted, String reason) {
        audit.logDenied(http, caller, wanted, "forbidden", reason);
        if (wanted.equals(WATCH_ALL_GROUPS)) {
            // the status page then shows one of these instead
            http.response()
                    .putHeader(
                            NAMESPACES_HEADER,
                            control.authority().orElseThrow().suggestNamespaces(caller, wanted).stream()
                                    .limit(MAX_SUGGESTED_NAMESPACES)
                                    .collect(Collectors.joining(",")));
        }
        return Problems.forbidden(caller.description() + " may not " + wanted.description() + ": " + reason);
    }

    private record RightDecision(ResourceAttributes right, AccessDecision decision) {}

    /** Decides on the operation's right, and then on the {@link ExtraKvPermission} if the request needs one. */
    private CompletableFuture<RightDecision> decideAll(
            RoutingContext http, Caller caller, Operations.Match match, ResourceAttributes wanted) {
        Optional<ResourceAttributes> second = ExtraKvPermission.of(caller, match, wanted, name -> isTrue(http, name));
        return decide(caller, match, wanted)
                .thenCompose(first -> first instanceof AccessDecision.Allow && second.isPresent()
                        ? control.decide(caller, second.get()).thenApply(next -> new RightDecision(second.get(), next))
                        : CompletableFuture.completedFuture(new RightDecision(wanted, first)));
    }

    private CompletableFuture<AccessDecision> decide(Caller caller, Operations.Match match, ResourceAttributes wanted) {
        return isAllowedBySelfRule(caller, match, wanted)
                .thenCompose(itself -> itself
                        ? CompletableFuture.completedFuture(new AccessDecision.Allow("the pod itself"))
                        : control.decide(caller, wanted)
                                .thenCompose(byRight -> orByLabel(byRight, caller, match, wanted)));
    }

    /**
     * Overrides a denial if the caller is a pod with the group's label: it is about to join, and may read like a
     * member.
     */
    private CompletableFuture<AccessDecision> orByLabel(
            AccessDecision byRight, Caller caller, Operations.Match match, ResourceAttributes wanted) {
        Optional<PodIdentity> reader = caller.pod()
                .filter(pod -> PodSelfAccess.condition(pod, match, wanted)
                        .equals(Optional.of(PodSelfAccess.Condition.IS_MEMBER)));
        if (!(byRight instanceof AccessDecision.Deny) || reader.isEmpty()) {
            return CompletableFuture.completedFuture(byRight);
        }
        AccessAuthority authority = control.authority().orElseThrow();
        return authority
                .decideOnNamespace(wanted.namespace())
                .thenCompose(allowed -> allowed instanceof AccessDecision.Allow
                        ? authority.decideOnLabel(reader.get(), wanted.name())
                        : CompletableFuture.completedFuture(allowed))
                .thenApply(byLabel -> byLabel instanceof AccessDecision.Deny ? byRight : byLabel);
    }

    private CompletableFuture<Boolean> isAllowedBySelfRule(
            Caller caller, Operations.Match match, ResourceAttributes wanted) {
        Optional<PodSelfAccess.Condition> question =
                caller.pod().flatMap(pod -> PodSelfAccess.condition(pod, match, wanted));
        if (question.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        PodIdentity pod = caller.pod().orElseThrow();
        GroupKey group = new GroupKey(wanted.namespace(), match.parameters().getOrDefault("group", ""));
        // a change must not be authorized from stale state
        CompletableFuture<?> upToDate = wanted.isWrite() ? replica.barrier() : CompletableFuture.completedFuture(true);
        return upToDate.thenApplyAsync(
                _ -> {
                    Optional<Map<String, String>> metadata = replica.read(state -> state.member(group, pod.name())
                            .map(member -> member.spec().metadata()));
                    return PodSelfAccess.isMet(question.get(), pod, metadata);
                },
                readers);
    }

    /**
     * Whether this is a join by a caller who is not a member yet. Members send their join again to have their pod
     * checked, and must not be held back, because a handover may depend on that check.
     */
    private boolean isNewcomer(RoutingContext http, Operations.Match match) {
        ResourceAttributes wanted = attributes(http, match);
        return isJoin(wanted) && !outage.isFromMember(http, match, wanted);
    }

    private static boolean isJoin(ResourceAttributes wanted) {
        return wanted.resource().equals("members") && wanted.verb().equals("create");
    }

    private static ResourceAttributes attributes(RoutingContext http, Operations.Match match) {
        // HEAD is never a stream
        boolean isGet = http.request().method().equals(HttpMethod.GET);
        return match.operation().attributes(match.parameters(), parameter -> isGet && isTrue(http, parameter));
    }

    private static boolean isTrue(RoutingContext http, String parameter) {
        return http.queryParams().getAll(parameter).contains("true");
    }
}
