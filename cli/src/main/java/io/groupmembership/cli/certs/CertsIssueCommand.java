package io.groupmembership.cli.certs;

import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.CertificateUsage;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.DurationText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Signs one certificate. */
@Command(
        name = "issue",
        description = "Sign a certificate, and write it to a directory of the same name.",
        footer = {
            "",
            "It identifies a caller to the nodes: the name is the user, each --group one of its groups.",
            "Three groups are special: groupmembership.io:nodes is for nodes, groupmembership.io:admins may "
                    + "do everything, and groupmembership.io:metrics may read metrics, as Prometheus does."
        })
final class CertsIssueCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(paramLabel = "NAME", description = "The user, or the node's id.")
    private String name = "";

    @Mixin
    private final CertificateOptions options = new CertificateOptions();

    @Option(names = "--group", paramLabel = "GROUP", description = "A group of this user; can be repeated.")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "A name or address of the server that uses it; can be repeated. Without one, the certificate"
                    + " is for clients only.")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--life",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "How long it is valid (default 365d).")
    private Duration lifetime = CertificateOptions.LIFETIME;

    @Option(names = "--force", description = "Replace an existing certificate of this name.")
    private boolean force;

    CertsIssueCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException {
        CertificateDirectory set = options.certificateDirectory();
        set.directory(name);
        CertificateRequest request = CertificateOptions.checked(() -> new CertificateRequest(
                name, groups, CertificateOptions.dnsNames(hosts), CertificateOptions.ips(hosts), usages(), lifetime));
        options.show(invocation, List.of(set.issue(name, request, force, Instant.now())), Optional.empty());
        return ExitCode.OK;
    }

    private Set<CertificateUsage> usages() {
        return hosts.isEmpty() && !groups.contains(CertificateRequest.NODES)
                ? EnumSet.of(CertificateUsage.CLIENT)
                : EnumSet.allOf(CertificateUsage.class);
    }
}
