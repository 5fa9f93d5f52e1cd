package io.groupmembership.cli.certs;

import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.show.OutputOption;
import io.groupmembership.cli.show.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The directory of the CA, and how certificates are shown. */
final class CertificateOptions {
    static final String AUTHORITY_NAME = "groupmembership-ca";
    static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);
    static final Duration LIFETIME = Duration.ofDays(365);

    @Option(names = "--directory", paramLabel = "DIR", description = "Where the CA is (default certs).")
    private Path directory = Path.of("certs");

    @Mixin
    private final OutputOption output = new OutputOption();

    CertificateDirectory certificateDirectory() {
        return new CertificateDirectory(directory);
    }

    /** Reports an invalid request as wrong usage. */
    static CertificateRequest checked(Supplier<CertificateRequest> request) {
        try {
            return request.get();
        } catch (IllegalArgumentException e) {
            throw new CliFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }

    static List<String> dnsNames(List<String> hosts) {
        return hosts.stream().filter(host -> !CertificateRequest.isIp(host)).toList();
    }

    static List<String> ips(List<String> hosts) {
        return hosts.stream().filter(CertificateRequest::isIp).toList();
    }

    record Certificate(String name, List<String> groups, String until, List<String> hosts) {}

    /**
     * @param certificates those that the command wrote
     * @param authorities the CAs that are trusted now
     */
    record Report(
            String directory,
            List<Certificate> certificates,
            List<Authority> authorities,
            @Nullable String remark) {}

    record Authority(String until) {}

    /** Shows the certificates that a command has signed, and a remark below them. */
    void show(Invocation invocation, List<CertificateDirectory.Issued> issued, Optional<String> remark)
            throws IOException {
        List<Certificate> certificates = issued.stream()
                .map(one -> new Certificate(
                        one.name(),
                        one.request(LIFETIME).groups(),
                        until(one.certificate()),
                        one.request(LIFETIME).hosts()))
                .toList();
        if (output.isJson()) {
            List<Authority> authorities = certificateDirectory().bundle().stream()
                    .map(authority -> new Authority(until(authority)))
                    .toList();
            invocation.print(Json.pretty(new Report(
                    certificateDirectory().path().toString(), certificates, authorities, remark.orElse(null))));
            return;
        }
        if (!certificates.isEmpty() || remark.isEmpty()) {
            Table table = new Table("NAME", "GROUPS", "UNTIL", "HOSTS");
            certificates.forEach(one ->
                    table.row(one.name(), String.join(",", one.groups()), one.until(), String.join(",", one.hosts())));
            table.print(invocation.out());
        }
        remark.ifPresent(invocation.out()::println);
    }

    static String until(X509Certificate certificate) {
        return certificate
                .getNotAfter()
                .toInstant()
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }
}
