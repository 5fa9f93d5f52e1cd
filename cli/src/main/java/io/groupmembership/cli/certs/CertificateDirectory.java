package io.groupmembership.cli.certs;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.certificates.StrictPem;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.protocol.tls.Pem;
import io.groupmembership.protocol.tls.SmallFile;
import io.groupmembership.protocol.tls.UnreadableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory with a CA and the certificates that it signed.
 *
 * <pre>
 * ca.crt           the trusted CAs, newest first
 * ca.key           the key of the CA that signs
 * NAME/ca.crt      the same CAs
 * NAME/tls.crt     the certificate of NAME
 * NAME/tls.key     and its key
 * </pre>
 *
 * <p>Only the owner can read the keys and enter the directories. A CA change takes three steps, so that at each moment
 * all sides trust each other's certificates: {@link #appendAuthority}, then {@link #renew}, then {@link
 * #dropOldAuthorities}. Before each next step, everything that uses the files must have reloaded them.
 */
public record CertificateDirectory(Path path) {
    private static final String BUNDLE = "ca.crt";
    private static final String AUTHORITY_KEY = "ca.key";
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][-A-Za-z0-9._@:]{0,63}");

    /**
     * One certificate of the directory.
     *
     * @param name the name of its directory
     */
    public record Issued(String name, X509Certificate certificate) {
        CertificateRequest request(Duration lifetime) {
            return CertificateRequest.like(certificate, lifetime);
        }
    }

    public boolean exists() {
        return Files.exists(bundleFile());
    }

    /** Whether the CA's key is here, with or without its certificate. */
    public boolean hasAuthorityKey() {
        return Files.exists(path.resolve(AUTHORITY_KEY));
    }

    /** The file with the trusted CAs. */
    public Path bundleFile() {
        return path.resolve(BUNDLE);
    }

    /** The directory for one certificate; it may not exist yet. */
    public Path directory(String name) {
        if (!NAME.matcher(name).matches() || name.equals(BUNDLE) || name.equals(AUTHORITY_KEY)) {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "NAME '" + name.replaceAll("\\p{Cntrl}", "?")
                            + "': must be 1 to 64 letters, digits, or '-', '.', '_', '@', ':'"
                            + " after the first, because it names a directory");
        }
        return path.resolve(name);
    }

    public Path certificateFile(String name) {
        return directory(name).resolve(CERTIFICATE);
    }

    public Path keyFile(String name) {
        return directory(name).resolve(KEY);
    }

    /** Creates the directory and a CA in it; refuses if there is one already. */
    public void create(String name, Duration lifetime, Instant now) throws IOException {
        if (exists() || hasAuthorityKey()) {
            throw new CliFailure(
                    ExitCode.CONFLICT, path + " already has a CA: choose another directory, or use gm certs renew");
        }
        PrivateFiles.makeDirectory(path);
        KeyedCertificate authority =
                CertificateAuthority.create(name, lifetime, now).keyed();
        // write the bundle last, because it marks the CA as complete
        PrivateFiles.writeSecret(path.resolve(AUTHORITY_KEY), authority.keyPem());
        PrivateFiles.write(bundleFile(), authority.certificatePem());
    }

    /**
     * Signs a certificate.
     *
     * @param name the directory for the certificate, its key and the CAs
     * @param replace whether to replace an existing certificate
     */
    public Issued issue(String name, CertificateRequest request, boolean replace, Instant now) throws IOException {
        Path directory = directory(name);
        if (Files.exists(directory) && !replace) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    directory + " already exists: gm certs renew " + name + " renews it, --force replaces it");
        }
        CertificateAuthority authority = authority();
        Instant end = authority.certificate().getNotAfter().toInstant();
        if (!now.isBefore(end)) {
            throw new CliFailure(
                    ExitCode.ERROR, "the CA in " + path + " expired at " + end + ": run gm certs renew --new-ca");
        }
        KeyedCertificate issued = authority.issue(request, now);
        PrivateFiles.makeDirectory(directory);
        PrivateFiles.write(directory.resolve(BUNDLE), StrictPem.certificates(bundle()));
        PrivateFiles.writeSecret(directory.resolve(KEY), issued.keyPem());
        PrivateFiles.write(directory.resolve(CERTIFICATE), issued.certificatePem());
        return new Issued(name, issued.certificate());
    }

    /** The certificates in this directory, by name. */
    public List<Issued> issued() throws IOException {
        List<Path> directories;
        try (Stream<Path> entries = Files.list(path)) {
            directories = entries.filter(entry -> Files.exists(entry.resolve(CERTIFICATE)))
                    .sorted()
                    .toList();
        }
        List<Issued> issued = new ArrayList<>();
        for (Path directory : directories) {
            issued.add(new Issued(
                    directory.getFileName().toString(),
                    certificates(directory.resolve(CERTIFICATE)).getFirst()));
        }
        return issued;
    }

    /** The certificate with this name, if it is here. */
    public Optional<Issued> issued(String name) throws IOException {
        Path certificate = certificateFile(name);
        return Files.exists(certificate)
                ? Optional.of(new Issued(name, certificates(certificate).getFirst()))
                : Optional.empty();
    }

    /** Issues a new certificate, with a new key, for the same name, groups, hosts and uses. */
    public Issued renew(Issued old, Optional<Duration> lifetime, Instant now) throws IOException {
        CertificateRequest request;
        try {
            request = old.request(lifetime.orElse(CertificateAuthority.lifetimeOf(old.certificate())));
        } catch (IllegalArgumentException e) {
            throw new CliFailure(ExitCode.ERROR, certificateFile(old.name()) + ": " + e.getMessage());
        }
        return issue(old.name(), request, true, now);
    }

    /** The trusted CAs, newest first. */
    public List<X509Certificate> bundle() throws IOException {
        return certificates(bundleFile());
    }

    /** The first step of a CA change: adds a CA, which signs from now on. The old one stays trusted. */
    public X509Certificate appendAuthority(String name, Duration lifetime, Instant now) throws IOException {
        List<X509Certificate> before = bundle();
        if (before.size() > 1) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    bundleFile() + " already has two CAs: finish that change first, with gm certs renew, then"
                            + " gm certs renew"
                            + " --drop-old-ca");
        }
        KeyedCertificate newest =
                CertificateAuthority.create(name, lifetime, now).keyed();
        // write the key last, because a CA that is trusted but signs nothing does no harm
        trust(Stream.concat(Stream.of(newest.certificate()), before.stream()).toList());
        PrivateFiles.writeSecret(path.resolve(AUTHORITY_KEY), newest.keyPem());
        return newest.certificate();
    }

    /** The last step of a CA change: stops trusting CAs that no longer sign. Returns how many were dropped. */
    public int dropOldAuthorities() throws IOException {
        CertificateAuthority authority = authority();
        List<String> others = issued().stream()
                .filter(issued -> !authority.signed(issued.certificate()))
                .map(Issued::name)
                .toList();
        if (!others.isEmpty()) {
            throw new CliFailure(
                    ExitCode.CONFLICT,
                    "an old CA signed " + String.join(", ", others)
                            + ": run gm certs renew first, and wait until everything that uses the files has"
                            + " reloaded them");
        }
        int before = bundle().size();
        trust(List.of(authority.certificate()));
        return before - 1;
    }

    private void trust(List<X509Certificate> authorities) throws IOException {
        String text = StrictPem.certificates(authorities);
        for (Issued each : issued()) {
            PrivateFiles.write(directory(each.name()).resolve(BUNDLE), text);
        }
        PrivateFiles.write(bundleFile(), text);
    }

    /** Loads the CA whose private key is in this directory. */
    private CertificateAuthority authority() throws IOException {
        List<X509Certificate> bundle = bundle();
        Path keyFile = path.resolve(AUTHORITY_KEY);
        if (!Files.exists(keyFile)) {
            throw new CliFailure(ExitCode.NOT_FOUND, keyFile + " is missing: it is needed to sign");
        }
        PrivateKey key;
        try {
            key = Pem.key(text(keyFile), "EC");
        } catch (GeneralSecurityException e) {
            throw new CliFailure(ExitCode.ERROR, keyFile + ": " + e.getMessage());
        }
        for (X509Certificate certificate : bundle) {
            try {
                return new CertificateAuthority(KeyedCertificate.of(certificate, key));
            } catch (GeneralSecurityException e) {
                // the key belongs to another CA
            }
        }
        throw new CliFailure(ExitCode.ERROR, keyFile + ": belongs to no CA in " + bundleFile());
    }

    private static List<X509Certificate> certificates(Path file) throws IOException {
        if (Files.notExists(file)) {
            throw new CliFailure(ExitCode.NOT_FOUND, file + " does not exist: gm certs init creates a CA");
        }
        try {
            return Pem.certificates(text(file));
        } catch (GeneralSecurityException e) {
            throw new CliFailure(ExitCode.ERROR, file + ": " + e.getMessage());
        }
    }

    private static String text(Path file) {
        try {
            return SmallFile.readPem(file);
        } catch (IOException e) {
            throw new CliFailure(ExitCode.ERROR, file + ": " + UnreadableFile.reason(e));
        }
    }
}
