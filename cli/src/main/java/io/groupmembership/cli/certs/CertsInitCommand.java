package io.groupmembership.cli.certs;

import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.DurationText;
import io.groupmembership.protocol.Limits;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Creates a CA with certificates for the nodes and one administrator. */
@Command(
        name = "init",
        description = "Create a CA, certificates for node-1 and so on, and one for an administrator.",
        footer = {
            "",
            "Start a node with GM_TLS_DIR=DIR/node-1. Clients need DIR/ca.crt, and a certificate from gm certs issue "
                    + "that identifies them. Keep DIR/ca.key here: it can sign a certificate for anybody."
        })
final class CertsInitCommand implements Callable<Integer> {
    static final String ADMINISTRATOR = "admin";
    private static final List<String> LOOPBACK_HOSTS = List.of("localhost", "127.0.0.1", "::1");

    private final Invocation invocation;

    @Mixin
    private final CertificateOptions options = new CertificateOptions();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "How many node certificates to create, 0 to 7 (default 3).")
    private int nodes = 3;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "A name or address of the nodes, such as *.example.org; can be repeated."
                    + " Each certificate also has the node's id and localhost.")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--life",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "How long the certificates are valid (default 365d).")
    private Duration lifetime = CertificateOptions.LIFETIME;

    @Option(
            names = "--ca-life",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "How long the CA is valid (default 3650d).")
    private Duration authorityLifetime = CertificateOptions.AUTHORITY_LIFETIME;

    CertsInitCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException {
        if (nodes < 0 || nodes > Limits.NODES) {
            throw new CliFailure(ExitCode.USAGE, "--nodes " + nodes + ": must be 0 to " + Limits.NODES);
        }
        Map<String, CertificateRequest> requests = new LinkedHashMap<>();
        for (int i = 1; i <= nodes; i++) {
            String nodeId = "node-" + i;
            requests.put(nodeId, CertificateOptions.checked(() -> node(nodeId, hosts, lifetime)));
        }
        requests.put(ADMINISTRATOR, administrator(lifetime));
        CertificateDirectory set = options.certificateDirectory();
        Instant now = Instant.now();
        set.create(CertificateOptions.AUTHORITY_NAME, authorityLifetime, now);
        List<CertificateDirectory.Issued> issued = new ArrayList<>();
        for (Map.Entry<String, CertificateRequest> request : requests.entrySet()) {
            issued.add(set.issue(request.getKey(), request.getValue(), false, now));
        }
        options.show(
                invocation,
                issued,
                Optional.of("the CA is in " + set.path() + ", valid until "
                        + CertificateOptions.until(set.bundle().getFirst())));
        return ExitCode.OK;
    }

    /** Builds the request for a node that clients reach by its id, by these hosts, or from the same machine. */
    static CertificateRequest node(String nodeId, List<String> hosts, Duration lifetime) {
        List<String> all = Stream.of(List.of(nodeId), hosts, LOOPBACK_HOSTS)
                .flatMap(List::stream)
                .toList();
        return CertificateRequest.node(nodeId, CertificateOptions.dnsNames(all), CertificateOptions.ips(all), lifetime);
    }

    static CertificateRequest administrator(Duration lifetime) {
        return CertificateRequest.client(ADMINISTRATOR, List.of(CertificateRequest.ADMINISTRATORS), lifetime);
    }
}
