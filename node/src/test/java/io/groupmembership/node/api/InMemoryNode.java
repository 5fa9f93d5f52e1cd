package io.groupmembership.node.api;

import io.groupmembership.testing.FreePorts;
import io.quarkus.test.junit.QuarkusTestProfile;
import java.util.Map;
import java.util.Set;

/** A node whose log is in memory: the HTTP API, the streams and the admin port are real, Raft is not there. */
public class InMemoryNode implements QuarkusTestProfile {
    private static final int HTTP_PORT = FreePorts.next();
    private static final int ADMIN_PORT = FreePorts.next();

    @Override
    public Map<String, String> getConfigOverrides() {
        return Map.of(
                // a number: two HTTP servers, one at port 0, would tag their metrics differently, which is refused
                "quarkus.http.test-port", String.valueOf(HTTP_PORT),
                "quarkus.http.host", "127.0.0.1",
                "quarkus.arc.exclude-types", OTHER_PACKAGES,
                "gm.node-id", "node-1",
                "gm.cluster-file", "unused",
                "gm.data-dir", "unused");
    }

    /** The beans that need a real log. The log's filter is in the top package too, and must stay. */
    private static final String OTHER_PACKAGES = "JsonLog,NodeBeans,NodeLifecycle,SecretsReloader,CertificateReloader,"
            + "io.groupmembership.node.raft.**,"
            + "io.groupmembership.node.detection.*,io.groupmembership.node.monitor.*,"
            + "io.groupmembership.node.metrics.CommitMetrics,io.groupmembership.node.metrics.HeartbeatMetrics";

    @Override
    public Set<Class<?>> getEnabledAlternatives() {
        return Set.of(InMemoryReplica.class, InMemoryIdentity.class);
    }

    public static int adminPort() {
        return ADMIN_PORT;
    }
}
