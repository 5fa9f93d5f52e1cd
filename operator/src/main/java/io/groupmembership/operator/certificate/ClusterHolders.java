package io.groupmembership.operator.certificate;

import io.groupmembership.certificates.CertificateRequest;
import java.util.List;
import java.util.stream.Stream;

/** The holders of a cluster's certificates, and the Secrets that contain them. */
record ClusterHolders(String namespace, String name) {
    /**
     * All nodes share one certificate: they have the same role, and a StatefulSet mounts one Secret.
     *
     * @param more the names and addresses in the spec
     */
    CertificateTerms.Holder nodes(List<String> more) {
        List<String> names = Stream.of("*." + name + "-nodes", name)
                .map(host -> host + "." + namespace + ".svc")
                .flatMap(host -> Stream.of(host, host + ".cluster.local"))
                .toList();
        List<String> aliases = Stream.concat(Stream.of(name, name + "." + namespace), more.stream())
                .toList();
        return new CertificateTerms.Holder(name, CertificateRequest.NODES, names, true, aliases);
    }

    static CertificateTerms.Holder operator() {
        return new CertificateTerms.Holder("operator", CertificateRequest.ADMINISTRATORS, List.of(), true);
    }

    /** For the collector of metrics, such as Prometheus. */
    static CertificateTerms.Holder collector() {
        return new CertificateTerms.Holder("metrics", CertificateRequest.METRICS, List.of(), true);
    }

    CertificateSecrets nodeSecrets() {
        return new CertificateSecrets(name + "-ca", ClusterCertificates.nodeSecret(name));
    }

    CertificateSecrets operatorSecrets() {
        return new CertificateSecrets(name + "-ca", name + "-operator-tls");
    }

    CertificateSecrets collectorSecrets() {
        return new CertificateSecrets(name + "-ca", name + "-metrics-tls");
    }
}
