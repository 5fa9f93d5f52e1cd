package io.groupmembership.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A company's CA, run by openssl: a root, and an intermediate CA that signs. Its files have the layout of
 * cert-manager's Secrets, and its default usages: no extended key usage.
 */
public final class OpensslIssuer {
    /** The algorithms and encodings of keys that cert-manager offers. The first is its default. */
    public enum KeyForm {
        RSA_PKCS1("genrsa -traditional 2048"),
        RSA_PKCS8("genrsa 2048"),
        /** openssl writes a block with the curve before the key. */
        P256_SEC1("ecparam -genkey -name prime256v1"),
        P384_SEC1("ecparam -genkey -noout -name secp384r1"),
        P521_SEC1("ecparam -genkey -noout -name secp521r1"),
        P384_PKCS8("genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384"),
        ED25519("genpkey -algorithm ed25519");

        private final String command;

        KeyForm(String command) {
            this.command = command;
        }
    }

    private static final String AUTHORITY =
            "req -x509 -config /dev/null -days 2 -addext basicConstraints=critical,CA:true -nodes";

    private final Path directory;

    private OpensslIssuer(Path directory) {
        this.directory = directory;
    }

    /** Creates the CAs in a new directory below this one. */
    public static OpensslIssuer create(Path parent) throws IOException, InterruptedException {
        OpensslIssuer issuer = new OpensslIssuer(Files.createTempDirectory(parent, "issuer"));
        issuer.openssl(AUTHORITY
                + " -newkey ec -pkeyopt ec_paramgen_curve:P-384 -keyout root.key -out root.crt -subj /CN=root");
        issuer.openssl(AUTHORITY + " -newkey rsa:2048 -keyout signer.key -out signer.crt -subj /CN=signer"
                + " -CA root.crt -CAkey root.key");
        return issuer;
    }

    /**
     * Returns a directory with ca.crt, tls.crt and tls.key.
     *
     * @param subject such as /O=one+O=two/CN=name
     * @param extensions such as subjectAltName=DNS:localhost
     */
    public Path issue(String name, KeyForm form, String subject, String... extensions)
            throws IOException, InterruptedException {
        Path files = Files.createDirectory(directory.resolve(name));
        openssl(form.command.replaceFirst(" ", " -out " + name + "/tls.key "));
        List<String> all = new ArrayList<>(List.of("keyUsage=critical,digitalSignature,keyEncipherment"));
        all.addAll(List.of(extensions));
        openssl("req -x509 -config /dev/null -days 1 -CA signer.crt -CAkey signer.key -out leaf.crt -key " + name
                + "/tls.key -subj " + subject + " -addext " + String.join(" -addext ", all));
        Files.writeString(
                files.resolve("tls.crt"),
                Files.readString(directory.resolve("leaf.crt")) + Files.readString(directory.resolve("signer.crt")));
        Files.copy(directory.resolve("root.crt"), files.resolve("ca.crt"));
        return files;
    }

    private void openssl(String arguments) throws IOException, InterruptedException {
        Path log = directory.resolve("openssl.log");
        Process process = new ProcessBuilder(("openssl " + arguments).split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (!process.waitFor(1, TimeUnit.MINUTES) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException("openssl " + arguments + " failed: " + Files.readString(log));
        }
    }
}
