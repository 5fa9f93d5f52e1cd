package io.groupmembership.operator.cluster;

import io.groupmembership.crds.Security;
import io.groupmembership.operator.certificate.CertificateUse;
import io.groupmembership.operator.certificate.ClusterCertificates;
import io.groupmembership.operator.injection.WayIn;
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
record SecurityChange(
        Security spec, SecurityInUse inUse, ClusterCertificates.Outcome certificates, Optional<List<PodInfo>> members) {
    static final String BAD_CERTIFICATE = "BadCertificate";
    private static final String NO_TOKEN = "MembersLackToken";

    SecurityInUse next(ClusterObservation seen, Instant now, Duration trustWait) {
        boolean rolledOut = seen.specApplied()
                && seen.readyVoters() == seen.configuration().size()
                && seen.readyVoters() > 0
                && seen.nodes().stream().noneMatch(NodeSeen::outdated);
        boolean staysOpen =
                inUse.open() && (members.isEmpty() || !withoutToken().isEmpty());
        return new SecurityInUse(
                inUse.certificates().next(spec, certificates.target(), rolledOut, now, trustWait),
                SecurityInUse.of(spec).open() || staysOpen);
    }

    /** Why no node may be started or restarted: it would not come back. */
    Optional<ClusterStep.Wait> blocked(ClusterNames names) {
        String wayRound =
                inUse.certificates().source().equals(CertificateUse.of(spec).source())
                        ? ""
                        : ". The nodes need it until they have moved to the new certificates: restore it. Or restart all nodes at"
                                + " once, which fences the members: kubectl delete statefulset -n " + names.namespace()
                                + " "
                                + names.statefulSet();
        return certificates.fault().map(fault -> new ClusterStep.Wait(BAD_CERTIFICATE, fault + wayRound));
    }

    /** What remains to be done if the nodes run their template. */
    Optional<ClusterStep.Wait> unfinished(Duration trustWait) {
        if (!inUse.certificates().equals(CertificateUse.of(spec))) {
            return certificates
                    .targetFault()
                    .map(fault -> new ClusterStep.Wait(BAD_CERTIFICATE, fault + ". The nodes keep their certificates"))
                    .or(() -> Optional.of(new ClusterStep.Wait("CertificatesChanging", moving(trustWait))));
        }
        return inUse.open() == SecurityInUse.of(spec).open()
                ? Optional.empty()
                : Optional.of(tokenWarning()
                        .map(warning -> new ClusterStep.Wait(NO_TOKEN, warning.message()))
                        .orElseGet(() -> new ClusterStep.Wait(ClusterPlan.APPLYING, "change the access")));
    }

    private String moving(Duration trustWait) {
        return inUse.certificates()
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
                        recreate("MembersUseOtherTransport", otherTransport, "use another transport, and can't join"),
                        certificates.failure().map(why -> new ClusterWarning("RenewalFailed", why)),
                        ClusterWarning.of("CaNotPublished", certificates.unpublished()))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<ClusterWarning> tokenWarning() {
        return SecurityInUse.of(spec).open()
                ? Optional.empty()
                : recreate(
                        NO_TOKEN,
                        withoutToken(),
                        inUse.open() ? "have no token, so access stays open" : "have no token, and are refused");
    }

    private static Optional<ClusterWarning> recreate(String reason, List<String> pods, String why) {
        return pods.isEmpty()
                ? Optional.empty()
                : Optional.of(new ClusterWarning(
                        reason,
                        "these pods " + why + " until you recreate them: " + ClusterWarning.firstOf(pods, ", ")));
    }

    private List<String> withoutToken() {
        return pods(sidecar -> !sidecar.token());
    }

    private List<String> pods(Predicate<WayIn.Sidecar> which) {
        return members.orElse(List.of()).stream()
                .filter(pod -> pod.wayIn() instanceof WayIn.Sidecar sidecar && which.test(sidecar))
                .map(pod -> pod.namespace() + "/" + pod.name())
                .sorted()
                .toList();
    }
}
