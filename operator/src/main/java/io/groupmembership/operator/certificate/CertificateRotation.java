package io.groupmembership.operator.certificate;

import io.fabric8.kubernetes.api.model.Secret;
import io.groupmembership.operator.certificate.CertificateStep.CertificateState;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Carries out {@link CertificateStep}s. The leader calls {@link #reconcile} regularly.
 *
 * <p>Two operators may call it at once, if one does not know yet that it has lost the lead. That is safe: every write
 * is conditional on the object that was read. The trust and the certificate are read before the CA, so a decision based
 * on an old CA finds a newer object and is dropped.
 */
final class CertificateRotation {
    private static final Logger LOG = Logger.getLogger(CertificateRotation.class);
    private static final int MAX_STEPS = 12;
    private static final int STUCK_AFTER_CALLS = 3;
    private static final Duration CONFLICT_RETRY_DELAY = Duration.ofSeconds(2);

    /** A bundle or Secret that somebody removed is restored within this time. */
    private static final Duration MAX_RECONCILE_INTERVAL = Duration.ofMinutes(1);

    private final String logName;
    private final SecretStore secrets;
    private final CertificateSecretCodec codec;
    private final Supplier<TrustStore> trust;
    private final CertificateSpec spec;
    private final CertificateIssuer issuer;
    private final InstantSource clock;
    private final ParseCache<ServingCertificate> lastServing = new ParseCache<>();
    private final ParseCache<CaState> lastAuthority = new ParseCache<>();
    private int unfinishedCalls;
    private String lastStep = "";

    /**
     * @param logName whose certificate this is, for logs
     * @param trust read again for each call
     */
    CertificateRotation(
            String logName,
            SecretStore secrets,
            CertificateSecretCodec codec,
            Supplier<TrustStore> trust,
            CertificateSpec spec,
            InstantSource clock) {
        this.logName = logName;
        this.secrets = secrets;
        this.codec = codec;
        this.trust = trust;
        this.spec = spec;
        this.issuer = new CertificateIssuer(spec);
        this.clock = clock;
    }

    /**
     * Takes the steps that are due.
     *
     * @return when to call this again, after a minute at most
     * @throws io.fabric8.kubernetes.client.KubernetesClientException if the API server can't be reached
     */
    Duration reconcile() {
        unfinishedCalls++;
        for (int i = 0; i < MAX_STEPS; i++) {
            Observation observed = observe();
            Instant now = clock.instant();
            CertificateStep step = CertificateStep.next(observed.state(), now, spec);
            if (step instanceof CertificateStep.Wait(Instant until)) {
                unfinishedCalls = 0;
                return now.plus(MAX_RECONCILE_INTERVAL).isBefore(until)
                        ? MAX_RECONCILE_INTERVAL
                        : Duration.between(now, until);
            }
            lastStep = name(step);
            if (!apply(step, observed, now)) {
                LOG.infof("%s: %s: somebody else changed the object first", logName, name(step));
                return CONFLICT_RETRY_DELAY;
            }
            LOG.infof("%s: %s", logName, name(step));
        }
        return CONFLICT_RETRY_DELAY;
    }

    /** Returns a message if several calls in a row have not finished, which is too long for a transient conflict. */
    Optional<String> stuckReason() {
        return unfinishedCalls < STUCK_AFTER_CALLS
                ? Optional.empty()
                : Optional.of("the step " + lastStep + " keeps failing: is Secret " + codec.authorityName() + " or "
                        + codec.servingName() + " immutable, or does another program write it?");
    }

    /**
     * Parses a Secret again only if it has changed, because checking keys takes far longer than everything else here.
     */
    private static final class ParseCache<T> {
        private Optional<Secret> secret = Optional.empty();
        private ReadResult<T> content = new ReadResult.Absent<>();

        ReadResult<T> of(Optional<Secret> read, Function<Optional<Secret>, ReadResult<T>> reader) {
            if (!read.equals(secret)) {
                content = reader.apply(read);
                secret = read;
            }
            return content;
        }
    }

    /** The objects as read, with the versions that writes depend on. */
    private record Observation(
            TrustStore trust, Optional<Secret> serving, Optional<Secret> authority, CertificateState state) {}

    /** Reads the three objects. The order matters: see the class comment. */
    private Observation observe() {
        TrustStore trustStore = trust.get();
        Optional<Secret> serving = secrets.secret(codec.servingName());
        Optional<Secret> authority = secrets.secret(codec.authorityName());
        CertificateState state = new CertificateState(
                trustStore.bundle(),
                lastServing.of(serving, codec::readCertificate),
                lastAuthority.of(authority, codec::readCa));
        if (state.authority() instanceof ReadResult.Unreadable<CaState>(String problem)) {
            LOG.warnf("%s; creating a new one", problem);
        }
        return new Observation(trustStore, serving, authority, state);
    }

    private boolean apply(CertificateStep step, Observation observed, Instant now) {
        return switch (step) {
            case CertificateStep.IssueAuthority(List<X509Certificate> previous) ->
                write(
                        observed.authority(),
                        codec.write(
                                observed.authority(), new CaState(issuer.issueCa(now), previous, Optional.empty())));
            case CertificateStep.PublishTrust(List<X509Certificate> bundle) ->
                observed.trust().publish(bundle);
            case CertificateStep.NoteTrusted(Instant since) -> {
                CaState authority = authority(observed);
                yield secrets.replace(codec.write(
                        observed.authority(),
                        new CaState(authority.newest(), authority.previous(), Optional.of(since))));
            }
            case CertificateStep.IssueServing() -> {
                CaState authority = authority(observed);
                yield write(
                        observed.serving(),
                        codec.write(
                                observed.serving(),
                                new ServingCertificate(
                                        issuer.issueCertificate(authority.newest(), now), authority.bundle())));
            }
            case CertificateStep.DropPrevious() -> {
                CaState authority = authority(observed);
                yield secrets.replace(codec.write(
                        observed.authority(), new CaState(authority.newest(), List.of(), authority.trustedSince())));
            }
            case CertificateStep.WriteServingBundle(List<X509Certificate> bundle) ->
                secrets.replace(codec.write(
                        observed.serving(),
                        new ServingCertificate(
                                observed.state().serving().found().orElseThrow().certificate(), bundle)));
            case CertificateStep.Wait(Instant _) -> true;
        };
    }

    private boolean write(Optional<Secret> before, Secret secret) {
        return before.isEmpty() ? secrets.create(secret) : secrets.replace(secret);
    }

    private static CaState authority(Observation observed) {
        return observed.state().authority().found().orElseThrow();
    }

    private static String name(CertificateStep step) {
        return step.getClass().getSimpleName();
    }

    /** The places that tell clients which CAs to trust, as they were when this was read. */
    interface TrustStore {
        /** The common content: absent if there is none yet, unreadable if places differ or one has no bundle. */
        ReadResult<List<X509Certificate>> bundle();

        /** Writes the bundle to all places; false if somebody else changed one first. */
        boolean publish(List<X509Certificate> bundle);
    }
}
