package io.groupmembership.operator.certificate;

import java.time.Duration;

/**
 * How long a certificate is valid, and how long changes take to spread. If these waiting times are too short, clients
 * are shown certificates that they can't verify yet.
 *
 * @param lifetime how long a certificate is valid.
 *     It must be more than three times {@code serveWait}, because it is renewed after a third,
 *     and an older CA is dropped after the new certificate has been served for that long
 * @param trustWait how long it takes until all clients have read a new bundle of CAs: API servers watch the webhook's
 *     configuration, and a kubelet updates mounted files within about two minutes
 * @param serveWait how long it takes until every pod serves the certificate in the Secret: servers read the files every
 *     30 seconds
 */
public record CertificateTimes(Duration lifetime, Duration trustWait, Duration serveWait) {
    /** How much life a CA has left when it is replaced: {@link CertificateSpec#AUTHORITY_LIFETIME}. */
    private static final Duration MAX_LIFETIME = Duration.ofDays(240);

    /** @throws IllegalArgumentException if the values are invalid together; the message names the setting */
    public CertificateTimes {
        requirePositive("gm.certificate-trust-wait", trustWait);
        requirePositive("gm.certificate-serve-wait", serveWait);
        if (lifetime.compareTo(serveWait.multipliedBy(3)) <= 0 || lifetime.compareTo(MAX_LIFETIME) > 0) {
            throw new IllegalArgumentException("gm.certificate-life: must be longer than three times"
                    + " gm.certificate-serve-wait (" + serveWait + ") and at most " + MAX_LIFETIME.toDays()
                    + " days, is "
                    + lifetime);
        }
    }

    private static void requirePositive(String setting, Duration wait) {
        if (!wait.isPositive()) {
            throw new IllegalArgumentException(setting + ": must be positive, is " + wait);
        }
    }
}
