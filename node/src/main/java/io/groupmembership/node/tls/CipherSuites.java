package io.groupmembership.node.tls;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.protocol.tls.ReloadingTls;
import java.lang.management.ManagementFactory;
import java.security.GeneralSecurityException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Orders the cipher suites that the JDK enables by their speed in this process. Only Java's optimizing compiler uses
 * the processor's instructions for AES-GCM. Without it, ChaCha20 is six times faster.
 */
public final class CipherSuites {
    private static final boolean HAS_OPTIMIZING_COMPILER = ManagementFactory.getPlatformMXBean(
                    HotSpotDiagnosticMXBean.class)
            .getVMOption("TieredStopAtLevel")
            .getValue()
            .equals("4");

    private static final List<String> WARNINGS = Stream.of("jdk.tls.client.cipherSuites", "jdk.tls.server.cipherSuites")
            .flatMap(name -> warning(name, System.getProperty(name, "")).stream())
            .toList();

    private CipherSuites() {}

    /** Returns a warning for each of Java's settings that names a suite that Java ignores. */
    static List<String> warnings() {
        return WARNINGS;
    }

    static Optional<String> warning(String setting, String value) {
        List<String> named = Stream.of(value.replaceFirst("^\"(.*)\"$", "$1").split(","))
                .map(String::strip)
                .filter(suite -> !suite.isEmpty())
                .toList();
        List<String> ignored =
                named.stream().filter(suite -> !supported().contains(suite)).toList();
        return ignored.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        setting + " names " + String.join(", ", ignored) + ", which Java does not know or has disabled"
                                + (ignored.equals(named) ? ", so the setting restricts nothing" : "")
                                + ": use names such as TLS_AES_256_GCM_SHA384, separated by commas");
    }

    private static List<String> supported() {
        return List.of(emptyContext().getSupportedSSLParameters().getCipherSuites());
    }

    /** Returns the suites that Java's settings allow a client. */
    public static List<String> ofClient() {
        return fastestFirst(emptyContext().getDefaultSSLParameters().getCipherSuites());
    }

    private static SSLContext emptyContext() {
        try {
            SSLContext context = SSLContext.getInstance(ReloadingTls.PROTOCOL);
            context.init(new KeyManager[0], new TrustManager[0], null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS 1.3", e);
        }
    }

    /**
     * Returns a server's TLS 1.3 suites.
     *
     * @throws InvalidSetupException if Java's settings leave none, because Netty would then enable all
     */
    public static List<String> ofServer(SSLContext context) {
        return ofTls13(context.getServerSocketFactory().getDefaultCipherSuites());
    }

    /** Only older suites have "WITH" in their names. */
    static List<String> ofTls13(String... enabled) {
        List<String> suites = fastestFirst(enabled).stream()
                .filter(suite -> !suite.contains("_WITH_") && !suite.endsWith("_SCSV"))
                .toList();
        if (suites.isEmpty()) {
            throw new InvalidSetupException("jdk.tls.server.cipherSuites, jdk.tls.disabledAlgorithms: must allow a"
                    + " cipher suite of TLS 1.3, such as TLS_AES_256_GCM_SHA384");
        }
        return suites;
    }

    private static List<String> fastestFirst(String... suites) {
        return Stream.of(suites)
                .sorted(Comparator.comparing(suite -> HAS_OPTIMIZING_COMPILER || !suite.contains("CHACHA20")))
                .toList();
    }
}
