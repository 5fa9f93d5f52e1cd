package io.groupmembership.operator.certificate;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.certificates.StrictPem;
import io.groupmembership.crds.ApiGroup;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts a CA and a certificate to and from Secrets. The CA's key has its own Secret, which no pod mounts. The other
 * Secret uses the conventional keys: {@code tls.crt}, {@code tls.key}, {@code ca.crt}.
 *
 * @param authorityName the Secret with the CA's key
 * @param servingName the Secret with the certificate that the CA signed
 */
record CertificateSecretCodec(String authorityName, String servingName) {
    static final CertificateSecretCodec WEBHOOK =
            new CertificateSecretCodec("groupmembership-webhook-ca", "groupmembership-webhook-tls");

    static final String TRUSTED_SINCE_ANNOTATION = ApiGroup.NAME + "/trusted-since";

    private static final String AUTHORITY_CERTIFICATE = "ca.crt";
    private static final String AUTHORITY_KEY = "ca.key";
    private static final String PREVIOUS = "previous.crt";
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";

    ReadResult<CaState> readCa(Optional<Secret> secret) {
        if (secret.isEmpty()) {
            return new ReadResult.Absent<>();
        }
        try {
            KeyedCertificate newest = pair(secret.get(), AUTHORITY_CERTIFICATE, AUTHORITY_KEY);
            List<X509Certificate> previous = text(secret.get(), PREVIOUS).isEmpty()
                    ? List.of()
                    : StrictPem.readCertificates(text(secret.get(), PREVIOUS));
            return new ReadResult.Present<>(new CaState(newest, previous, trustedSince(secret.get())));
        } catch (GeneralSecurityException e) {
            return new ReadResult.Unreadable<>(authorityName + ": " + e.getMessage());
        }
    }

    ReadResult<ServingCertificate> readCertificate(Optional<Secret> secret) {
        if (secret.isEmpty()) {
            return new ReadResult.Absent<>();
        }
        try {
            KeyedCertificate certificate = pair(secret.get(), CERTIFICATE, KEY);
            return new ReadResult.Present<>(new ServingCertificate(certificate, bundle(secret.get())));
        } catch (GeneralSecurityException e) {
            return new ReadResult.Unreadable<>(servingName + ": " + e.getMessage());
        }
    }

    /** @param before the Secret as it was read; the result has the same version */
    Secret write(Optional<Secret> before, CaState authority) {
        Map<String, String> data = new LinkedHashMap<>();
        data.put(
                AUTHORITY_CERTIFICATE,
                encoded(StrictPem.certificates(List.of(authority.newest().certificate()))));
        data.put(AUTHORITY_KEY, encoded(StrictPem.key(authority.newest().key())));
        if (!authority.previous().isEmpty()) {
            data.put(PREVIOUS, encoded(StrictPem.certificates(authority.previous())));
        }
        SecretBuilder secret = builder(before, authorityName, "Opaque").withData(data);
        secret.editMetadata().removeFromAnnotations(TRUSTED_SINCE_ANNOTATION).endMetadata();
        authority
                .trustedSince()
                .ifPresent(since -> secret.editMetadata()
                        .addToAnnotations(TRUSTED_SINCE_ANNOTATION, since.toString())
                        .endMetadata());
        return secret.build();
    }

    /** @param before the Secret as it was read; the result has the same version */
    Secret write(Optional<Secret> before, ServingCertificate serving) {
        Map<String, String> data = new LinkedHashMap<>();
        data.put(
                CERTIFICATE,
                encoded(StrictPem.certificates(List.of(serving.certificate().certificate()))));
        data.put(KEY, encoded(StrictPem.key(serving.certificate().key())));
        data.put(AUTHORITY_CERTIFICATE, encoded(StrictPem.certificates(serving.bundle())));
        return builder(before, servingName, "kubernetes.io/tls").withData(data).build();
    }

    private static SecretBuilder builder(Optional<Secret> before, String name, String type) {
        return before.map(SecretBuilder::new)
                .orElseGet(() -> new SecretBuilder()
                        .withType(type)
                        .withNewMetadata()
                        .withName(name)
                        .addToLabels(ApiGroup.MANAGED_BY_LABEL, ApiGroup.OPERATOR)
                        .endMetadata());
    }

    private static KeyedCertificate pair(Secret secret, String certificateKey, String keyKey)
            throws GeneralSecurityException {
        try {
            return KeyedCertificate.read(text(secret, certificateKey), text(secret, keyKey));
        } catch (GeneralSecurityException e) {
            throw new GeneralSecurityException(certificateKey + ", " + keyKey + ": " + e.getMessage(), e);
        }
    }

    /** Treats an unreadable bundle as missing: it is written again. */
    private static List<X509Certificate> bundle(Secret secret) {
        try {
            return StrictPem.readCertificates(text(secret, AUTHORITY_CERTIFICATE));
        } catch (GeneralSecurityException e) {
            return List.of();
        }
    }

    private static Optional<Instant> trustedSince(Secret secret) {
        Map<String, String> annotations = secret.getMetadata().getAnnotations();
        String text = annotations == null ? null : annotations.get(TRUSTED_SINCE_ANNOTATION);
        try {
            return Optional.ofNullable(text).map(Instant::parse);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    static String text(Secret secret, String key) throws GeneralSecurityException {
        @Nullable String value = secret.getData() == null ? null : secret.getData().get(key);
        try {
            return value == null ? "" : new String(Base64.getDecoder().decode(value), StandardCharsets.US_ASCII);
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException(key + " is not valid Base64", e);
        }
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }
}
