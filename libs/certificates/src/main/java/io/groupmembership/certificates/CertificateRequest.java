package io.groupmembership.certificates;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.util.IPAddress;

/**
 * What a certificate should contain.
 *
 * @param commonName the user, 1 to 64 characters (the limit of RFC 5280)
 * @param groups become organizations, 1 to 64 characters each, in this order and without duplicates
 * @param dnsNames host names of a server, such as {@code node-1.example.org} or {@code *.example.org}
 * @param ips IPv4 or IPv6 addresses of a server, without brackets
 * @param usages what the certificate may be used for; must not be empty
 * @param lifetime how long the certificate is valid, from now
 */
public record CertificateRequest(
        String commonName,
        List<String> groups,
        List<String> dnsNames,
        List<String> ips,
        Set<CertificateUsage> usages,
        Duration lifetime) {
    /** The group of all nodes, by which they recognize each other. */
    public static final String NODES = "groupmembership.io:nodes";

    /** The group of administrators, who may do everything. */
    public static final String ADMINISTRATORS = "groupmembership.io:admins";

    /** The group of users who may only read the metrics of nodes. */
    public static final String METRICS = "groupmembership.io:metrics";

    private static final int MAX_NAME_LENGTH = 64;
    private static final int MAX_DNS_NAME_LENGTH = 253;
    private static final Pattern DNS_NAME =
            Pattern.compile("(\\*\\.)?[a-z0-9_]([-a-z0-9_]{0,61}[a-z0-9_])?(\\.[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)*");
    private static final Pattern DIGITS_AND_DOTS = Pattern.compile("[0-9.]+");

    /** @throws IllegalArgumentException if a value is invalid; the message names the field */
    public CertificateRequest {
        checkName("commonName", commonName);
        groups = List.copyOf(new LinkedHashSet<>(groups));
        groups.forEach(group -> checkName("groups", group));
        dnsNames = dnsNames.stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        dnsNames.forEach(CertificateRequest::checkDnsName);
        ips = List.copyOf(new LinkedHashSet<>(ips));
        ips.forEach(CertificateRequest::checkIp);
        usages = Set.copyOf(usages);
        if (usages.isEmpty()) {
            throw new IllegalArgumentException("usages: at least one is required");
        }
        if (!lifetime.isPositive()) {
            throw new IllegalArgumentException("life: must be positive");
        }
    }

    /** Creates the request for a node, which is both a server and a client of other nodes. */
    public static CertificateRequest node(String nodeId, List<String> dnsNames, List<String> ips, Duration lifetime) {
        return new CertificateRequest(
                nodeId,
                List.of(NODES),
                dnsNames,
                ips,
                Set.of(CertificateUsage.SERVER, CertificateUsage.CLIENT),
                lifetime);
    }

    /** Creates the request for a client. */
    public static CertificateRequest client(String name, List<String> groups, Duration lifetime) {
        return new CertificateRequest(name, groups, List.of(), List.of(), Set.of(CertificateUsage.CLIENT), lifetime);
    }

    /**
     * The request for another certificate like this one.
     *
     * @throws IllegalArgumentException if no request could result in this certificate, for example if it is a CA's
     */
    public static CertificateRequest like(X509Certificate certificate, Duration lifetime) {
        X500Name subject =
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        List<String> commonNames = values(subject, BCStyle.CN);
        if (commonNames.size() != 1) {
            throw new IllegalArgumentException("commonName: must occur exactly once: " + subject);
        }
        List<String> dnsNames = new ArrayList<>();
        List<String> ips = new ArrayList<>();
        Set<CertificateUsage> usages = EnumSet.noneOf(CertificateUsage.class);
        try {
            for (List<?> name : Optional.ofNullable(certificate.getSubjectAlternativeNames())
                    .orElse(List.of())) {
                (name.getFirst().equals(GeneralName.dNSName) ? dnsNames : ips).add(String.valueOf(name.get(1)));
            }
            for (String usage :
                    Optional.ofNullable(certificate.getExtendedKeyUsage()).orElse(List.of())) {
                CertificateUsage.ofId(usage).ifPresent(usages::add);
            }
        } catch (CertificateParsingException e) {
            throw new IllegalArgumentException("can't read the certificate of " + subject, e);
        }
        return new CertificateRequest(
                commonNames.getFirst(), values(subject, BCStyle.O), dnsNames, ips, usages, lifetime);
    }

    private static List<String> values(X500Name subject, ASN1ObjectIdentifier type) {
        return Arrays.stream(subject.getRDNs(type))
                .flatMap(name -> Arrays.stream(name.getTypesAndValues()))
                .filter(attribute -> attribute.getType().equals(type))
                .map(attribute -> ((ASN1String) attribute.getValue()).getString())
                .toList();
    }

    /** The host names and addresses of a server. */
    public List<String> hosts() {
        return Stream.concat(dnsNames.stream(), ips.stream()).toList();
    }

    /** Whether a host is an IP address, so that it belongs in {@link #ips} and not in {@link #dnsNames}. */
    public static boolean isIp(String host) {
        return host.contains(":") || DIGITS_AND_DOTS.matcher(host).matches();
    }

    static void checkName(String field, String name) {
        if (name.isBlank() || name.length() > MAX_NAME_LENGTH || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(field + ": must have 1 to " + MAX_NAME_LENGTH
                    + " characters and no control characters: " + quoted(name));
        }
    }

    private static void checkDnsName(String name) {
        if (name.length() > MAX_DNS_NAME_LENGTH
                || isIp(name)
                || !DNS_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("dnsNames: is not a host name: " + quoted(name));
        }
    }

    private static void checkIp(String ip) {
        if (!isIp(ip) || !IPAddress.isValid(ip)) {
            throw new IllegalArgumentException("ips: is not an IP address: " + quoted(ip));
        }
    }

    private static String quoted(String text) {
        String shown = text.length() > MAX_DNS_NAME_LENGTH ? text.substring(0, MAX_DNS_NAME_LENGTH) + "…" : text;
        return "'" + shown.replaceAll("\\p{Cntrl}", "?") + "'";
    }
}
