package io.groupmembership.node.access;

import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.PodSource.PodIdentity;
import java.util.concurrent.CompletableFuture;

/** Lets every caller with a certificate of a trusted CA do everything, unless it is for metrics. Knows no tokens. */
public final class CertificateOnlyAuthority implements AccessAuthority {

    private static final CompletableFuture<AccessDecision> ALLOWED =
            CompletableFuture.completedFuture(new AccessDecision.Allow("a certificate of the CA"));

    @Override
    public CompletableFuture<Authentication> authenticate(String token) {
        return CompletableFuture.completedFuture(new Authentication.Refused(
                "this node has no policy file, so it knows no tokens: send a client certificate"));
    }

    @Override
    public CompletableFuture<AccessDecision> decide(Caller caller, ResourceAttributes wanted) {
        return caller.proof() == Caller.CredentialType.CERTIFICATE
                        && !caller.groups().contains(Caller.METRICS)
                ? ALLOWED
                : CompletableFuture.completedFuture(
                        new AccessDecision.Deny("that needs a certificate that is not for metrics"));
    }

    @Override
    public CompletableFuture<AccessDecision> decideOnNamespace(String namespace) {
        return ALLOWED;
    }

    @Override
    public CompletableFuture<AccessDecision> decideOnLabel(PodIdentity pod, String group) {
        return CompletableFuture.completedFuture(new AccessDecision.Deny("this node knows no tokens of pods"));
    }

    @Override
    public void refresh() {}
}
