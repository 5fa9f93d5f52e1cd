package io.groupmembership.e2e.processes;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three nodes of etcd with TLS and a CPU quota, and a crowd with a session and a campaign for each member. */
final class EtcdRig implements AutoCloseable {
    final CrowdProcess crowd;
    private final Path ca;
    private final List<String> clients = List.of(freeUrl(), freeUrl(), freeUrl());
    private final List<Process> nodes = new ArrayList<>();
    private final List<CpuQuota> quotas = new ArrayList<>();

    /** @param program what {@code tests/peers/build} has built */
    EtcdRig(Path directory, String program) throws Exception {
        ca = writeCertificates(directory);
        List<String> peers = List.of(freeUrl(), freeUrl(), freeUrl());
        String founders = IntStream.range(0, 3)
                .mapToObj(i -> "n" + i + "=" + peers.get(i))
                .collect(Collectors.joining(","));
        for (int i = 0; i < 3; i++) {
            String arguments = """
                    etcd --name=n%d --listen-client-urls=%2$s --advertise-client-urls=%2$s --listen-peer-urls=%3$s
                    --initial-advertise-peer-urls=%3$s --initial-cluster=%4$s --cert-file=tls.crt --key-file=tls.key
                    --peer-cert-file=tls.crt --peer-key-file=tls.key --peer-trusted-ca-file=ca.crt --log-level=error
                    """.formatted(i, clients.get(i), peers.get(i), founders);
            nodes.add(new ProcessBuilder(Stream.concat(Stream.of(program), Stream.of(arguments.split("\\s")))
                            .toList())
                    .directory(directory.toFile())
                    .redirectError(directory.resolve("n" + i + ".log").toFile())
                    .start());
        }
        crowd = CrowdProcess.start(
                List.of(program, "crowd", String.join(",", clients), ca.toString()), directory.resolve("crowd.log"));
    }

    /** Writes ca.crt, and tls.crt and tls.key for a server on loopback. Returns the first. */
    static Path writeCertificates(Path directory) throws IOException {
        Duration life = Duration.ofDays(1);
        CertificateAuthority authority = CertificateAuthority.create("test", life, Instant.now());
        KeyedCertificate own =
                authority.issue(CertificateRequest.node("test", List.of(), List.of("127.0.0.1"), life), Instant.now());
        Files.writeString(directory.resolve("tls.crt"), own.certificatePem());
        Files.writeString(directory.resolve("tls.key"), own.keyPem());
        return Files.writeString(directory.resolve("ca.crt"), authority.keyed().certificatePem());
    }

    private static String freeUrl() throws IOException {
        return "https://127.0.0.1:" + FreePorts.next();
    }

    Path ca() {
        return ca;
    }

    List<String> urls() {
        return clients;
    }

    List<Long> pids() {
        return nodes.stream().map(Process::pid).toList();
    }

    void limit(int millicores) throws IOException {
        quotas.addAll(CpuQuota.ofEach(pids(), millicores));
    }

    @Override
    public void close() {
        crowd.process().destroyForcibly();
        nodes.forEach(Process::destroyForcibly);
        quotas.forEach(CpuQuota::remove);
    }
}
