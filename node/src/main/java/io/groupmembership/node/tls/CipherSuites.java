package io.groupmembership.node.tls;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.groupmembership.node.identity.InvalidSetupException;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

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

    private CipherSuites() {}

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

    public static List<String> fastestFirst(String... suites) {
        return Stream.of(suites)
                .sorted(Comparator.comparing(suite -> HAS_OPTIMIZING_COMPILER || !suite.contains("CHACHA20")))
                .toList();
    }
}
