package io.groupmembership.operator.certificate;

import io.groupmembership.certificates.CertificateRequest;
import java.util.List;
import java.util.stream.Stream;

/** The subjects of a cluster's certificates, and the Secrets that contain them. */
record ClusterCertificateSubjects(String namespace, String name) {
    /**
     * Returns the nodes' subject. All nodes share one certificate: they have the same role, and a StatefulSet mounts
     * one Secret.
     *
     * @param more the names and addresses in the spec
     */
    CertificateSpec.Subject nodes(List<String> more) {
        List<String> names = Stream.of("*." + name + "-nodes", name)
                .map(host -> host + "." + namespace + ".svc")
                .flatMap(host -> Stream.of(host, host + ".cluster.local"))
                .toList();
        List<String> aliases = Stream.concat(Stream.of(name, name + "." + namespace), more.stream())
                .toList();
        return new CertificateSpec.Subject(name, CertificateRequest.NODES, names, true, aliases);
    }

    static CertificateSpec.Subject operator() {
        return new CertificateSpec.Subject("operator", CertificateRequest.ADMINISTRATORS, List.of(), true);
    }

    /** Returns the subject for a collector of metrics, such as Prometheus. */
    static CertificateSpec.Subject collector() {
        return new CertificateSpec.Subject("metrics", CertificateRequest.METRICS, List.of(), true);
    }

    CertificateSecretCodec nodeSecrets() {
        return new CertificateSecretCodec(name + "-ca", ClusterCertificates.nodeSecret(name));
    }

    CertificateSecretCodec operatorSecrets() {
        return new CertificateSecretCodec(name + "-ca", name + "-operator-tls");
    }

    CertificateSecretCodec collectorSecrets() {
        return new CertificateSecretCodec(name + "-ca", name + "-metrics-tls");
    }
}
