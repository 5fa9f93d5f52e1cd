package io.groupmembership.node.tls;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.List;

/**
 * Orders the cipher suites of the JDK's TLS by their speed in this process. Only Java's second compiler uses the
 * processor's instructions for AES-GCM. Without it, ChaCha20 is six times faster.
 */
public final class CipherSuites {
    private static final boolean HAS_SECOND_COMPILER = ManagementFactory.getPlatformMXBean(
                    HotSpotDiagnosticMXBean.class)
            .getVMOption("TieredStopAtLevel")
            .getValue()
            .equals("4");

    /** Those of TLS 1.3, the fastest first. */
    public static final List<String> TLS_1_3 =
            fastestFirst(List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"));

    private CipherSuites() {}

    public static List<String> fastestFirst(List<String> suites) {
        return suites.stream()
                .sorted(Comparator.comparing(suite -> HAS_SECOND_COMPILER || !suite.contains("CHACHA20")))
                .toList();
    }
}
