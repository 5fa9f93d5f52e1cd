package io.groupmembership.cli.certs;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.Invocation;
import io.groupmembership.cli.show.DurationText;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Renews certificates, or takes one step of a CA change. */
@Command(
        name = "renew",
        description = "Renew certificates, for the same names, groups and hosts.",
        footer = {
            "",
            "To replace the CA without an outage, run gm certs renew --new-ca, then gm certs renew, then "
                    + "gm certs renew --drop-old-ca. Before each next step, everything that uses the files must have reloaded "
                    + "them. Nodes and agents reload changed files by themselves."
        })
final class CertsRenewCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(paramLabel = "NAME", arity = "0..*", description = "Which to renew (default: all in the directory).")
    private List<String> names = new ArrayList<>();

    @Mixin
    private final CertificateOptions options = new CertificateOptions();

    @Option(
            names = "--life",
            paramLabel = "TIME",
            converter = DurationText.class,
            description = "Their lifetime (default: as before); with --new-ca, that of the new CA (default 3650d).")
    private Optional<Duration> lifetime = Optional.empty();

    @ArgGroup
    private AuthorityStep step = new AuthorityStep();

    static final class AuthorityStep {
        @Option(names = "--new-ca", description = "Add a CA, and still trust the old one. Renew no certificates.")
        private boolean append;

        @Option(names = "--drop-old-ca", description = "Trust only the newest CA.")
        private boolean drop;
    }

    CertsRenewCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws IOException {
        CertificateDirectory set = options.certificateDirectory();
        if (!names.isEmpty() && (step.append || step.drop)) {
            throw new CliFailure(ExitCode.USAGE, "NAME: --new-ca and --drop-old-ca apply to all: omit the names");
        }
        if (step.append) {
            X509Certificate newest = set.appendAuthority(
                    CertificateOptions.AUTHORITY_NAME,
                    lifetime.orElse(CertificateOptions.AUTHORITY_LIFETIME),
                    Instant.now());
            print("the new CA is valid until "
                    + CertificateOptions.until(newest)
                    + ", and the old one is still trusted. When everything has reloaded the files, run"
                    + " gm certs renew");
        } else if (step.drop) {
            print(set.dropOldAuthorities() == 0 ? "there is only one CA" : "the old CA is no longer trusted");
        } else {
            renew(set);
        }
        return ExitCode.OK;
    }

    private void renew(CertificateDirectory set) throws IOException {
        boolean rotating = set.bundle().size() > 1;
        List<CertificateDirectory.Issued> old = new ArrayList<>();
        for (String name : names) {
            old.add(set.issued(name)
                    .orElseThrow(() -> new CliFailure(
                            ExitCode.NOT_FOUND, set.directory(name) + " has no certificate: gm certs issue " + name)));
        }
        List<CertificateDirectory.Issued> renewed = new ArrayList<>();
        for (CertificateDirectory.Issued each : names.isEmpty() ? set.issued() : old) {
            renewed.add(set.renew(each, lifetime, Instant.now()));
        }
        options.show(
                invocation,
                renewed,
                rotating
                        ? Optional.of(
                                "two CAs are trusted. When everything has reloaded the files, run gm certs renew --drop-old-ca")
                        : Optional.empty());
    }

    private void print(String line) throws IOException {
        options.show(invocation, List.of(), Optional.of(line));
    }
}
