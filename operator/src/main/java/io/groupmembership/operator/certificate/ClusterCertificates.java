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
import io.groupmembership.operator.certificate.CertificateRotation.Trust;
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
 * <p>A new CA is in every bundle before it signs anything: see {@link CertificateStep} and {@link CertificateUse}.
 */
public final class ClusterCertificates {
    private static final String SECRET_SUFFIX = "-node-tls";

    /** The prefix of the names of the ConfigMaps with CAs. */
    static final String BUNDLE = "groupmembership-ca.";

    private static final Duration LONGEST = Duration.ofMinutes(1);
    private static final Duration AFTER_A_FAULT = Duration.ofSeconds(5);

    private final OwnedSecrets secrets;
    private final CertificateSecrets nodeSecrets;
    private final CertificateSecrets operatorSecrets;
    private final List<Client> clients;
    private final PublishedBundle published;
    private final Supplier<Set<String>> namespaces;
    private final Function<List<String>, CertificateRotation> rotationWith;
    private final InstantSource clock;
    private List<String> certificateNames = List.of();
    private CertificateRotation rotation;

    /** During a move, the namespaces have more CAs than the rotation knows, so it leaves them alone. */
    private boolean moving;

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
        ClusterHolders holders = new ClusterHolders(owner.getNamespace(), cluster);
        this.secrets = new OwnedSecrets(client, owner);
        this.nodeSecrets = holders.nodeSecrets();
        this.operatorSecrets = holders.operatorSecrets();
        this.published = new PublishedBundle(client, watched, owner.getNamespace(), cluster);
        this.namespaces = namespaces;
        this.clients = List.of(
                new Client(operatorSecrets, CertificateTerms.of(ClusterHolders.operator(), times)),
                new Client(holders.collectorSecrets(), CertificateTerms.of(ClusterHolders.collector(), times)));
        this.clock = clock;
        this.rotationWith = names -> new CertificateRotation(
                "certificates of " + owner.getNamespace() + "/" + cluster,
                secrets,
                nodeSecrets,
                () -> new Bundles(
                        secrets.secret(nodeSecrets.servingName()),
                        moving ? published.none() : published.read(namespaces.get())),
                CertificateTerms.of(holders.nodes(names), times),
                clock);
        this.rotation = rotationWith.apply(certificateNames);
    }

    /** The Secret that a cluster's nodes mount, if the operator creates it. */
    public static String nodeSecret(String cluster) {
        return cluster + SECRET_SUFFIX;
    }

    /** The names of the Secrets that the operator creates for a cluster's certificates. */
    public static List<String> secrets(String namespace, String cluster) {
        ClusterHolders holders = new ClusterHolders(namespace, cluster);
        return Stream.of(holders.nodeSecrets(), holders.operatorSecrets(), holders.collectorSecrets())
                .flatMap(names -> Stream.of(names.authorityName(), names.servingName()))
                .distinct()
                .toList();
    }

    /** The ConfigMap with the CAs of a cluster. Each namespace that has members gets a copy. */
    public static String bundleName(String clusterNamespace, String cluster) {
        return BUNDLE + clusterNamespace + "." + cluster;
    }

    /**
     * The ConfigMaps with the CAs of all clusters. They have no owner, because an owner must be in the same namespace.
     */
    public static List<ConfigMap> bundles(KubernetesClient client, WatchedNamespaces watched) {
        return PublishedBundle.all(client, watched);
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
     * @param credentials empty until the certificates are issued
     * @param fault what is wrong with the user's Secrets that the nodes use
     * @param targetFault the same for those in the spec, if the nodes don't use them yet
     * @param failure why the operator's own certificates could not be issued or renewed
     * @param unpublished the namespaces with members that the CAs could not be written to, each with the reason
     * @param again when to reconcile again, after a minute at most
     */
    public record Outcome(
            Optional<Credentials> credentials,
            Optional<String> fault,
            CertificateUse.Target target,
            Optional<String> targetFault,
            Optional<String> failure,
            List<String> unpublished,
            Optional<Finding> overdue,
            Duration again) {
        /** Of a cluster without certificates. */
        public static final Outcome NONE = new Outcome(
                Optional.empty(),
                Optional.empty(),
                CertificateUse.Target.UNKNOWN,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                LONGEST);

        private static Outcome unread(String why) {
            return new Outcome(
                    Optional.empty(),
                    Optional.empty(),
                    CertificateUse.Target.UNKNOWN,
                    Optional.empty(),
                    Optional.of("the certificates can't be read: " + why),
                    List.of(),
                    Optional.of(overdue(Status.UNKNOWN, "NotChecked", "")),
                    AFTER_A_FAULT);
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
    public Outcome reconcile(Security security, CertificateUse use, List<String> hosts) {
        try {
            return reconcileOrThrow(security, use, hosts);
        } catch (KubernetesClientException e) {
            return Outcome.unread(ApiError.message(e));
        }
    }

    private Outcome reconcileOrThrow(Security security, CertificateUse use, List<String> hosts) {
        CertificateUse wanted = CertificateUse.of(security);
        moving = !use.equals(wanted);
        Renewal renewal = use.source().isEmpty() || wanted.source().isEmpty() ? renew(security) : new Renewal(LONGEST);
        CertificateSet used = read(use.source(), security, hosts);
        CertificateSet target = use.source().equals(wanted.source()) ? used : read(wanted.source(), security, hosts);
        List<X509Certificate> trusted = used.bundle();
        boolean same = true;
        if (moving) {
            PublishedBundle.Copies copies = published.read(namespaces.get());
            // the user may have deleted the Secret that the nodes still use
            same = Set.copyOf(target.bundle()).equals(Set.copyOf(trusted.isEmpty() ? copies.own() : trusted));
            trusted = Stream.of(copies.own(), trusted, target.isUsable() ? target.bundle() : List.<X509Certificate>of())
                    .flatMap(List::stream)
                    .distinct()
                    .toList();
            copies.publish(trusted);
        } else if (use.source().isPresent() && !trusted.isEmpty()) {
            published.read(namespaces.get()).publish(trusted);
        }
        List<String> unpublished = published.skipped();
        List<X509Certificate> bundle = trusted;
        return new Outcome(
                used.credentials().map(own -> new Credentials(own.key(), own.chain(), bundle)),
                used.fault(),
                new CertificateUse.Target(target.isUsable(), same, unpublished.isEmpty() ? bundle.size() : 0),
                target.fault(),
                renewal.failure(),
                unpublished,
                Optional.of(overdue(used)),
                moving || used.fault().isPresent() ? AFTER_A_FAULT : renewal.again());
    }

    private Finding overdue(CertificateSet used) {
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

    private record Renewal(Duration again, Optional<String> failure) {
        Renewal(Duration again) {
            this(again, Optional.empty());
        }

        Renewal(String why) {
            this(AFTER_A_FAULT, Optional.of("the certificates can't be issued or renewed: " + why));
        }
    }

    private Renewal renew(Security security) {
        // until the nodes have left the operator's certificate, it keeps its names
        if (security.nodeSecretName() == null && !security.certificateNames().equals(certificateNames)) {
            certificateNames = security.certificateNames();
            rotation = rotationWith.apply(certificateNames);
        }
        try {
            Duration again = rotation.reconcile();
            clients.forEach(this::issue);
            return rotation.stuck().map(Renewal::new).orElseGet(() -> new Renewal(again));
        } catch (KubernetesClientException e) {
            return new Renewal(ApiError.message(e));
        }
    }

    private CertificateSet read(Optional<CertificateUse.UserSecrets> source, Security security, List<String> hosts) {
        return source.map(theirs -> UserCertificates.read(
                        named("nodeSecretName", theirs.nodes()),
                        named("operatorSecretName", theirs.operator()),
                        hosts,
                        security.accessOrDefault() == Security.Access.KUBERNETES,
                        clock.instant()))
                .orElseGet(this::readOwn);
    }

    private UserCertificates.Named named(String field, String secret) {
        return new UserCertificates.Named(field, secret, secrets.secret(secret));
    }

    /** A client of the nodes, and the Secret with its certificate. */
    private record Client(CertificateSecrets secrets, CertificateTerms terms) {}

    private void issue(Client client) {
        Optional<Secret> before = secrets.secret(client.secrets().servingName());
        Optional<Serving> nodes = read(nodeSecrets);
        Optional<Authority> authority = nodeSecrets
                .authority(secrets.secret(nodeSecrets.authorityName()))
                .found();
        Instant now = clock.instant();
        if (authority.isEmpty()
                || nodes.isEmpty()
                || !isDue(
                        client.secrets().serving(before).found(), nodes.get(), authority.get(), client.terms(), now)) {
            return;
        }
        Serving issued = new Serving(
                new CertificateIssuer(client.terms()).serving(authority.get().newest(), now),
                authority.get().bundle());
        Secret secret = client.secrets().write(before, issued);
        boolean _ = before.isEmpty() ? secrets.create(secret) : secrets.replace(secret);
    }

    /**
     * Whether to issue a client's certificate. A new CA signs it only after it has signed the nodes' certificate,
     * because the nodes trust it by then.
     */
    static boolean isDue(
            Optional<Serving> client, Serving nodes, Authority authority, CertificateTerms terms, Instant now) {
        X509Certificate newest = authority.newest().certificate();
        if (client.isEmpty() || !client.get().accepted(authority.bundle(), terms.holder(), now)) {
            return true;
        }
        boolean old = !now.isBefore(terms.renewalOf(client.get().certificate().certificate()));
        return nodes.issuedBy(newest) && (old || !client.get().issuedBy(newest));
    }

    private CertificateSet readOwn() {
        Optional<Serving> nodes = read(nodeSecrets);
        Optional<KeyedCertificate> own = read(operatorSecrets).map(Serving::certificate);
        List<X509Certificate> bundle = nodes.map(Serving::bundle).orElse(List.of());
        if (bundle.isEmpty() || own.isEmpty()) {
            return new CertificateSet(bundle, Optional.empty(), Map.of(), Optional.empty());
        }
        return new CertificateSet(
                bundle,
                Optional.of(new Credentials(own.get().key(), List.of(own.get().certificate()), bundle)),
                Map.of(
                        nodeSecrets.servingName(),
                                nodes.orElseThrow().certificate().certificate(),
                        operatorSecrets.servingName(), own.get().certificate()),
                Optional.empty());
    }

    private Optional<Serving> read(CertificateSecrets names) {
        return names.serving(secrets.secret(names.servingName())).found();
    }

    /** The places with trusted CAs: next to the nodes' certificate, and in the members' namespaces. */
    private final class Bundles implements Trust {
        private final Optional<Secret> nodes;
        private final PublishedBundle.Copies copies;

        Bundles(Optional<Secret> nodes, PublishedBundle.Copies copies) {
            this.nodes = nodes;
            this.copies = copies;
        }

        @Override
        public Stored<List<X509Certificate>> bundle() {
            List<List<X509Certificate>> all = new ArrayList<>(copies.bundles());
            nodeSecrets.serving(nodes).found().map(Serving::bundle).ifPresent(all::add);
            if (all.isEmpty()) {
                return new Stored.Absent<>();
            }
            return all.stream().distinct().count() == 1 && !all.getFirst().isEmpty()
                    ? new Stored.Present<>(all.getFirst())
                    : new Stored.Unreadable<>("the bundle is missing, or differs between places");
        }

        @Override
        public boolean publish(List<X509Certificate> bundle) {
            Optional<Serving> served = nodeSecrets.serving(nodes).found();
            boolean same = served.isEmpty() || served.get().bundle().equals(bundle);
            copies.publish(bundle);
            return same
                    || secrets.replace(nodeSecrets.write(
                            nodes, new Serving(served.orElseThrow().certificate(), bundle)));
        }
    }
}
