package io.groupmembership.operator.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.certificates.KeyedCertificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When the operator, as a client, takes a certificate of a new CA. */
class ClusterRotationTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final ClusterCertificateSubjects HOLDERS = new ClusterCertificateSubjects("shop", "main");
    private static final CertificateSpec NODE_TERMS = DefaultCertificateSpec.of(HOLDERS.nodes(List.of()));
    private static final CertificateSpec OPERATOR_TERMS =
            DefaultCertificateSpec.of(ClusterCertificateSubjects.operator());
    private static final CertificateIssuer ISSUER = new CertificateIssuer(NODE_TERMS);
    private static final KeyedCertificate OLD = ISSUER.issueCa(START);
    private static final KeyedCertificate NEW = ISSUER.issueCa(START);
    private static final CaState ONLY_OLD = new CaState(OLD, List.of(), Optional.empty());
    private static final CaState BOTH = new CaState(NEW, List.of(OLD.certificate()), Optional.empty());

    private static ServingCertificate nodes(KeyedCertificate signer) {
        return new ServingCertificate(ISSUER.issueCertificate(signer, START), List.of(signer.certificate()));
    }

    private static Optional<ServingCertificate> operator(KeyedCertificate signer) {
        return Optional.of(new ServingCertificate(
                new CertificateIssuer(OPERATOR_TERMS).issueCertificate(signer, START), List.of(signer.certificate())));
    }

    private static boolean due(
            Optional<ServingCertificate> operator, ServingCertificate nodes, CaState authority, Instant now) {
        return ClusterCertificates.isDue(operator, nodes, authority, OPERATOR_TERMS, now);
    }

    @Test
    void withoutOneItIsIssuedAtOnce() {
        assertThat(due(Optional.empty(), nodes(OLD), ONLY_OLD, START)).isTrue();
    }

    @Test
    void aGoodOneStaysAndIsRenewedAfterAThirdOfItsLife() {
        Instant renewal = START.plus(OPERATOR_TERMS.times().lifetime().dividedBy(3));

        assertThat(due(operator(OLD), nodes(OLD), ONLY_OLD, renewal.minusSeconds(60)))
                .isFalse();
        assertThat(due(operator(OLD), nodes(OLD), ONLY_OLD, renewal)).isTrue();
    }

    @Test
    void theOperatorsCertificateMovesToANewCaOnlyAfterTheNodesCertificateHas() {
        Instant renewal = START.plus(Duration.ofDays(30));

        assertThat(due(operator(OLD), nodes(OLD), BOTH, renewal)).isFalse();
        assertThat(due(operator(OLD), nodes(NEW), BOTH, START)).isTrue();
        assertThat(due(operator(NEW), nodes(NEW), BOTH, START)).isFalse();
    }

    @Test
    void oneThatNoCaOfTheBundleSignedIsReplacedWhateverElseGoesOn() {
        assertThat(due(operator(NEW), nodes(OLD), ONLY_OLD, START)).isTrue();
    }

    @Test
    void aNodesCertificateNamesEveryNodeAndTheServiceOfAll() {
        assertThat(HOLDERS.nodes(List.of()).dnsNames())
                .contains("*.main-nodes.shop.svc", "main.shop.svc", "main.shop.svc.cluster.local");
        assertThat(nodes(OLD).isAccepted(List.of(OLD.certificate()), HOLDERS.nodes(List.of()), START))
                .isTrue();
    }

    @Test
    void namesOfTheSpecAreAddedAndRemovedButWaitForANewCaToBeTrusted() {
        CertificateSpec more = DefaultCertificateSpec.of(HOLDERS.nodes(List.of("groups.example.com", "10.0.0.7")));
        ServingCertificate withMore = new ServingCertificate(
                new CertificateIssuer(more).issueCertificate(OLD, START), List.of(OLD.certificate()));
        CaState trusted = new CaState(OLD, List.of(), Optional.of(START));
        CaState rotating = new CaState(NEW, List.of(OLD.certificate()), Optional.of(START));

        assertThat(more.subject().hosts()).contains("main", "main.shop");
        assertThat(next(nodes(OLD), trusted, more)).isEqualTo(new CertificateStep.IssueServing());
        assertThat(next(withMore, trusted, more)).isInstanceOf(CertificateStep.Wait.class);
        assertThat(next(withMore, trusted, NODE_TERMS)).isEqualTo(new CertificateStep.IssueServing());
        assertThat(next(nodes(OLD), rotating, more)).isInstanceOf(CertificateStep.WriteServingBundle.class);
    }

    private static CertificateStep next(ServingCertificate served, CaState authority, CertificateSpec spec) {
        return CertificateStep.next(
                new CertificateStep.CertificateState(
                        new ReadResult.Present<>(authority.bundle()),
                        new ReadResult.Present<>(served),
                        new ReadResult.Present<>(authority)),
                START,
                spec);
    }
}
