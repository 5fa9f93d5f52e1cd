package io.groupmembership.operator.certificate;

import io.groupmembership.crds.Security;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of a move from the certificates in the nodes' pod template to those in the spec.
 *
 * <p>Invariant: everybody trusts a CA before anybody presents a certificate that it signed. A move to another CA takes
 * three roll-outs. In the first, the nodes begin to trust the old and the new CAs, as the members do. In the second
 * they present the new certificate. After the third they trust only the new CAs.
 *
 * @param source the user's Secrets that nodes and operator present; empty for the operator's own
 * @param overlap present while the nodes trust the same CAs as the members, instead of those next to their certificate
 */
public record CertificateMigration(Optional<UserSecrets> source, Optional<Overlap> overlap) {
    /** The names of the user's two Secrets: one for the nodes, and one for the operator. */
    public record UserSecrets(String nodes, String operator) {
        public static Optional<UserSecrets> of(Security security) {
            return security.nodeSecretName() == null || security.operatorSecretName() == null
                    ? Optional.empty()
                    : Optional.of(new UserSecrets(security.nodeSecretName(), security.operatorSecretName()));
        }
    }

    /**
     * The period in which both the old and the new CAs are trusted.
     *
     * @param authorities how many CAs all namespaces have had since then. None is dropped during a move
     * @param trusted whether all nodes and members trust them. If so, a rollback waits for no node, since one may be
     *     broken
     */
    public record Overlap(int authorities, Instant since, boolean trusted) {}

    /**
     * What is known about the certificates in the spec.
     *
     * @param usable whether they exist, and have no fault
     * @param sameAuthorities whether they have the CAs that are in use
     * @param published how many CAs all namespaces have; 0 if one could not be written
     */
    public record Target(boolean usable, boolean sameAuthorities, int published) {
        public static final Target UNKNOWN = new Target(false, false, 0);
    }

    public static CertificateMigration of(Security security) {
        return new CertificateMigration(UserSecrets.of(security), Optional.empty());
    }

    /**
     * Returns the state that the pod template may have next, which is this one if the move must wait.
     *
     * @param rolledOut whether every node runs the present template, and is ready
     * @param trustWait how long it takes until all members have read new CAs
     */
    public CertificateMigration next(Security spec, Target target, boolean rolledOut, Instant now, Duration trustWait) {
        CertificateMigration wanted = of(spec);
        if (source.equals(wanted.source)) {
            return rolledOut ? wanted : this;
        }
        if (!target.usable) {
            return this;
        }
        if (overlap.isEmpty() && target.sameAuthorities) {
            return wanted;
        }
        if (overlap.filter(known -> known.authorities == target.published).isEmpty()) {
            return new CertificateMigration(source, Optional.of(new Overlap(target.published, now, false)));
        }
        Overlap both = overlap.get();
        boolean waited = target.published > 0 && !now.isBefore(both.since.plus(trustWait));
        return both.trusted || (waited && rolledOut)
                ? new CertificateMigration(wanted.source, Optional.of(new Overlap(both.authorities, both.since, true)))
                : this;
    }
}
