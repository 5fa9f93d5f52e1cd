package io.groupmembership.node.http;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.node.access.AccessControl;
import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.Attributes;
import io.groupmembership.node.access.Authentication;
import io.groupmembership.node.access.Authority;
import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.Operation;
import io.groupmembership.node.access.Operations;
import io.groupmembership.node.access.Pods.Pod;
import io.groupmembership.node.access.SecondRight;
import io.groupmembership.node.access.SelfRule;
import io.groupmembership.node.raft.replica.Replica;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Authorizes every request, to resources and routes alike. It never blocks an event loop: only the request waits for
 * the authority. Unless access is open, operations that {@link Operations} does not list are not served.
 */
@ApplicationScoped
public class AccessGuard {
    private final Executor readers = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("gm-access-", 0).factory());

    private final AccessControl control;
    private final AccessAudit audit;
    private final Replica replica;
    private final OutageAccess outage;

    AccessGuard(AccessControl control, AccessAudit audit, Replica replica, OutageAccess outage) {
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
        if (!control.perAddress().take(audit.remote(http))) {
            audit.denied(http, Caller.ANONYMOUS, UNKNOWN, "limited", "too many requests from this address");
            ProblemResponses.send(http, Problems.tooFast("too many requests from this address"));
            return;
        }
        String path = decoded(http.request().path());
        Optional<Operations.Match> match = served.match(http.request().method().name(), path);
        boolean tellsMethods = served == Operations.OF_CLIENTS
                && http.request().method().equals(HttpMethod.OPTIONS)
                && path.startsWith("/v1/");
        if (tellsMethods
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
                .thenCompose(who -> verdict(http, who, match, path))
                .thenCompose(first -> first instanceof Verdict.Go go ? inItsNamespace(http, go) : done(first));
        if (verdict.isDone() && !verdict.isCompletedExceptionally()) {
            carryOut(http, verdict.join());
            return;
        }
        http.request().pause();
        Future.fromCompletionStage(verdict, http.vertx().getOrCreateContext()).onComplete(done -> {
            http.request().resume();
            carryOut(http, done.succeeded() ? done.result() : new Verdict.Stop(done.cause()));
        });
    }

    /**
     * Whether the caller of an admitted request would still be admitted. If the authority can't answer, the request goes
     * on, unless only a member's key has admitted it and that key no longer counts.
     */
    public Future<Boolean> stillAllowed(RoutingContext http) {
        AccessGrant grant = AccessGrant.of(http).orElseThrow();
        CompletableFuture<Boolean> allowed = Credentials.authenticate(
                        http.request(), control.authority().orElseThrow())
                .thenCompose(who -> switch (who) {
                    case Authentication.Known(Caller caller) ->
                        decideAll(http, caller, grant.match(), grant.wanted())
                                .thenCompose(decided -> switch (decided.decision) {
                                    case AccessDecision.Allow _ -> CompletableFuture.completedFuture(true);
                                    case AccessDecision.Deny deny ->
                                        CompletableFuture.completedFuture(told(http, caller, decided.right, deny));
                                    case AccessDecision.Unknown _ -> continues(http, grant);
                                });
                    case Authentication.Refused(String reason) ->
                        CompletableFuture.completedFuture(
                                told(http, grant.caller(), grant.wanted(), new AccessDecision.Deny(reason)));
                    case Authentication.Unknown _ -> continues(http, grant);
                });
        return Future.fromCompletionStage(allowed, http.vertx().getOrCreateContext());
    }

    private CompletableFuture<Boolean> continues(RoutingContext http, AccessGrant grant) {
        return grant.isByKey()
                ? byKey(http, grant.match(), grant.wanted()).thenApply(Optional::isPresent)
                : CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<Optional<Caller>> byKey(RoutingContext http, Operations.Match match, Attributes wanted) {
        return CompletableFuture.supplyAsync(() -> outage.member(http, match, wanted), readers);
    }

    private boolean told(RoutingContext http, Caller caller, Attributes wanted, AccessDecision.Deny deny) {
        audit.denied(http, caller, wanted, "forbidden", deny.reason());
        return false;
    }

    private static final Attributes UNKNOWN = new Attributes("", "", "", "");

    private sealed interface Verdict {
        record Go(AccessGrant grant, String reason) implements Verdict {}

        record Stop(Throwable problem) implements Verdict {}
    }

    private void carryOut(RoutingContext http, Verdict verdict) {
        switch (verdict) {
            case Verdict.Go(AccessGrant grant, String reason) -> {
                grant.keep(http);
                if (!grant.asItself() && !grant.isByKey()) {
                    audit.allowed(http, grant.caller(), grant.wanted(), reason);
                }
                http.next();
            }
            case Verdict.Stop(Throwable problem) -> ProblemResponses.send(http, problem);
        }
    }

    private CompletableFuture<Verdict> verdict(
            RoutingContext http, Authentication who, Optional<Operations.Match> match, String path) {
        Attributes wanted = match.map(found -> attributes(http, found)).orElse(UNKNOWN);
        return switch (who) {
            case Authentication.Known(Caller caller)
            when caller.isAnonymous() ->
                done(unauthenticated(http, wanted, "this request needs a client certificate or a token"));
            case Authentication.Known(Caller caller)
            when !control.perCaller().take(caller.id()) -> done(limited(http, caller, wanted));
            case Authentication.Known(Caller _)
            when match.isEmpty() ->
                done(new Verdict.Stop(Operations.OF_CLIENTS
                        .allowed(path)
                        .map(Problems::methodNotAllowed)
                        .orElseGet(() -> Problems.ofStatus(404))));
            case Authentication.Known(Caller caller) -> known(http, caller, match.get(), wanted);
            case Authentication.Refused(String reason) -> done(unauthenticated(http, wanted, reason));
            case Authentication.Unknown(String reason) ->
                undecided(http, match, wanted, () -> unknown(http, Caller.ANONYMOUS, wanted, reason));
        };
    }

    private CompletableFuture<Verdict> inItsNamespace(RoutingContext http, Verdict.Go go) {
        Caller caller = go.grant.caller();
        Attributes wanted = go.grant.wanted();
        return new NamespaceGuard(replica, control.authority().orElseThrow(), readers)
                .decide(wanted)
                .thenApply(decision -> switch (decision) {
                    case AccessDecision.Allow _ -> go;
                    case AccessDecision.Deny(String reason) ->
                        new Verdict.Stop(forbidden(http, caller, wanted, reason));
                    case AccessDecision.Unknown(String reason) -> unknown(http, caller, wanted, reason);
                });
    }

    private static CompletableFuture<Verdict> done(Verdict verdict) {
        return CompletableFuture.completedFuture(verdict);
    }

    private Verdict unauthenticated(RoutingContext http, Attributes wanted, String reason) {
        audit.denied(http, Caller.ANONYMOUS, wanted, "unauthenticated", reason);
        return new Verdict.Stop(Problems.unauthenticated(reason));
    }

    private Verdict limited(RoutingContext http, Caller caller, Attributes wanted) {
        audit.denied(http, caller, wanted, "limited", "too many requests from this caller");
        return new Verdict.Stop(Problems.tooFast("too many requests from this caller"));
    }

    /** The authority has not decided. If that is because it is unreachable, a member's heartbeat key counts. */
    private CompletableFuture<Verdict> undecided(
            RoutingContext http, Optional<Operations.Match> match, Attributes wanted, Supplier<Verdict> refusal) {
        if (match.isEmpty() || !control.authority().orElseThrow().isUnreachable()) {
            return done(refusal.get());
        }
        return byKey(http, match.get(), wanted)
                .thenApply(found -> found.map(member -> control.perCaller().take(member.id())
                                ? new Verdict.Go(new AccessGrant(member, match.get(), wanted, false), "")
                                : limited(http, member, wanted))
                        .orElseGet(refusal));
    }

    private Verdict unknown(RoutingContext http, Caller caller, Attributes wanted, String reason) {
        audit.denied(http, caller, wanted, "unavailable", reason);
        return new Verdict.Stop(Problems.unavailable(reason));
    }

    private CompletableFuture<Verdict> known(
            RoutingContext http, Caller caller, Operations.Match match, Attributes wanted) {
        if (isJoin(wanted)
                && caller.pod()
                        .map(pod -> pod.namespace().equals(wanted.namespace()))
                        .orElse(false)) {
            return done(new Verdict.Go(new AccessGrant(caller, match, wanted, true), ""));
        }
        return decideAll(http, caller, match, wanted).thenCompose(decided -> switch (decided.decision) {
            case AccessDecision.Allow(String reason) ->
                done(new Verdict.Go(new AccessGrant(caller, match, wanted, false), reason));
            case AccessDecision.Deny(String reason) ->
                done(new Verdict.Stop(forbidden(http, caller, decided.right, reason)));
            case AccessDecision.Unknown(String reason) ->
                undecided(http, Optional.of(match), wanted, () -> unknown(http, caller, decided.right, reason));
        });
    }

    /** The problem for a caller without the right. Also logs and counts the refusal. */
    public ProblemException forbidden(RoutingContext http, Caller caller, Attributes wanted, String reason) {
        audit.denied(http, caller, wanted, "forbidden", reason);
        return Problems.forbidden(caller.described() + " may not " + wanted.described() + ": " + reason);
    }

    private record Decided(Attributes right, AccessDecision decision) {}

    /** Decides on the operation's right, and then on the {@link SecondRight} if the request needs one. */
    private CompletableFuture<Decided> decideAll(
            RoutingContext http, Caller caller, Operations.Match match, Attributes wanted) {
        Optional<Attributes> second = SecondRight.of(caller, match, wanted, name -> isTrue(http, name));
        return decide(caller, match, wanted)
                .thenCompose(first -> first instanceof AccessDecision.Allow && second.isPresent()
                        ? control.decide(caller, second.get()).thenApply(next -> new Decided(second.get(), next))
                        : CompletableFuture.completedFuture(new Decided(wanted, first)));
    }

    private CompletableFuture<AccessDecision> decide(Caller caller, Operations.Match match, Attributes wanted) {
        return byItself(caller, match, wanted)
                .thenCompose(itself -> itself
                        ? CompletableFuture.completedFuture(new AccessDecision.Allow("the pod itself"))
                        : control.decide(caller, wanted)
                                .thenCompose(byRight -> orByLabel(byRight, caller, match, wanted)));
    }

    /** A pod that is about to join a group may read it like a member. */
    private CompletableFuture<AccessDecision> orByLabel(
            AccessDecision byRight, Caller caller, Operations.Match match, Attributes wanted) {
        Optional<Pod> reader = caller.pod()
                .filter(pod -> SelfRule.question(pod, match, wanted).equals(Optional.of(SelfRule.Question.IS_MEMBER)));
        if (!(byRight instanceof AccessDecision.Deny) || reader.isEmpty()) {
            return CompletableFuture.completedFuture(byRight);
        }
        Authority authority = control.authority().orElseThrow();
        return authority
                .decideOn(wanted.namespace())
                .thenCompose(allowed -> allowed instanceof AccessDecision.Allow
                        ? authority.decideOnLabel(reader.get(), wanted.name())
                        : CompletableFuture.completedFuture(allowed))
                .thenApply(byLabel -> byLabel instanceof AccessDecision.Deny ? byRight : byLabel);
    }

    private CompletableFuture<Boolean> byItself(Caller caller, Operations.Match match, Attributes wanted) {
        Optional<SelfRule.Question> question = caller.pod().flatMap(pod -> SelfRule.question(pod, match, wanted));
        if (question.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        Pod pod = caller.pod().orElseThrow();
        GroupKey group = new GroupKey(wanted.namespace(), match.parameters().getOrDefault("group", ""));
        // a change must not be authorized from stale state
        CompletableFuture<?> upToDate = wanted.changes() ? replica.barrier() : CompletableFuture.completedFuture(true);
        return upToDate.thenApplyAsync(
                _ -> {
                    Optional<Map<String, String>> metadata = replica.read(state -> state.member(group, pod.name())
                            .map(member -> member.spec().metadata()));
                    return SelfRule.answer(question.get(), pod, metadata);
                },
                readers);
    }

    /** A member repeats its join to have its pod checked, and a handover may depend on that. */
    private boolean isNewcomer(RoutingContext http, Operations.Match match) {
        Attributes wanted = attributes(http, match);
        return isJoin(wanted) && !outage.isFromMember(http, match, wanted);
    }

    private static boolean isJoin(Attributes wanted) {
        return wanted.resource().equals("members") && wanted.verb().equals("create");
    }

    private static Attributes attributes(RoutingContext http, Operations.Match match) {
        // HEAD is never a stream
        boolean watch = http.request().method().equals(HttpMethod.GET) && isTrue(http, "watch");
        return match.operation().attributes(match.parameters(), watch);
    }

    private static boolean isTrue(RoutingContext http, String parameter) {
        return http.queryParams().getAll(parameter).contains("true");
    }

    /** Decodes a path like a resource's path parameters: a plus sign stays a plus sign. */
    static String decoded(String path) {
        return URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
