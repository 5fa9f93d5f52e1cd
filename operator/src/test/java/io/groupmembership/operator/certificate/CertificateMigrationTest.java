package io.groupmembership.operator.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.crds.Security;
import io.groupmembership.operator.certificate.CertificateMigration.Overlap;
import io.groupmembership.operator.certificate.CertificateMigration.Target;
import io.groupmembership.operator.certificate.CertificateMigration.UserSecrets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CertificateMigrationTest {
    private static final Security OURS = Security.DEFAULT;
    private static final Security THEIRS = new Security(null, null, "nodes", "operator");
    private static final Duration WAIT = Duration.ofMinutes(5);
    private static final Instant START = Instant.EPOCH;
    private static final Instant LATER = START.plus(WAIT);
    private static final Target BOTH = new Target(true, false, 2);

    private static CertificateMigration overlapping(Security source, int authorities, Instant since) {
        return new CertificateMigration(UserSecrets.of(source), Optional.of(new Overlap(authorities, since, false)));
    }

    private static CertificateMigration trusting(Security source) {
        return new CertificateMigration(UserSecrets.of(source), Optional.of(new Overlap(2, START, true)));
    }

    @Test
    void everybodyTrustsBothCasBeforeAndWhileTheNodesChangeTheirCertificate() {
        for (Security from : List.of(OURS, THEIRS)) {
            Security to = from.equals(OURS) ? THEIRS : OURS;
            CertificateMigration first = CertificateMigration.of(from).next(to, BOTH, true, START, WAIT);
            assertThat(first).isEqualTo(overlapping(from, 2, START));
            assertThat(first.next(to, BOTH, true, LATER.minusSeconds(1), WAIT)).isEqualTo(first);
            assertThat(first.next(to, BOTH, false, LATER, WAIT)).isEqualTo(first);

            CertificateMigration second = first.next(to, BOTH, true, LATER, WAIT);
            assertThat(second).isEqualTo(trusting(to));
            assertThat(second.next(to, BOTH, false, LATER, WAIT)).isEqualTo(second);

            assertThat(second.next(to, BOTH, true, LATER, WAIT)).isEqualTo(CertificateMigration.of(to));
        }
    }

    @Test
    void theWaitStartsOverWithAnotherCaAndNeverEndsWhileANamespaceLacksOne() {
        CertificateMigration first = overlapping(OURS, 2, START);
        Target unpublished = new Target(true, false, 0);

        assertThat(first.next(THEIRS, new Target(true, false, 3), true, LATER, WAIT))
                .isEqualTo(overlapping(OURS, 3, LATER));
        assertThat(overlapping(OURS, 0, START).next(THEIRS, unpublished, true, LATER, WAIT))
                .isEqualTo(overlapping(OURS, 0, START));
    }

    @Test
    void faultyCertificatesChangeNothingAndTheSameCasNeedNoOverlap() {
        CertificateMigration ours = CertificateMigration.of(OURS);

        assertThat(ours.next(THEIRS, Target.UNKNOWN, true, START, WAIT)).isEqualTo(ours);
        assertThat(ours.next(THEIRS, new Target(true, true, 1), false, START, WAIT))
                .isEqualTo(CertificateMigration.of(THEIRS));
    }

    @Test
    void aMoveCanBeTakenBackEvenIfANodeDoesNotStartWithTheNewCertificate() {
        assertThat(overlapping(OURS, 2, START).next(OURS, BOTH, true, START, WAIT))
                .isEqualTo(CertificateMigration.of(OURS));
        assertThat(trusting(THEIRS).next(OURS, BOTH, false, LATER, WAIT)).isEqualTo(trusting(OURS));
    }
}
