package io.groupmembership.node.access.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.AccessPolicy;
import io.groupmembership.node.access.Attributes;
import io.groupmembership.node.access.Authentication;
import io.groupmembership.node.access.Authority;
import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.Pods.Pod;
import io.groupmembership.node.access.QuestionCache;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Asks the API server for a token's user (TokenReview), a caller's rights (SubjectAccessReview) and a pod's addresses
 * and label. Answers are cached for ten seconds, refusals for three, and failures to get an answer for one.
 */
public final class KubernetesAuthority implements Authority {
    private static final Duration HOLDS = Duration.ofSeconds(10);
    private static final Duration REFUSED = Duration.ofSeconds(3);
    private static final Duration UNKNOWN = Duration.ofSeconds(1);

    /** How long a request waits for a server that was unreachable: one that is back can answer, and agents still wait. */
    private static final long OUTAGE_PATIENCE_MILLIS = 250;

    private static final int MAX_ANSWERS = 4_096;
    private static final int MAX_TOKEN_CHARACTERS = 8_192;

    /** The syntax of service account tokens (RFC 7515); other tokens are refused without a call. */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_-]+\\.[A-Za-z0-9_-]+\\.[A-Za-z0-9_-]+");

    private final ApiServer server;
    private final QuestionCache<String, Authentication> callers;
    private final QuestionCache<String, AccessDecision> decisions;
    private final QuestionCache<String, AccessDecision> namespaces;
    private final QuestionCache<String, AccessDecision> labels;
    private final QuestionCache<Pod, Optional<Set<InetAddress>>> addresses;
    private final Optional<String> allowedNamespaces;

    /** Empty if it is unknown. */
    private final String ownNamespace;

    /**
     * @param credentials a directory with the files token, ca.crt and perhaps namespace, as in a pod
     * @param allowedNamespaces a label selector of the namespaces whose pods may join; empty: all
     * @param clock nanoseconds
     * @throws io.groupmembership.node.access.PolicyReader.PolicyException if the credentials can't be read
     */
    public KubernetesAuthority(URI server, Path credentials, Optional<String> allowedNamespaces, LongSupplier clock) {
        this.server = new ApiServer(server, credentials);
        this.allowedNamespaces = allowedNamespaces;
        this.ownNamespace = ServiceAccountFiles.namespace(credentials);
        namespaces = decisions(clock);
        labels = decisions(clock);
        callers = new QuestionCache<>(
                MAX_ANSWERS,
                answer -> answer instanceof Authentication.Known,
                answer -> switch (answer) {
                    case Authentication.Known _ -> HOLDS;
                    case Authentication.Refused _ -> REFUSED;
                    case Authentication.Unknown _ -> UNKNOWN;
                },
                clock);
        decisions = decisions(clock);
        addresses = new QuestionCache<>(
                MAX_ANSWERS,
                answer -> answer.isPresent() && !answer.get().isEmpty(),
                answer -> answer.isPresent() && !answer.get().isEmpty() ? HOLDS : UNKNOWN,
                clock);
    }

    private static QuestionCache<String, AccessDecision> decisions(LongSupplier clock) {
        return new QuestionCache<>(
                MAX_ANSWERS,
                answer -> answer instanceof AccessDecision.Allow,
                answer -> switch (answer) {
                    case AccessDecision.Allow _ -> HOLDS;
                    case AccessDecision.Deny _ -> REFUSED;
                    case AccessDecision.Unknown _ -> UNKNOWN;
                },
                clock);
    }

    @Override
    public void refresh() {
        server.refresh();
        // notices an outage before a handover has to wait for that, and its end even if nobody calls
        var _ = server.get("/version");
    }

    @Override
    public boolean isUnreachable() {
        return server.isUnreachable();
    }

    @Override
    public boolean isBusy() {
        return server.isBusy() && !isUnreachable();
    }

    /** The call goes on after a request has stopped waiting for it. */
    private <T> CompletableFuture<T> brieflyInAnOutage(CompletableFuture<T> answer, T unknown) {
        return isUnreachable()
                ? answer.copy().completeOnTimeout(unknown, OUTAGE_PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                : answer;
    }

    private CompletableFuture<AccessDecision> brieflyInAnOutage(CompletableFuture<AccessDecision> decision) {
        return brieflyInAnOutage(decision, new AccessDecision.Unknown(ApiServer.UNREACHABLE));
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
        return brieflyInAnOutage(
                callers.ask(
                        AccessPolicy.sha256(token),
                        () -> server.post("/apis/authentication.k8s.io/v1/tokenreviews", Questions.tokenReview(token))
                                .thenApply(Questions::authentication)),
                new Authentication.Unknown(ApiServer.UNREACHABLE));
    }

    @Override
    public CompletableFuture<AccessDecision> decide(Caller caller, Attributes wanted) {
        // a hash, because the names in a path are not validated yet, and may have kilobytes
        JsonNode review = Questions.subjectAccessReview(caller, scoped(wanted));
        return brieflyInAnOutage(decisions.ask(
                AccessPolicy.sha256(review.toString()),
                () -> server.post("/apis/authorization.k8s.io/v1/subjectaccessreviews", review)
                        .thenApply(Questions::decision)));
    }

    /** These rights count in the nodes' namespace. Otherwise they could only be granted for all clusters. */
    private Attributes scoped(Attributes wanted) {
        return Set.of("backups", "limits", "namespaces").contains(wanted.resource())
                ? new Attributes(wanted.verb(), wanted.resource(), ownNamespace, wanted.name())
                : wanted;
    }

    @Override
    public CompletableFuture<AccessDecision> decideOn(String namespace) {
        return allowedNamespaces.isEmpty()
                ? CompletableFuture.completedFuture(new AccessDecision.Allow("all namespaces are allowed"))
                : brieflyInAnOutage(namespaces.ask(
                        namespace,
                        () -> server.get(Questions.namespacePath(namespace, allowedNamespaces.get()))
                                .thenApply(answer -> Questions.allowed(answer, namespace))));
    }

    @Override
    public CompletableFuture<AccessDecision> decideOnLabel(Pod pod, String group) {
        return brieflyInAnOutage(labels.ask(
                AccessPolicy.sha256(pod.uid() + "/" + group),
                () -> server.get(Questions.podPath(pod)).thenApply(answer -> Questions.labelled(answer, pod, group))));
    }

    @Override
    public CompletableFuture<Optional<Set<InetAddress>>> addressesOf(Pod pod) {
        return addresses.ask(
                pod, () -> server.get(Questions.podPath(pod)).thenApply(answer -> Questions.addresses(answer, pod)));
    }
}
