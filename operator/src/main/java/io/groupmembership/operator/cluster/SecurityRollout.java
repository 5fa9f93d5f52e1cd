package io.groupmembership.operator.cluster;

import io.groupmembership.crds.Security;
import io.groupmembership.operator.certificate.CertificateMigration;
import io.groupmembership.operator.certificate.ClusterCertificates;
import io.groupmembership.operator.cluster.manifests.AppliedSecurity;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.cluster.plan.ClusterObservation;
import io.groupmembership.operator.cluster.plan.ClusterPlan;
import io.groupmembership.operator.cluster.plan.ClusterStep;
import io.groupmembership.operator.cluster.plan.NodeObservation;
import io.groupmembership.operator.pod.JoinMethod;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides how far the nodes may follow {@code spec.security} now, without locking out a running member.
 *
 * @param members the cluster's pods; empty while they are not known
 */
record SecurityRollout(
        Security spec,
        AppliedSecurity applied,
        ClusterCertificates.Outcome certificates,
        Optional<List<PodInfo>> members) {
    static final String BAD_CERTIFICATE = "BadCertificate";
    private static final String NO_TOKEN = "MembersLackToken";

    /** Returns the security settings that the nodes' pod template may have now. */
    AppliedSecurity next(ClusterObservation observed, Instant now, Duration trustWait) {
        boolean rolledOut = observed.specApplied()
                && observed.readyVoters() == observed.configuration().size()
                && observed.readyVoters() > 0
                && observed.nodes().stream().noneMatch(NodeObservation::outdated);
        boolean staysOpen =
                applied.open() && (members.isEmpty() || !withoutToken().isEmpty());
        return new AppliedSecurity(
                applied.certificates().next(spec, certificates.target(), rolledOut, now, trustWait),
                AppliedSecurity.of(spec).open() || staysOpen);
    }

    /** Returns a reason to wait if the certificates are invalid: a node that is restarted would not come back. */
    Optional<ClusterStep.Wait> blocked(ClusterNames names) {
        String workaround = applied.certificates()
                        .source()
                        .equals(CertificateMigration.of(spec).source())
                ? ""
                : ". The nodes need it until they have moved to the new certificates: restore it. Or restart all nodes at"
                        + " once, which fences the members: kubectl delete statefulset -n " + names.namespace()
                        + " "
                        + names.statefulSet();
        return certificates.fault().map(fault -> new ClusterStep.Wait(BAD_CERTIFICATE, fault + workaround));
    }

    /** Returns what is still to be done once all nodes run the present template, or empty if the change is complete. */
    Optional<ClusterStep.Wait> unfinished(Duration trustWait) {
        if (!applied.certificates().equals(CertificateMigration.of(spec))) {
            return certificates
                    .targetFault()
                    .map(fault -> new ClusterStep.Wait(BAD_CERTIFICATE, fault + ". The nodes keep their certificates"))
                    .or(() -> Optional.of(new ClusterStep.Wait("CertificatesChanging", migrationMessage(trustWait))));
        }
        return applied.open() == AppliedSecurity.of(spec).open()
                ? Optional.empty()
                : Optional.of(tokenWarning()
                        .map(warning -> new ClusterStep.Wait(NO_TOKEN, warning.message()))
                        .orElseGet(() -> new ClusterStep.Wait(ClusterPlan.APPLYING, "change the access")));
    }

    private String migrationMessage(Duration trustWait) {
        return applied.certificates()
                .overlap()
                .filter(overlap -> overlap.authorities() > 0)
                .map(overlap -> "waiting until all members trust the old and the new CAs, at "
                        + overlap.since().plus(trustWait).truncatedTo(ChronoUnit.SECONDS))
                .orElse("waiting until all namespaces have the old and the new CAs");
    }

    List<ClusterWarning> warnings() {
        List<String> otherTransport = pods(sidecar -> sidecar.tls() != spec.usesTls());
        return Stream.of(
                        tokenWarning(),
                        recreateWarning(
                                "MembersUseOtherTransport", otherTransport, "use another transport, and can't join"),
                        certificates.failure().map(problem -> new ClusterWarning("RenewalFailed", problem)),
                        ClusterWarning.of("CaNotPublished", certificates.unpublished()))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<ClusterWarning> tokenWarning() {
        return AppliedSecurity.of(spec).open()
                ? Optional.empty()
                : recreateWarning(
                        NO_TOKEN,
                        withoutToken(),
                        applied.open() ? "have no token, so access stays open" : "have no token, and are refused");
    }

    private static Optional<ClusterWarning> recreateWarning(String reason, List<String> pods, String problem) {
        return pods.isEmpty()
                ? Optional.empty()
                : Optional.of(new ClusterWarning(
                        reason,
                        "these pods " + problem + " until you recreate them: "
                                + ClusterWarning.abbreviate(pods, ", ")));
    }

    private List<String> withoutToken() {
        return pods(sidecar -> !sidecar.token());
    }

    private List<String> pods(Predicate<JoinMethod.Sidecar> which) {
        return members.orElse(List.of()).stream()
                .filter(pod -> pod.joinMethod() instanceof JoinMethod.Sidecar sidecar && which.test(sidecar))
                .map(pod -> pod.namespace() + "/" + pod.name())
                .sorted()
                .toList();
    }
}
