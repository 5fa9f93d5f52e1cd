package io.groupmembership.protocol.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.StrictPem;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates and keys as people have them. */
class PemTest {
    private static final String NO_CERTIFICATE = "has no certificate in PEM (ASCII text with BEGIN CERTIFICATE)";

    private final CertificateAuthority authority =
            CertificateAuthority.create("one", Duration.ofDays(1), Instant.now());
    private final X509Certificate certificate = authority.keyed().certificate();
    private final String pem = authority.keyed().certificatePem();
    private final String key = authority.keyed().keyPem();

    @Test
    void aCertificateIsFoundWhateverIsAroundIt() throws GeneralSecurityException {
        Map<String, String> saved = Map.of(
                "as it is",
                pem,
                "with the ends of lines of Windows",
                pem.replace("\n", "\r\n"),
                "on one line",
                pem.replace("\n", " ").strip(),
                "indented, as in YAML",
                pem.indent(4),
                "behind its key",
                key + pem,
                "before its key",
                pem + key,
                "below a title",
                "subject=CN = one\n\n" + pem);
        for (Map.Entry<String, String> one : saved.entrySet()) {
            assertThat(Pem.certificates(one.getValue())).as(one.getKey()).containsExactly(certificate);
        }
        assertThat(Pem.certificates(pem + "\n# the next one\n" + pem)).containsExactly(certificate, certificate);
    }

    @Test
    void onlyTheStrictReaderRefusesABundleWithAKey() throws GeneralSecurityException {
        assertThat(Pem.certificates(pem + key)).containsExactly(certificate);
        assertThatThrownBy(() -> StrictPem.readCertificates(pem + key)).isInstanceOf(GeneralSecurityException.class);
    }

    @Test
    void aFileWithoutACertificateIsReported() throws CertificateEncodingException {
        refused("", NO_CERTIFICATE);
        refused(key, NO_CERTIFICATE + ", but a private key");
        refused(new String(certificate.getEncoded(), StandardCharsets.ISO_8859_1), NO_CERTIFICATE);
        refused("\n" + pem.replaceFirst("MII", "AAA"), "has a damaged certificate at line 2");
        refused(pem.replace("\n", "\\n"), "has a damaged certificate at line 1");
    }

    @Test
    void aFileIsReadDespiteAByteOrderMarkOrCommentsInAnotherCodePage(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("ca.crt");

        Files.writeString(file, "\uFEFF" + pem);
        assertThat(Pem.certificates(SmallFile.readPem(file))).containsExactly(certificate);
        Files.writeString(file, "# Zürich\r\n" + pem, StandardCharsets.ISO_8859_1);
        assertThat(Pem.certificates(SmallFile.readPem(file))).containsExactly(certificate);
        Files.writeString(file, pem, StandardCharsets.UTF_16);
        refused(SmallFile.readPem(file), NO_CERTIFICATE);
    }

    @Test
    void aBundleInPkcs7IsRefused() throws Exception {
        byte[] bundle = CertificateFactory.getInstance("X.509")
                .generateCertPath(List.of(certificate))
                .getEncoded("PKCS7");

        refused(
                "-----BEGIN PKCS7-----\n" + Base64.getMimeEncoder().encodeToString(bundle) + "\n-----END PKCS7-----\n",
                NO_CERTIFICATE);
    }

    @Test
    void aKeyStoreIsRefused() throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("one", certificate);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        store.store(file, "secret".toCharArray());

        refused(file.toString(StandardCharsets.ISO_8859_1), NO_CERTIFICATE);
    }

    private static void refused(String text, String words) {
        assertThatThrownBy(() -> Pem.certificates(text))
                .isInstanceOf(GeneralSecurityException.class)
                .hasMessage(words);
    }

    @Test
    void anEncryptedKeyIsNamedWithTheCommandThatDecryptsIt() {
        String older = key.replace("PRIVATE KEY", "EC PRIVATE KEY")
                .replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n");
        for (String text : List.of(key.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"), older)) {
            assertThatThrownBy(() -> Pem.key(text, "EC"))
                    .hasMessage("has an encrypted key: decrypt it: openssl pkey -in OLD -out NEW");
        }
        assertThatThrownBy(() -> Pem.key(pem, "EC")).hasMessageStartingWith("has no private key in PEM");
    }

    @Test
    void aKeyThatIsCutOffOrHasTheWrongTitleIsRefused() throws GeneralSecurityException {
        String sec1 = "303102010104" + "20" + "17".repeat(32) + "a00a06082a8648ce3d030107";
        assertThat(Pem.key(block("EC", sec1), "EC").getAlgorithm()).isEqualTo("EC");

        List<String> damaged = new ArrayList<>(List.of(block("RSA", sec1), key.replace("PRIVATE", "EC PRIVATE")));
        for (int length = 0; length < sec1.length(); length += 2) {
            damaged.add(block("EC", sec1.substring(0, length)));
        }
        for (String text : damaged) {
            assertThatThrownBy(() -> Pem.key(text, "EC"))
                    .hasMessage("has no private key of the certificate's algorithm, EC");
        }
    }

    private static String block(String algorithm, String hex) {
        String title = algorithm + " PRIVATE KEY-----\n";
        return "-----BEGIN " + title
                + Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex)) + "\n-----END " + title;
    }
}
