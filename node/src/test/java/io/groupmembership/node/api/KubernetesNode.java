package io.groupmembership.node.api;

import io.groupmembership.node.access.kubernetes.ApiServerTimeout;
import io.groupmembership.node.access.kubernetes.FakeApiServer;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A node in memory that asks an API server. */
public class KubernetesNode extends InMemoryNode {
    /** The API server runs beside the node. */
    public static final class Server implements QuarkusTestResourceLifecycleManager {
        private @Nullable FakeApiServer server;

        @Override
        public Map<String, String> start() {
            try {
                FakeApiServer started = new FakeApiServer(ProcessDirectory.PATH.resolve("fake-api-server"));
                server = started;
                return Map.of(
                        "gm.kubernetes-url",
                        started.url(),
                        "gm.kubernetes-credentials",
                        started.credentials().toString());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void stop() {
            if (server != null) {
                server.close();
            }
        }
    }

    /** Replaces the timeout of production, which the first call can exceed on a busy machine. */
    @Alternative
    @Singleton
    public static class LongTimeout {
        @Produces
        @Singleton
        ApiServerTimeout timeout() {
            return FakeApiServer.TIMEOUT;
        }
    }

    @Override
    public Set<Class<?>> getEnabledAlternatives() {
        Set<Class<?>> alternatives = new HashSet<>(super.getEnabledAlternatives());
        alternatives.add(LongTimeout.class);
        return alternatives;
    }

    @Override
    public Map<String, String> getConfigOverrides() {
        Map<String, String> overrides = new HashMap<>(super.getConfigOverrides());
        overrides.put("gm.access", "kubernetes");
        overrides.put("gm.caller-rate", "1000000");
        overrides.put("gm.address-rate", "1000000");
        overrides.put("gm.probe-networks", "10.0.0.0/8");
        return overrides;
    }

    @Override
    public List<TestResourceEntry> testResources() {
        return List.of(new TestResourceEntry(Server.class));
    }
}
