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
    private static final int STEPS = 12;
    private static final int STUCK_AFTER = 3;
    private static final Duration AFTER_CONFLICT = Duration.ofSeconds(2);

    /** A bundle or Secret that somebody removed is restored within this time. */
    private static final Duration LONGEST = Duration.ofMinutes(1);

    private final String what;
    private final SecretStore secrets;
    private final CertificateSecrets names;
    private final Supplier<Trust> trust;
    private final CertificateTerms terms;
    private final CertificateIssuer issuer;
    private final InstantSource clock;
    private final LastRead<Serving> lastServing = new LastRead<>();
    private final LastRead<Authority> lastAuthority = new LastRead<>();
    private int unfinished;
    private String lastStep = "";

    /**
     * @param what whose certificate this is, for logs
     * @param trust read again for each call
     */
    CertificateRotation(
            String what,
            SecretStore secrets,
            CertificateSecrets names,
            Supplier<Trust> trust,
            CertificateTerms terms,
            InstantSource clock) {
        this.what = what;
        this.secrets = secrets;
        this.names = names;
        this.trust = trust;
        this.terms = terms;
        this.issuer = new CertificateIssuer(terms);
        this.clock = clock;
    }

    /**
     * Takes the steps that are due.
     *
     * @return when to call this again, after a minute at most
     * @throws io.fabric8.kubernetes.client.KubernetesClientException if the API server can't be reached
     */
    Duration reconcile() {
        unfinished++;
        for (int i = 0; i < STEPS; i++) {
            Observation seen = observe();
            Instant now = clock.instant();
            CertificateStep step = CertificateStep.next(seen.state(), now, terms);
            if (step instanceof CertificateStep.Wait(Instant until)) {
                unfinished = 0;
                return now.plus(LONGEST).isBefore(until) ? LONGEST : Duration.between(now, until);
            }
            lastStep = name(step);
            if (!apply(step, seen, now)) {
                LOG.infof("%s: %s: somebody else changed the object first", what, name(step));
                return AFTER_CONFLICT;
            }
            LOG.infof("%s: %s", what, name(step));
        }
        return AFTER_CONFLICT;
    }

    /** Says so if several calls in a row have not finished, which is no longer a passing conflict. */
    Optional<String> stuck() {
        return unfinished < STUCK_AFTER
                ? Optional.empty()
                : Optional.of("the step " + lastStep + " keeps failing: is Secret " + names.authorityName() + " or "
                        + names.servingName() + " immutable, or does another program write it?");
    }

    /** Reads a Secret again only if it has changed: checking keys takes far longer than everything else here. */
    private static final class LastRead<T> {
        private Optional<Secret> secret = Optional.empty();
        private Stored<T> content = new Stored.Absent<>();

        Stored<T> of(Optional<Secret> read, Function<Optional<Secret>, Stored<T>> reader) {
            if (!read.equals(secret)) {
                content = reader.apply(read);
                secret = read;
            }
            return content;
        }
    }

    /** The objects as read, with the versions that writes depend on. */
    private record Observation(
            Trust trust, Optional<Secret> serving, Optional<Secret> authority, CertificateState state) {}

    /** Keep this order: see the class comment. */
    private Observation observe() {
        Trust trusting = trust.get();
        Optional<Secret> serving = secrets.secret(names.servingName());
        Optional<Secret> authority = secrets.secret(names.authorityName());
        CertificateState state = new CertificateState(
                trusting.bundle(),
                lastServing.of(serving, names::serving),
                lastAuthority.of(authority, names::authority));
        if (state.authority() instanceof Stored.Unreadable<Authority>(String problem)) {
            LOG.warnf("%s; creating a new one", problem);
        }
        return new Observation(trusting, serving, authority, state);
    }

    private boolean apply(CertificateStep step, Observation seen, Instant now) {
        return switch (step) {
            case CertificateStep.IssueAuthority(List<X509Certificate> previous) ->
                write(
                        seen.authority(),
                        names.write(
                                seen.authority(), new Authority(issuer.authority(now), previous, Optional.empty())));
            case CertificateStep.PublishTrust(List<X509Certificate> bundle) ->
                seen.trust().publish(bundle);
            case CertificateStep.NoteTrusted(Instant since) -> {
                Authority authority = authority(seen);
                yield secrets.replace(names.write(
                        seen.authority(), new Authority(authority.newest(), authority.previous(), Optional.of(since))));
            }
            case CertificateStep.IssueServing() -> {
                Authority authority = authority(seen);
                yield write(
                        seen.serving(),
                        names.write(
                                seen.serving(),
                                new Serving(issuer.serving(authority.newest(), now), authority.bundle())));
            }
            case CertificateStep.DropPrevious() -> {
                Authority authority = authority(seen);
                yield secrets.replace(names.write(
                        seen.authority(), new Authority(authority.newest(), List.of(), authority.trustedSince())));
            }
            case CertificateStep.WriteServingBundle(List<X509Certificate> bundle) ->
                secrets.replace(names.write(
                        seen.serving(),
                        new Serving(seen.state().serving().found().orElseThrow().certificate(), bundle)));
            case CertificateStep.Wait(Instant _) -> true;
        };
    }

    private boolean write(Optional<Secret> before, Secret secret) {
        return before.isEmpty() ? secrets.create(secret) : secrets.replace(secret);
    }

    private static Authority authority(Observation seen) {
        return seen.state().authority().found().orElseThrow();
    }

    private static String name(CertificateStep step) {
        return step.getClass().getSimpleName();
    }

    /** The places that tell clients which CAs to trust, as they were when this was read. */
    interface Trust {
        /** The common content: absent if there is none yet, unreadable if places differ or one has no bundle. */
        Stored<List<X509Certificate>> bundle();

        /** Writes the bundle to all places; false if somebody else changed one first. */
        boolean publish(List<X509Certificate> bundle);
    }
}
