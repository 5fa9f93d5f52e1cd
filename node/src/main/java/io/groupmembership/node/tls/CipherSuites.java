package io.groupmembership.node.tls;

import com.sun.management.HotSpotDiagnosticMXBean;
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

    /** Returns a server's TLS 1.3 suites. Only older ones have "WITH" in their names. */
    public static List<String> ofServer(SSLContext context) {
        return fastestFirst(context.getServerSocketFactory().getDefaultCipherSuites()).stream()
                .filter(suite -> !suite.contains("_WITH_") && !suite.endsWith("_SCSV"))
                .toList();
    }

    public static List<String> fastestFirst(String... suites) {
        return Stream.of(suites)
                .sorted(Comparator.comparing(suite -> HAS_OPTIMIZING_COMPILER || !suite.contains("CHACHA20")))
                .toList();
    }
}
