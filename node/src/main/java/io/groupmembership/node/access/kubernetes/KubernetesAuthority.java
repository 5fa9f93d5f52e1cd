package io.groupmembership.node.access.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.node.access.AccessAuthority;
import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.AccessPolicy;
import io.groupmembership.node.access.Authentication;
import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.ExpiringCache;
import io.groupmembership.node.access.PodSource.PodIdentity;
import io.groupmembership.node.access.ResourceAttributes;
import io.groupmembership.protocol.Names;
import io.vertx.core.Vertx;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Asks the API server for a token's user (TokenReview), a caller's rights (SubjectAccessReview) and a pod's
 * label. Answers are cached for ten seconds, refusals for three, and failures to get an answer for one.
 */
public final class KubernetesAuthority implements AccessAuthority {
    /** The operator looks for the words before the comma. */
    private static final String TOKEN_REFUSED =
            "the Kubernetes API server refuses this node's own token, so no pod can join through it";

    private static final Duration ALLOWED_TTL = Duration.ofSeconds(10);
    private static final Duration REFUSED_TTL = Duration.ofSeconds(3);
    private static final Duration UNKNOWN_TTL = Duration.ofSeconds(1);

    /**
     * The timeout during an outage. It is long enough for a server that is back, and short enough that agents don't
     * give up.
     */
    private static final long OUTAGE_TIMEOUT_MILLIS = 250;

    private static final int MAX_ANSWERS = 4_096;
    private static final int MAX_TOKEN_CHARACTERS = 8_192;

    /** The syntax of service account tokens (RFC 7515); other tokens are refused without a call. */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_-]+\\.[A-Za-z0-9_-]+\\.[A-Za-z0-9_-]+");

    private final ApiServerClient server;
    private final ExpiringCache<String, Authentication> callers;
    private final ExpiringCache<String, AccessDecision> decisions;
    private final ExpiringCache<String, AccessDecision> namespaces;
    private final ExpiringCache<String, AccessDecision> labels;
    private final ExpiringCache<String, AccessDecision> pods;
    private final Optional<String> allowedNamespaces;

    /** The namespace that the nodes run in, or empty if it is unknown. */
    private final String ownNamespace;

    /**
     * @param credentials a directory with the files token, ca.crt and perhaps namespace, as in a pod
     * @param allowedNamespaces a label selector of the namespaces whose pods may join; empty: all
     * @param clock returns the time in nanoseconds
     * @throws io.groupmembership.node.access.PolicyReader.PolicyException if the credentials can't be read
     */
    public KubernetesAuthority(
            Vertx vertx,
            URI server,
            Path credentials,
            ApiServerTimeout timeout,
            Optional<String> allowedNamespaces,
            LongSupplier clock) {
        this.server = new ApiServerClient(vertx, server, credentials, timeout);
        this.allowedNamespaces = allowedNamespaces;
        this.ownNamespace = ServiceAccountFiles.namespace(credentials);
        namespaces = decisions(clock);
        labels = decisions(clock);
        pods = decisions(clock);
        callers = new ExpiringCache<>(
                MAX_ANSWERS,
                answer -> answer instanceof Authentication.Known,
                answer -> switch (answer) {
                    case Authentication.Known _ -> ALLOWED_TTL;
                    case Authentication.Refused _ -> REFUSED_TTL;
                    case Authentication.Unknown _ -> UNKNOWN_TTL;
                },
                clock);
        decisions = decisions(clock);
    }

    private static ExpiringCache<String, AccessDecision> decisions(LongSupplier clock) {
        return new ExpiringCache<>(
                MAX_ANSWERS,
                answer -> answer instanceof AccessDecision.Allow,
                answer -> switch (answer) {
                    case AccessDecision.Allow _ -> ALLOWED_TTL;
                    case AccessDecision.Deny _ -> REFUSED_TTL;
                    case AccessDecision.Unknown _ -> UNKNOWN_TTL;
                },
                clock);
    }

    @Override
    public void connect() {
        server.connect();
    }

    @Override
    public void refresh() {
        server.refresh();
        // detects an outage before a handover runs into it, and detects its end even if there are no requests
        var _ = server.get("/version");
    }

    @Override
    public boolean isUnreachable() {
        return server.isUnreachable();
    }

    @Override
    public List<String> warnings() {
        return server.refusesToken() ? List.of(TOKEN_REFUSED) : List.of();
    }

    @Override
    public boolean isBusy() {
        return server.isBusy() && !isUnreachable();
    }

    /** Shortens the wait while the server is unreachable. The call itself continues after the timeout. */
    private <T> CompletableFuture<T> withOutageTimeout(CompletableFuture<T> answer, T unknown) {
        return isUnreachable()
                ? answer.copy().completeOnTimeout(unknown, OUTAGE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                : answer;
    }

    private CompletableFuture<AccessDecision> withOutageTimeout(CompletableFuture<AccessDecision> decision) {
        return withOutageTimeout(decision, new AccessDecision.Unknown(ApiServerClient.UNREACHABLE));
    }

    public long calls() {
        return server.calls();
    }

    /** The number of calls that failed or were not made. */
    public long failures() {
        return server.failures();
    }

    @Override
    public CompletableFuture<Authentication> authenticate(String token) {
        if (token.length() > MAX_TOKEN_CHARACTERS || !TOKEN.matcher(token).matches()) {
            return CompletableFuture.completedFuture(
                    new Authentication.Refused("the token is not a service account token"));
        }
        return withOutageTimeout(
                callers.get(
                        AccessPolicy.sha256(token),
                        () -> server.post(
                                        "/apis/authentication.k8s.io/v1/tokenreviews",
                                        ApiServerMessages.tokenReview(token))
                                .thenApply(ApiServerMessages::authentication)),
                new Authentication.Unknown(ApiServerClient.UNREACHABLE));
    }

    @Override
    public CompletableFuture<AccessDecision> decide(Caller caller, ResourceAttributes wanted) {
        // a hash, because the names in a path are not validated yet, and may have kilobytes
        JsonNode review = ApiServerMessages.subjectAccessReview(caller, scoped(wanted));
        return withOutageTimeout(decisions.get(
                AccessPolicy.sha256(review.toString()),
                () -> server.post("/apis/authorization.k8s.io/v1/subjectaccessreviews", review)
                        .thenApply(ApiServerMessages::decision)));
    }

    /**
     * Checks cluster-wide rights in the nodes' own namespace. Otherwise they could only be granted for all clusters.
     */
    private ResourceAttributes scoped(ResourceAttributes wanted) {
        return Set.of("backups", "limits", "namespaces").contains(wanted.resource())
                ? new ResourceAttributes(wanted.verb(), wanted.resource(), ownNamespace, wanted.name())
                : wanted;
    }

    @Override
    public CompletableFuture<AccessDecision> decideOnNamespace(String namespace) {
        return allowedNamespaces.isEmpty()
                ? CompletableFuture.completedFuture(new AccessDecision.Allow("all namespaces are allowed"))
                : withOutageTimeout(namespaces.get(
                        namespace,
                        () -> server.get(ApiServerMessages.namespacePath(namespace, allowedNamespaces.get()))
                                .thenApply(answer -> ApiServerMessages.allowed(answer, namespace))));
    }

    @Override
    public CompletableFuture<AccessDecision> decideOnLabel(PodIdentity pod, String group) {
        return withOutageTimeout(labels.get(
                AccessPolicy.sha256(pod.uid() + "/" + group),
                () -> server.get(ApiServerMessages.podPath(pod))
                        .thenApply(answer -> ApiServerMessages.labelled(answer, pod, group))));
    }

    @Override
    public CompletableFuture<AccessDecision> decideOnHeartbeatKey(PodIdentity pod) {
        return decideOnNamespace(pod.namespace())
                .thenCompose(namespace -> namespace instanceof AccessDecision.Allow
                        ? withOutageTimeout(pods.get(
                                AccessPolicy.sha256(pod.toString()),
                                () -> server.get(ApiServerMessages.podPath(pod))
                                        .thenApply(answer -> ApiServerMessages.notGone(answer, pod))))
                        : CompletableFuture.completedFuture(namespace));
    }

    /** Kubernetes can't list the namespaces of a right, but a service account usually has it in its own. */
    @Override
    public List<String> suggestNamespaces(Caller caller, ResourceAttributes wanted) {
        String[] parts = caller.user().split(":", -1);
        return caller.user().startsWith("system:serviceaccount:")
                        && Names.namespaceProblem(parts[2]).isEmpty()
                ? List.of(parts[2])
                : List.of();
    }
}
