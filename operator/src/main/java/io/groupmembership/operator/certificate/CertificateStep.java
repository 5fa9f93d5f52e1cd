package io.groupmembership.operator.certificate;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The next step towards a certificate that every API server trusts and every pod serves. It depends only on the current
 * state and the time. Each step is one write.
 *
 * <p>Invariant: a CA is trusted before any pod serves a certificate that it signed, and as long as any pod does. So a
 * new CA is first added to the bundle, beside the old one. The certificate is replaced after every API server has had
 * time to read the bundle. The old CA is dropped after every pod has had time to serve the new certificate.
 *
 * <ol>
 *   <li>There is no CA, or it is unreadable or due: create one. The CA of the served certificate stays trusted.
 *   <li>The configuration trusts another bundle: publish ours.
 *   <li>No acceptable certificate is served: issue one at once, because waiting would not help.
 *   <li>The newest CA is trusted, but the time is not recorded: record it.
 *   <li>An older CA signed the served certificate: issue a new one, after the waiting time.
 *   <li>The served certificate is due, or its aliases have changed: issue a new one.
 *   <li>A certificate from the newest CA has been served for long enough: drop the older CAs.
 *   <li>The bundle next to the certificate differs: write it.
 * </ol>
 */
sealed interface CertificateStep {
    /**
     * Create a CA.
     *
     * @param previous CAs that stay trusted
     */
    record IssueAuthority(List<X509Certificate> previous) implements CertificateStep {}

    record PublishTrust(List<X509Certificate> bundle) implements CertificateStep {}

    record NoteTrusted(Instant since) implements CertificateStep {}

    /** Issue a certificate with the newest CA. */
    record IssueServing() implements CertificateStep {}

    record DropPrevious() implements CertificateStep {}

    record WriteServingBundle(List<X509Certificate> bundle) implements CertificateStep {}

    /** Nothing is due before that time, unless somebody changes the objects. */
    record Wait(Instant until) implements CertificateStep {}

    static CertificateStep next(CertificateState state, Instant now, CertificateSpec spec) {
        Optional<CaState> known = state.authority().found();
        if (known.isEmpty() || !now.isBefore(spec.renewalOf(known.get().newest().certificate()))) {
            return new IssueAuthority(stillNeeded(state, now));
        }
        CaState authority = known.get();
        X509Certificate newest = authority.newest().certificate();
        boolean configured = !(state.trust() instanceof ReadResult.Absent);
        if (configured && !same(state.trust().found(), authority.bundle())) {
            return new PublishTrust(authority.bundle());
        }
        Optional<ServingCertificate> served = state.serving().found();
        if (served.isEmpty() || !served.get().isAccepted(authority.bundle(), spec.subject(), now)) {
            return new IssueServing();
        }
        if (configured && authority.trustedSince().isEmpty()) {
            return new NoteTrusted(now);
        }
        ServingCertificate serving = served.get();
        Instant servingRenewal = spec.renewalOf(serving.certificate().certificate());
        Instant next = earlier(servingRenewal, spec.renewalOf(newest));
        if (!serving.isIssuedBy(newest)) {
            Optional<Instant> swap = authority
                    .trustedSince()
                    .map(since -> since.plus(spec.times().trustWait()));
            if (swap.isPresent() && !now.isBefore(swap.get())) {
                return new IssueServing();
            }
            next = swap.orElse(spec.renewalOf(newest));
        } else if (!now.isBefore(servingRenewal) || !serving.hasHostsOf(spec.subject())) {
            return new IssueServing();
        } else if (!authority.previous().isEmpty()) {
            Instant drop = spec.issuedAt(serving.certificate().certificate())
                    .plus(spec.times().serveWait());
            if (!now.isBefore(drop)) {
                return new DropPrevious();
            }
            next = earlier(next, drop);
        }
        return same(Optional.of(serving.bundle()), authority.bundle())
                ? new Wait(next)
                : new WriteServingBundle(authority.bundle());
    }

    /** The CAs that signed the served certificate, wherever they are stored, and the newest one if it is valid. */
    private static List<X509Certificate> stillNeeded(CertificateState state, Instant now) {
        Optional<ServingCertificate> serving = state.serving().found();
        Stream<X509Certificate> found = Stream.of(
                        state.authority().found().map(CaState::bundle),
                        serving.map(ServingCertificate::bundle),
                        state.trust().found())
                .flatMap(Optional::stream)
                .flatMap(List::stream);
        Optional<X509Certificate> newest =
                state.authority().found().map(authority -> authority.newest().certificate());
        return found.distinct()
                .filter(authority -> now.isBefore(authority.getNotAfter().toInstant()))
                .filter(authority -> newest.filter(authority::equals).isPresent()
                        || serving.filter(each -> each.isIssuedBy(authority)).isPresent())
                .toList();
    }

    private static boolean same(Optional<List<X509Certificate>> actual, List<X509Certificate> wanted) {
        Set<X509Certificate> set = new HashSet<>(wanted);
        return actual.filter(list -> list.size() == wanted.size() && set.containsAll(list))
                .isPresent();
    }

    private static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    /**
     * The current state of the three objects that a rotation changes.
     *
     * @param trust the CAs that clients trust: see {@link Trust#bundle}
     */
    record CertificateState(
            ReadResult<List<X509Certificate>> trust,
            ReadResult<ServingCertificate> serving,
            ReadResult<CaState> authority) {}
}
