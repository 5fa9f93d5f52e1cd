package io.groupmembership.operator.certificate;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.crds.Security;
import io.groupmembership.operator.certificate.CertificateRotation.TrustStore;
import io.groupmembership.operator.kubernetes.ApiError;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.protocol.tls.CertificateLife;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The certificates of a cluster: for its nodes, for their clients (the operator and the collector of metrics), and the
 * bundle of CAs with which members verify the nodes. If the spec names the user's own Secrets, they are only read, and
 * only the bundle is written.
 *
 * <p>A new CA is in every bundle before it signs anything: see {@link CertificateStep} and
 * {@link CertificateMigration}.
 */
public final class ClusterCertificates {
    private static final String SECRET_SUFFIX = "-node-tls";

    /** The prefix of the names of the ConfigMaps with CAs. */
    static final String BUNDLE_PREFIX = "groupmembership-ca.";

    private static final Duration MAX_RECONCILE_INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final OwnedSecretStore secrets;
    private final CertificateSecretCodec nodeSecrets;
    private final CertificateSecretCodec operatorSecrets;
    private final List<Client> clients;
    private final CaBundlePublisher publisher;
    private final Supplier<Set<String>> namespaces;
    private final Function<List<String>, CertificateRotation> rotationWith;
    private final InstantSource clock;
    private List<String> certificateNames = List.of();
    private CertificateRotation rotation;

    /**
     * Whether the nodes are moving to other certificates. During a move, the namespaces have more CAs than the rotation
     * knows, so it leaves them alone.
     */
    private boolean migrating;

    /**
     * @param owner the metadata of objects that are deleted with the cluster
     * @param namespaces the namespaces with members of the cluster
     */
    public ClusterCertificates(
            KubernetesClient client,
            WatchedNamespaces watched,
            ObjectMeta owner,
            String cluster,
            Supplier<Set<String>> namespaces,
            CertificateTimes times,
            InstantSource clock) {
        ClusterCertificateSubjects subjects = new ClusterCertificateSubjects(owner.getNamespace(), cluster);
        this.secrets = new OwnedSecretStore(client, owner);
        this.nodeSecrets = subjects.nodeSecrets();
        this.operatorSecrets = subjects.operatorSecrets();
        this.publisher = new CaBundlePublisher(client, watched, owner.getNamespace(), cluster);
        this.namespaces = namespaces;
        this.clients = List.of(
                new Client(operatorSecrets, CertificateSpec.of(ClusterCertificateSubjects.operator(), times)),
                new Client(
                        subjects.collectorSecrets(),
                        CertificateSpec.of(ClusterCertificateSubjects.collector(), times)));
        this.clock = clock;
        this.rotationWith = names -> new CertificateRotation(
                "certificates of " + owner.getNamespace() + "/" + cluster,
                secrets,
                nodeSecrets,
                () -> new ClusterTrustStore(
                        secrets.secret(nodeSecrets.servingName()),
                        migrating ? publisher.none() : publisher.read(namespaces.get())),
                CertificateSpec.of(subjects.nodes(names), times),
                clock);
        this.rotation = rotationWith.apply(certificateNames);
    }

    /** The Secret that a cluster's nodes mount, if the operator creates it. */
    public static String nodeSecret(String cluster) {
        return cluster + SECRET_SUFFIX;
    }

    /** The names of the Secrets that the operator creates for a cluster's certificates. */
    public static List<String> secrets(String namespace, String cluster) {
        ClusterCertificateSubjects subjects = new ClusterCertificateSubjects(namespace, cluster);
        return Stream.of(subjects.nodeSecrets(), subjects.operatorSecrets(), subjects.collectorSecrets())
                .flatMap(names -> Stream.of(names.authorityName(), names.servingName()))
                .distinct()
                .toList();
    }

    /** The ConfigMap with the CAs of a cluster. Each namespace that has members gets a copy. */
    public static String bundleName(String clusterNamespace, String cluster) {
        return BUNDLE_PREFIX + clusterNamespace + "." + cluster;
    }

    /**
     * The ConfigMaps with the CAs of all clusters. They have no owner, because an owner must be in the same namespace.
     */
    public static List<ConfigMap> bundles(KubernetesClient client, WatchedNamespaces watched) {
        return CaBundlePublisher.all(client, watched);
    }

    /**
     * The credentials with which the operator calls the nodes.
     *
     * @param chain its certificate, and any intermediate certificates
     * @param bundle the CAs that signed the nodes' certificates
     */
    public record Credentials(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> bundle) {
        @Override
        public String toString() {
            return "Credentials[" + chain.getFirst().getSubjectX500Principal() + "]";
        }
    }

    /**
     * The result of one reconcile of the certificates.
     *
     * @param credentials empty until the certificates are issued
     * @param fault what is wrong with the user's Secrets that the nodes use
     * @param targetFault the same for those in the spec, if the nodes don't use them yet
     * @param failure why the operator's own certificates could not be issued or renewed
     * @param unpublished the namespaces with members that the CAs could not be written to, each with the reason
     * @param requeueAfter when to reconcile again, after a minute at most
     */
    public record Outcome(
            Optional<Credentials> credentials,
            Optional<String> fault,
            CertificateMigration.Target target,
            Optional<String> targetFault,
            Optional<String> failure,
            List<String> unpublished,
            Optional<Finding> overdue,
            Duration requeueAfter) {
        /** The outcome for a cluster without TLS. */
        public static final Outcome NONE = new Outcome(
                Optional.empty(),
                Optional.empty(),
                CertificateMigration.Target.UNKNOWN,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                MAX_RECONCILE_INTERVAL);

        private static Outcome unreadable(String cause) {
            return new Outcome(
                    Optional.empty(),
                    Optional.empty(),
                    CertificateMigration.Target.UNKNOWN,
                    Optional.empty(),
                    Optional.of("the certificates can't be read: " + cause),
                    List.of(),
                    Optional.of(overdue(Status.UNKNOWN, "NotChecked", "")),
                    RETRY_DELAY);
        }

        private static Finding overdue(Status status, String reason, String message) {
            return new Finding(GroupMembershipClusterStatus.RENEWAL_OVERDUE, status, reason, message);
        }
    }

    /**
     * Takes the steps that are due. Does not throw if the API server refuses one.
     *
     * @param hosts the names at which nodes are called
     */
    public Outcome reconcile(Security security, CertificateMigration migration, List<String> hosts) {
        try {
            return reconcileOrThrow(security, migration, hosts);
        } catch (KubernetesClientException e) {
            return Outcome.unreadable(ApiError.message(e));
        }
    }

    private Outcome reconcileOrThrow(Security security, CertificateMigration migration, List<String> hosts) {
        CertificateMigration wanted = CertificateMigration.of(security);
        migrating = !migration.equals(wanted);
        Renewal renewal = migration.source().isEmpty() || wanted.source().isEmpty()
                ? renew(security)
                : new Renewal(MAX_RECONCILE_INTERVAL);
        LoadedCertificates used = read(migration.source(), security, hosts);
        LoadedCertificates target =
                migration.source().equals(wanted.source()) ? used : read(wanted.source(), security, hosts);
        List<X509Certificate> trusted = used.bundle();
        boolean same = true;
        if (migrating) {
            CaBundlePublisher.Copies copies = publisher.read(namespaces.get());
            // the user may have deleted the Secret that the nodes still use
            same = Set.copyOf(target.bundle()).equals(Set.copyOf(trusted.isEmpty() ? copies.own() : trusted));
            trusted = Stream.of(copies.own(), trusted, target.isUsable() ? target.bundle() : List.<X509Certificate>of())
                    .flatMap(List::stream)
                    .distinct()
                    .toList();
            copies.publish(trusted);
        } else if (migration.source().isPresent() && !trusted.isEmpty()) {
            publisher.read(namespaces.get()).publish(trusted);
        }
        List<String> unpublished = publisher.skipped();
        List<X509Certificate> bundle = trusted;
        return new Outcome(
                used.credentials().map(own -> new Credentials(own.key(), own.chain(), bundle)),
                used.fault(),
                new CertificateMigration.Target(target.isUsable(), same, unpublished.isEmpty() ? bundle.size() : 0),
                target.fault(),
                renewal.failure(),
                unpublished,
                Optional.of(overdue(used)),
                migrating || used.fault().isPresent() ? RETRY_DELAY : renewal.requeueAfter());
    }

    private Finding overdue(LoadedCertificates used) {
        return used.leaves().entrySet().stream()
                .flatMap(leaf -> new CertificateLife(
                                leaf.getValue().getNotBefore().toInstant(),
                                leaf.getValue().getNotAfter().toInstant())
                        .warning(clock.instant()).stream()
                                .map(warning -> "the certificate in Secret " + leaf.getKey() + " " + warning))
                .sorted()
                .findFirst()
                .map(late -> Outcome.overdue(Status.TRUE, "RenewalOverdue", late + ", and has not been renewed"))
                .orElseGet(() -> Outcome.overdue(Status.FALSE, "NotOverdue", ""));
    }

    private record Renewal(Duration requeueAfter, Optional<String> failure) {
        Renewal(Duration requeueAfter) {
            this(requeueAfter, Optional.empty());
        }

        Renewal(String cause) {
            this(RETRY_DELAY, Optional.of("the certificates can't be issued or renewed: " + cause));
        }
    }

    private Renewal renew(Security security) {
        // until the nodes have left the operator's certificate, it keeps its names
        if (security.nodeSecretName() == null && !security.certificateNames().equals(certificateNames)) {
            certificateNames = security.certificateNames();
            rotation = rotationWith.apply(certificateNames);
        }
        try {
            Duration requeueAfter = rotation.reconcile();
            clients.forEach(this::issueIfDue);
            return rotation.stuckReason().map(Renewal::new).orElseGet(() -> new Renewal(requeueAfter));
        } catch (KubernetesClientException e) {
            return new Renewal(ApiError.message(e));
        }
    }

    private LoadedCertificates read(
            Optional<CertificateMigration.UserSecrets> source, Security security, List<String> hosts) {
        return source.map(theirs -> UserCertificates.read(
                        named("nodeSecretName", theirs.nodes()),
                        named("operatorSecretName", theirs.operator()),
                        hosts,
                        security.accessOrDefault() == Security.Access.KUBERNETES,
                        clock.instant()))
                .orElseGet(this::readOwn);
    }

    private UserCertificates.NamedSecret named(String field, String secret) {
        return new UserCertificates.NamedSecret(field, secret, secrets.secret(secret));
    }

    /** A client of the nodes, and the Secret with its certificate. */
    private record Client(CertificateSecretCodec secrets, CertificateSpec spec) {}

    private void issueIfDue(Client client) {
        Optional<Secret> before = secrets.secret(client.secrets().servingName());
        Optional<ServingCertificate> nodes = read(nodeSecrets);
        Optional<CaState> authority =
                nodeSecrets.readCa(secrets.secret(nodeSecrets.authorityName())).found();
        Instant now = clock.instant();
        if (authority.isEmpty()
                || nodes.isEmpty()
                || !isDue(
                        client.secrets().readCertificate(before).found(),
                        nodes.get(),
                        authority.get(),
                        client.spec(),
                        now)) {
            return;
        }
        ServingCertificate issued = new ServingCertificate(
                new CertificateIssuer(client.spec())
                        .issueCertificate(authority.get().newest(), now),
                authority.get().bundle());
        Secret secret = client.secrets().write(before, issued);
        boolean _ = before.isEmpty() ? secrets.create(secret) : secrets.replace(secret);
    }

    /**
     * Whether to issue a client's certificate. A new CA signs it only after it has signed the nodes' certificate,
     * because the nodes trust it by then.
     */
    static boolean isDue(
            Optional<ServingCertificate> client,
            ServingCertificate nodes,
            CaState authority,
            CertificateSpec spec,
            Instant now) {
        X509Certificate newest = authority.newest().certificate();
        if (client.isEmpty() || !client.get().isAccepted(authority.bundle(), spec.subject(), now)) {
            return true;
        }
        boolean old = !now.isBefore(spec.renewalOf(client.get().certificate().certificate()));
        return nodes.isIssuedBy(newest) && (old || !client.get().isIssuedBy(newest));
    }

    private LoadedCertificates readOwn() {
        Optional<ServingCertificate> nodes = read(nodeSecrets);
        Optional<KeyedCertificate> own = read(operatorSecrets).map(ServingCertificate::certificate);
        List<X509Certificate> bundle = nodes.map(ServingCertificate::bundle).orElse(List.of());
        if (bundle.isEmpty() || own.isEmpty()) {
            return new LoadedCertificates(bundle, Optional.empty(), Map.of(), Optional.empty());
        }
        return new LoadedCertificates(
                bundle,
                Optional.of(new Credentials(own.get().key(), List.of(own.get().certificate()), bundle)),
                Map.of(
                        nodeSecrets.servingName(),
                                nodes.orElseThrow().certificate().certificate(),
                        operatorSecrets.servingName(), own.get().certificate()),
                Optional.empty());
    }

    private Optional<ServingCertificate> read(CertificateSecretCodec names) {
        return names.readCertificate(secrets.secret(names.servingName())).found();
    }

    /** The places with trusted CAs: next to the nodes' certificate, and in the members' namespaces. */
    private final class ClusterTrustStore implements TrustStore {
        private final Optional<Secret> nodes;
        private final CaBundlePublisher.Copies copies;

        ClusterTrustStore(Optional<Secret> nodes, CaBundlePublisher.Copies copies) {
            this.nodes = nodes;
            this.copies = copies;
        }

        @Override
        public ReadResult<List<X509Certificate>> bundle() {
            List<List<X509Certificate>> all = new ArrayList<>(copies.bundles());
            nodeSecrets
                    .readCertificate(nodes)
                    .found()
                    .map(ServingCertificate::bundle)
                    .ifPresent(all::add);
            if (all.isEmpty()) {
                return new ReadResult.Absent<>();
            }
            return all.stream().distinct().count() == 1 && !all.getFirst().isEmpty()
                    ? new ReadResult.Present<>(all.getFirst())
                    : new ReadResult.Unreadable<>("the bundle is missing, or differs between places");
        }

        @Override
        public boolean publish(List<X509Certificate> bundle) {
            Optional<ServingCertificate> served =
                    nodeSecrets.readCertificate(nodes).found();
            boolean same = served.isEmpty() || served.get().bundle().equals(bundle);
            copies.publish(bundle);
            return same
                    || secrets.replace(nodeSecrets.write(
                            nodes, new ServingCertificate(served.orElseThrow().certificate(), bundle)));
        }
    }
}
